#!/usr/bin/env bash
# Zig 0.15.2 (conda-forge). With -freference-trace=0, `zig build-obj` exits with 0 and writes an
# object file without the exported functions. We expected the option to shorten error messages only.
# Seen: the symbol `one` is present without the option, and absent with it.
# Fails if that changes. Installs the pinned package into a temporary folder; needs micromamba.
set -euo pipefail

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
micromamba create -y -q -p "$work/zig" --override-channels -c conda-forge zig=0.15.2 >/dev/null
echo 'export fn one() i32 { return 1; }' >one.zig
symbols() {
    zig/bin/zig build-obj -OReleaseFast --cache-dir cache --global-cache-dir cache "$@" one.zig &&
        echo "[$(nm -gj one.o)]"
}
seen="$(symbols) $(symbols -freference-trace=0)"
echo "$seen"
[[ $seen == '[one] []' ]]
