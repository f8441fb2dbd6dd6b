#!/usr/bin/env bash
# peers.sh BIN PACKAGES: runs peers.js with its libraries, which npm installs into the folder
# PACKAGES on first use.
here=$(cd "$(dirname "$0")" && pwd)
libraries=(jose@6.3.3 oidc-provider@9.17.0)
mkdir -p "$2"
[[ -d $2/node_modules/oidc-provider ]] ||
    timeout 120 npm install --silent --ignore-scripts --no-audit --prefix "$2" "${libraries[@]}" ||
    { echo "skipped: needs nodejs, and npm to install ${libraries[*]}" && exit 77; }
NODE_PATH=$2/node_modules exec bash "$here/../net/with_node.sh" "$1" "$here/peers.js"
