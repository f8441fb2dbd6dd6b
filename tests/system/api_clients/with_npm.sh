#!/usr/bin/env bash
# with_npm.sh BIN PACKAGES SCRIPT: runs the script with the tools that npm installs into the folder
# PACKAGES on first use.
here=$(cd "$(dirname "$0")" && pwd)
# openapi-typescript does not accept a later TypeScript than 5.
libraries=(typescript@5.9.3 @types/node@26.6.13 @redocly/cli@2.101.1 ajv@8.21.0
    openapi-typescript@7.13.0 openapi-fetch@0.17.0 react@19.3.1 react-test-renderer@19.3.1
    @types/react@19.3.5 react-dom@19.3.1 vite@8.4.6 @vitejs/plugin-react@6.4.0)
mkdir -p "$2"
[[ -d $2/node_modules/vite ]] ||
    timeout 240 npm install --silent --ignore-scripts --no-audit --prefix "$2" "${libraries[@]}" ||
    { echo "skipped: needs nodejs, and npm to install ${libraries[*]}" && exit 77; }
PATH=$2/node_modules/.bin:$PATH NODE_PATH=$2/node_modules \
    exec bash "$here/../net/with_node.sh" "$1" "$3"
