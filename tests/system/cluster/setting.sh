# Shared setup, sourced by the tests of this folder. $1 is the folder that contains janusc and the
# example programs.
set -euo pipefail
PATH=$(realpath "$1"):$PATH
root=$(realpath "$(dirname "$0")/../../..")
work=$(mktemp -d)
source "$root/tests/harness/nodes.sh"
server() { bash "$root/tests/harness/postgresql.sh" "$1" "$work" "${@:2}"; }
trap 'kill_nodes; [[ ! -d "$work/data" ]] || server kill; rm -rf "$work"' EXIT
cd "$work"
export JANUS_CLUSTER=shop JANUS_STORE=shop.db

prints() { # TEXT COMMAND...
    timeout 60 "${@:2}" >said.log 2>&1 </dev/null && status=0 || status=$?
    grep -qF -- "$1" said.log
}
expect() { prints "$@" && ((status == 0)) || give_up "${*:2}: not '$1' ($status)"; }
refused() { prints "$@" && ((status == 2)) || give_up "${*:2}: not refused with '$1' ($status)"; }
