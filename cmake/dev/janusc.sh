# Implements `./dev janusc` and `./dev install`. Sourced by `dev`.

# Returns whether these arguments of janusc ask for an optimised executable.
wants_optimised() {
    local argument status=1
    [[ "${1:-}" != build ]] || status=0
    for argument in "$@"; do
        case "$argument" in
        --) break ;;
        -h | --help) return 1 ;;
        --release) status=0 ;;
        esac
    done
    return "$status"
}

# Runs the janusc of the demo's build, after building only what its subcommand needs.
command_janusc() {
    local janusc="$root/build/dev/bin/janusc" targets=(janus_installed)
    set_up
    case "${1:-}" in
    "" | -* | new | build | check | compile | emit | fmt | fetch | explain | dump | doc | api)
        targets=(janusc)
        ;;
    lsp) targets=(janusc janus-lsp) ;;
    state | schema | cluster | cert | call) targets=(janusc janus-state) ;;
    run | test) targets=(janus_precompiled) ;;
    esac
    if wants_optimised "$@"; then
        say "an optimised executable needs the optimised runtime, which takes several minutes to"
        say "build the first time; 'run' and 'test' without --release reuse the demo's build"
        build release janus_runtime
        export JANUS_TOOLCHAIN="$(echo "$root"/build/release/lib*/janus/toolchain.txt)"
        targets=(janusc)
    fi
    [[ "${1:-} $*" != "test "*" --upgrade-from"* ]] || targets+=(janus-state)
    build dev "${targets[@]}"
    if [[ "${1:-}" != new ]] || command -v janusc >/dev/null; then
        exec "$janusc" "$@"
    fi
    "$janusc" "$@"
    say "janusc is not on your PATH; write '$root/dev janusc' for it, or run ./dev install"
}

is_on_path() { [[ ":$PATH:" == *":$1:"* ]]; }

# Prefers a prefix that is on the PATH, and then one that needs no sudo.
default_prefix() {
    if ((EUID != 0)) && { is_on_path "$HOME/.local/bin" || ! command -v sudo >/dev/null; }; then
        echo "$HOME/.local"
    else
        echo /usr/local
    fi
}

command_install() {
    [[ $# -le 1 && "${1:-}" != -* ]] || fail "install: expected one folder (see ./dev --help)" 2
    local prefix install=(cmake --install "$root/build/release") found
    set_up
    prefix="$(realpath --canonicalize-missing --no-symlinks "${1:-$(default_prefix)}")"
    if ! mkdir -p "$prefix/bin" 2>/dev/null || [[ ! -w "$prefix/bin" ]]; then
        as_root mkdir -p "$prefix/bin" ||
            fail "install: cannot write to $prefix; name another folder" 2
        install=(as_root "${install[@]}")
    fi
    say "installing an optimised Janus in $prefix; the first build takes several minutes"
    build release janus_installed
    # After an installation with sudo, this file belongs to root.
    rm -f "$root/build/release/install_manifest.txt"
    "${install[@]}" --prefix "$prefix" >"$root/build/install.log"
    say "installed $prefix/bin/janusc"
    found="$(command -v janusc || true)"
    if [[ ! "$found" -ef "$prefix/bin/janusc" ]]; then
        say "your PATH finds ${found:-no janusc}; add this line to your shell's profile:"
        printf 'export PATH=%q:$PATH\n' "$prefix/bin"
    fi
}
