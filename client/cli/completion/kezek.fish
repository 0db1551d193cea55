# SPDX-License-Identifier: Apache-2.0
# Completion for fish: kezek itself says what may come next (client/cli/arguments/completion.c).
function __kezek_offered
    set -l words (commandline -opc)
    set -l offered ($words[1] complete -- $words[2..] (commandline -ct) 2>/dev/null)
    if test "$offered" = :files
        __fish_complete_path (commandline -ct)
    else
        printf '%s\n' $offered
    end
end
complete -c kezek -f -a '(__kezek_offered)'
