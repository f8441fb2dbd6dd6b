#!/usr/bin/env bash
# Lists the kinds of symbols that the installed archives may export. Any other symbol could collide
# with an application's own, and fails this test.
set -euo pipefail
export LC_ALL=C

# What may precede the outermost name: a table, a guard, a thunk, a local scope, and qualifiers.
start='^(DW[.]ref[.]|__odr_asan(_gen_|[.]))?_Z(T[VISTCHW]|G[VR]|T[hv][n0-9_]+)?[PK]*Z*N?[VKRO]*'
allowed=(
    # Our own names, and those that cmake/rename_symbols.sh has made ours.
    "${start}5janus" '^janus_' '[.]janus$'
    # The standard library, whose settings janus/values/abi_check.hpp compares.
    "$start(S[tabsiod]|9__gnu_cxx|11__gnu_debug|10__cxxabiv1)" '^_Z(n[wa]m|d[la]Pv)(Pv|S_)$'
    # The type information of functions, arrays and pointers to members, which has no code.
    '^_ZT[IS]P?(Do)?[FAM]'
    # The compiler's support code.
    '^DW[.]ref[.]__gxx_personality_v0$' '^__clang_call_terminate$' '^___asan_globals_registered$'
    # libbacktrace, whose C interface is the same in an application's own copy.
    '^backtrace_'
    # The libraries whose versions find_package(Janus) compares.
    "$start(4absl|3re2)"
)
pattern=$(IFS='|' && echo "${allowed[*]}")

status=0
for name in $(sed -n 's/^component //p' "$STAGING"/lib*/janus/toolchain.txt); do
    # A standard template must not be exported for a library's type either. A symbol of the kind `u`
    # would be shared among plug-ins.
    unknown=$(nm --portability --extern-only --defined-only "$STAGING"/lib*/"libjanus_$name.a" |
        awk -v pattern="$pattern" '!/:$/ && NF > 1 && ($1 !~ pattern || $2 == "u" ||
            ($1 ~ /boost|3fmt|3CLI|4toml/ && $1 !~ /[.]janus$/)) { print $2, $1 }')
    if [[ -n $unknown ]]; then
        echo "$name exports these unknown symbols; see cmake/JanusIsolation.cmake:"
        c++filt <<<"$unknown"
        status=1
    fi
done
exit $status
