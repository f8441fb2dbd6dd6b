#!/usr/bin/env bash
# Checks that no component needs a symbol of a component or a library that it does not declare.
set -euo pipefail
export LC_ALL=C

rm -rf "$WORK/symbols"
mkdir "$WORK/symbols"
cd "$WORK/symbols"
toolchain=$(echo "$STAGING"/lib*/janus/toolchain.txt)
lib=${toolchain%/janus/toolchain.txt}

symbols() { nm --portability --extern-only "$@" | awk 'NF > 1 { sub(/@.*/, "", $1); print $1 }'; }

while read -r key value; do
    case "$key $value" in
    component*) name=$value ;;
    link\ ../*) symbols --defined-only "$lib/janus/$value" >>"$name.defined" ;;
    link\ *.a | embed\ *.a) symbols --defined-only "$value" >>"$name.defined" ;;
    link\ /* | embed\ /*) symbols --defined-only --dynamic "$value" >>"$name.defined" ;;
    esac
done <"$toolchain"
sort -u ./*.defined >everywhere

status=0
for name in $(sed -n 's/^component //p' "$toolchain"); do
    uses=$(sed -n "s/^set(janus_${name}_uses \(.*\))/\1/p" "$lib/cmake/Janus/JanusConfig.cmake")
    sort -u $(printf '%s.defined ' "$name" ${uses//;/ }) >allowed
    symbols --undefined-only "$lib/libjanus_$name.a" | sort -u | comm -23 - allowed |
        comm -12 - everywhere >forbidden
    if [[ -s forbidden ]]; then
        echo "$name needs these symbols, which are outside of what it declares:"
        c++filt <forbidden
        status=1
    fi
done
exit $status
