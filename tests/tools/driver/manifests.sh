# Helpers for the tests of native code and packages. Sourced after expect.sh.

export JANUS_CACHE_DIR=$work/cache GIT_CONFIG_GLOBAL=$work/gitconfig
unset JANUS_PACKAGE_DIR
printf '[user]\nname = test\nemail = test@example.org\n' >"$GIT_CONFIG_GLOBAL"
limit=250

write() { # FILE LINE...
    mkdir -p "$(dirname "$1")"
    printf '%s\n' "${@:2}" >"$1"
}

project() { write janus.toml '[project]' 'entry = "main.jan"' "$@"; }

# package FOLDER LINE...: the package is named after its folder, and its entry is src/lib.jan.
package() {
    write "$1/janus.toml" '[package]' "name = \"${1##*/}\"" 'entry = "src/lib.jan"' "${@:2}"
    [ -e "$1/src/lib.jan" ] || write "$1/src/lib.jan" ''
}

# commit FOLDER: commits all files, and prints the hash.
commit() (
    cd "$1" && git init -q . && git add -A && git commit -qm change && git rev-parse HEAD
)

# prints OUTPUT [WORD...]: expects `janusc run` to print the output, and nothing else.
prints() {
    touch "$work/mark"
    run run "${@:2}"
    expect_code 0
    expect_output "$1"
    [ ! -s error ] || fail "$called says: $(<error)"
}

# compiled COUNT: expects the latest `prints` to have compiled this many files.
compiled() {
    local count
    count=$(find "$JANUS_CACHE_DIR" -name module.o -newer "$work/mark" | wc -l)
    [ "$count" = "$1" ] || fail "line ${BASH_LINENO[0]}: $count files were compiled instead of $1"
}

expect_in_output() {
    for text in "$@"; do
        grep -qF -- "$text" output || fail "$called does not print $text, but: $(<output)"
    done
}

# library FILE CODE: makes an archive or a shared library from C code.
library() {
    mkdir -p "$(dirname "$1")" && rm -f "$1"
    gcc -fPIC -c -o "$work/library.o" -x c - <<<"$2"
    case $1 in
    *.a) ar rcs "$1" "$work/library.o" ;;
    *) gcc -shared -o "$1" "-Wl,-soname,${1##*/}" "$work/library.o" ;;
    esac
}
