#!/usr/bin/env bash
# package.sh BUILD: the archive works wherever it is unpacked, the Debian package has the same
# files, and the manual page and the completion know every command.
set -euo pipefail
. "$TEST_FOLDER/run_project.sh"
command -v dpkg-shlibdeps >/dev/null && command -v file >/dev/null || exit 77

rm -rf "$WORK/package"
mkdir -p "$WORK/package/moved here"
cd "$WORK/package"
"$(dirname "$CMAKE")/cpack" --config "$1/CPackConfig.cmake" -B .
rm -r _CPack_Packages
tar -xf janus-*.tar.gz -C "moved here" --strip-components=1
diff <(cd "moved here" && find . -type f | sort) \
    <(dpkg-deb --fsys-tarfile janus_*.deb | tar -t | sed '/\/$/d; s|^\./usr|.|' | sort)
expect "precompiled files" "" "$(find "moved here" -name precompiled)"
dpkg-deb --field janus_*.deb Depends | grep 'g++.*libstdc++'

export PATH="$PWD/moved here/bin:$PATH" JANUS_CACHE_DIR=$PWD/cache
janusc new demo
(cd demo && janusc test)

. "moved here/share/bash-completion/completions/janusc"
completions() { # WORD...
    COMP_WORDS=(janusc "$@") COMP_CWORD=$#
    _janusc janusc
    echo "${COMPREPLY[*]}"
}
expect "commands" "doc doctor" "$(completions do)"
expect "options" "--static --strict --strict-receive" "$(completions build --st)"
expect "option with a short form" "--output" "$(completions build --o)"
expect "actions" "rm restore" "$(completions state r)"
expect "arguments of the program" "" "$(completions run -- --st)"
commands=$(completions "" | tr ' ' '\n' | grep -v '^-' | sort | xargs)
expect "commands in the manual page" "$commands" \
    "$(sed -n '/^.SH COMMANDS/,/^.SH ENV/s/^.B \([a-z]*\)$/\1/p' \
        "moved here/share/man/man1/janusc.1" | sort | xargs)"
