#!/usr/bin/env bash
# Runs neovim.lua in a Neovim that has no configuration but the plugin of `./dev editors`.
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cp "$here"/bank/*.jan "$work"
cd "$work"
XDG_STATE_HOME=$work "$JANUS_EDITOR_TOOLS/native/bin/nvim" --clean --headless -n \
    --cmd "set runtimepath^=$JANUS_EDITORS/neovim" -c "luafile $here/neovim.lua"
