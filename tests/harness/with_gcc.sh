#!/usr/bin/env bash
# with_gcc.sh CLANG ARGUMENT...: runs g++ with the arguments of a command for clang. It drops the
# precompiled header, and disables the warnings that our builds with g++ disable.
set -euo pipefail

arguments=()
while shift && (($# > 0)); do
    case "$1" in
    -Xclang) shift ;;
    -fpch-instantiate-templates | -fstandalone-debug | -fno-unique-section-names) ;;
    *) arguments+=("$1") ;;
    esac
done
exec g++ "${arguments[@]}" -Wno-subobject-linkage -ffold-simple-inlines
