#!/usr/bin/env bash
# neovim.sh JANUSC [FOLDER]: runs neovim.lua in the installed Neovim. With FOLDER, it uses Neovim
# 0.12 instead, which micromamba installs there from conda-forge.
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
export JANUSC=$1
nvim=nvim
if (($# > 1)); then
    nvim=$2/bin/nvim
    [[ -x $nvim ]] || micromamba create --quiet --yes -p "$2" -c conda-forge nvim=0.12.2 || true
fi
command -v "$nvim" >/dev/null || { echo "skipped: needs $nvim" && exit 77; }

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
export XDG_CACHE_HOME=$work/.cache XDG_STATE_HOME=$work/.state XDG_DATA_HOME=$work/.data
"$nvim" --headless --clean -n -c "luafile $here/neovim.lua" -c 'cquit 2' </dev/null
"$JANUSC" check main.jan
"$JANUSC" fmt --check main.jan counter.jan
