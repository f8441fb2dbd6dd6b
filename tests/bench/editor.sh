#!/usr/bin/env bash
# Measures `janusc lsp` and gopls while lines are typed into a project, which has 10,000 lines
# by default. `./dev bench editor` calls this script.
#   editor.sh BUILD [--lines N] [--edits N] [--only janusc|gopls]
# gopls and Go come from conda-forge. Without micromamba, a gopls in PATH is used if there is one.
set -euo pipefail

here="$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)"
tools="$1/editor-tools"
if [[ ! -x "$tools/bin/gopls" ]] && command -v micromamba >/dev/null; then
    micromamba create --quiet --yes --prefix "$tools" --channel conda-forge \
        gopls=0.20.0 go-nocgo=1.26.3 || echo "bench: continuing without gopls" >&2
fi
PATH="$tools/bin:$PATH" exec python3 -B "$here/editor/measure.py" "$1/bin/janusc" "${@:2}"
