#!/usr/bin/env bash
# registry.sh ROOT: checks that every diagnostic code is reported somewhere in the compiler, and
# that a case of tests/compiler/ui produces it. If no source file can produce a code, a test of
# tests/tools must. C0002 is exempt, because it reports unknown internal errors.
set -uo pipefail
cd "$1" || exit 2

failed=0
for code in $(sed -nE 's/^JANUS_CODE\(([A-Z][0-9]+),.*/\1/p' transpiler/diagnostics/codes.def); do
    if ! grep -rqE "Code::$code\b|\[$code\]" transpiler --include=*.cpp --include=*.hpp \
        --exclude='*explanations*'; then
        echo "nothing reports $code; take it out of codes.def"
        failed=1
    elif [ "$code" != C0002 ] &&
        ! grep -qE "\[$code\]" tests/compiler/ui/*.stderr tests/tools/{driver,foreign}/*.sh; then
        echo "$code is reported, but no case of tests/compiler/ui gets it"
        failed=1
    fi
done
exit "$failed"
