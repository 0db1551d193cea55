# SPDX-License-Identifier: Apache-2.0
# Turns the help of a program, or with COMMAND that of one of its commands, into a part of a manual page. It knows:
#   usage: …                       and lines below it that are indented
#   heading:                       above a list
#     --name VALUE   what it does  or with the text on the next line, far behind
#     NAME           what it is    for a positional argument
#   exit codes: …
#   anything else: a paragraph
function plain(text) {
    gsub(/\\/, "\\e", text)
    gsub(/-/, "\\-", text)
    gsub(/`/, "", text)
    return text ~ /^[.']/ ? "\\&" text : text
}

# Begins a section of the page, or of a command's part a paragraph.
function head(title) {
    print command == "" ? ".SH " title : ".PP"
}

NR == 1 && command == "" {
    sub(/ [0-9][^ ]*:/, ":")
    sub(/: /, " - ")
    print ".SH NAME\n" plain($0)
    next
}
/^usage: / {
    if (command != "") print ".SS " plain(command)
    head("SYNOPSIS")
    print ".B " plain(substr($0, 8))
    in_usage = 1
    next
}
/^$/ {
    if (in_usage && command == "") print ".SH DESCRIPTION"
    in_usage = 0
    print ".PP"
    next
}
in_usage {
    sub(/^ +/, "")
    print ".br\n.B " plain($0)
    next
}
/^[^ ].*:$/ { # above options; a list of commands is not shown
    is_headed = 0
    next
}
/^[Ee]xit codes: / {
    head("\"EXIT STATUS\"")
    sub(/^[^:]*: /, "")
}
/^  [-A-Z{']/ {
    if (!is_headed) head("OPTIONS")
    is_headed = 1
    sub(/^ +/, "")
    at = match($0, /  +/)
    print ".TP\n.B " plain(at ? substr($0, 1, at - 1) : $0)
    if (at) print plain(substr($0, at + RLENGTH))
    next
}
/^  [a-z]/ { next } # a command: it has a part of its own
{
    sub(/^ +/, "")
    print plain($0)
}
