#!/usr/bin/env bash
# with_library.sh JANUSC PACKAGES SCRIPT: runs a test script with Microsoft's library for the
# Language Server Protocol, which npm installs into the folder PACKAGES on first use.
set -euo pipefail
export JANUSC=$1 NODE_PATH=$2/node_modules
library=vscode-languageserver-protocol

mkdir -p "$2"
# By itself, npm would wait longer for a stalled download than CTest waits for the test.
(
    flock 9
    [[ ! -e $2/installed ]] || exit 0
    rm -rf "$NODE_PATH"
    timeout 120 npm install --silent --ignore-scripts --no-audit --prefix "$2" \
        $library@3.18.7 vscode-languageserver-textdocument@1.0.16 && touch "$2/installed"
) 9>"$2/lock" || { echo "skipped: needs nodejs, and npm to install $library" && exit 77; }

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work" && JANUS_CACHE_DIR=$work/cache node "$3"
