#!/bin/bash
# demo_inputs.sh NINJA BUILD: checks which targets are compiled for `./dev demo`.
set -euo pipefail

compiled="$("$1" -C "$2" -t commands demo |
    sed -nE 's|.* -o [^ ]*CMakeFiles/([^/]+)[.]dir/.*|\1|p' |
    grep -vx -e janus_allocation -e janus_core_headers | LC_ALL=C sort -u | xargs)"
expected="demo janus_cluster janus_compiler janus_core janus_fmt janus_grains janus_net"
expected+=" janus_program janus_sim janus_sqlite janus_stdlib janusc"
[[ "$compiled" == "$expected" ]] || { echo "the demo compiles: $compiled" && exit 1; }
