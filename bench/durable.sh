#!/usr/bin/env bash
# Measures durable messages and queries. `./dev bench durable` calls this script. The parts are the
# scripts in durable/: transfers and queries. Without a PART, both run.
#   durable.sh BUILD [--rounds N] [--json FILE] [PART...]
set -euo pipefail

here="$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)"
build=$1 options=() parts=()
shift
while (($# > 0)); do
    case "$1" in
    --rounds) options+=("$1" "${2:-}") && shift ;;
    --json) : >"${2:-}" && options+=("$1" "$2") && shift ;;
    transfers | queries) parts+=("$1") ;;
    *) echo "bench: unknown option or part '$1' (see ./dev --help)" >&2 && exit 2 ;;
    esac
    shift || break
done
((${#parts[@]} > 0)) || parts=(transfers queries)

for part in "${parts[@]}"; do
    bash "$here/durable/$part.sh" "$build" "${options[@]}"
    echo
done
