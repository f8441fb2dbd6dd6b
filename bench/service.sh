#!/usr/bin/env bash
# Measures a durable counter behind HTTP. `./dev bench service` calls this script. The parts are
# the scripts in service/: peers, cluster and overload. Without a PART, all of them run.
#   service.sh BUILD [--against OLDER] [--rounds N] [--json FILE] [--svg FILE] [PART...]
set -euo pipefail

here="$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)"
build=$1 options=() parts=()
shift
while (($# > 0)); do
    case "$1" in
    --against | --rounds) options+=("$1" "${2:-}") && shift ;;
    --json) : >"${2:-}" && options+=("$1" "$2") && shift ;;
    --svg) export SVG=${2:-} && shift ;;
    peers | cluster | overload) parts+=("$1") ;;
    *) echo "bench: unknown option or part '$1' (see ./dev --help)" >&2 && exit 2 ;;
    esac
    shift || break
done
((${#parts[@]} > 0)) || parts=(peers cluster overload)

for part in "${parts[@]}"; do
    bash "$here/service/$part.sh" "$build" "${options[@]}"
    echo
done
