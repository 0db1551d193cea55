# SPDX-License-Identifier: Apache-2.0
# Completion for bash: kezek itself says what may come next (client/cli/arguments/completion.c).
_kezek()
{
    local word meaning
    COMPREPLY=()
    while IFS=$'\t' read -r word meaning; do
        if [ "$word" = :files ]; then
            compopt -o default
        else
            COMPREPLY+=("$word")
        fi
    done < <("$1" complete -- "${COMP_WORDS[@]:1:COMP_CWORD}" 2>/dev/null)
}
complete -F _kezek kezek
