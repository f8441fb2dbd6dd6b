# Completion of janusc for bash. Commands, actions and options are read from `janusc --help`, so
# they always match the installed version. Anything else is completed as a file name.

_janusc() {
    local program=$1 word=${COMP_WORDS[COMP_CWORD]} words
    if ((COMP_CWORD == 1)); then
        words=$("$program" --help | sed -n '/^Subcommands:/I,/^$/s/^  \([a-z][a-z]*\) .*/\1/p')
        words+=" --help --version"
    elif [[ " ${COMP_WORDS[*]:0:COMP_CWORD} " == *" -- "* ]]; then
        words= # these arguments belong to the program
    elif [[ $word == -* ]]; then
        words=$("$program" "${COMP_WORDS[1]}" --help 2>/dev/null | grep -oE '^ +(-., *)?--[a-z-]+' |
            sed 's/^ *\(-., *\)\?//')
    elif ((COMP_CWORD == 2)); then
        words=$("$program" "${COMP_WORDS[1]}" --help 2>/dev/null |
            sed -n 's/^ *\(ACTION\|PHASE\) *:{\([a-z,-]*\)}.*/\2/p' | tr , ' ')
    fi
    mapfile -t COMPREPLY < <(compgen -W "${words-}" -- "$word")
}

complete -o default -F _janusc janusc
