#!/usr/bin/env bash
# Runs emacs.el in an Emacs whose only configuration is the one in the guide. The variable EMACS
# names another Emacs than the downloaded one.
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
sed -n '/^```elisp$/,/^```$/{/^```/!p}' "$here/../../../docs/guides/editors.md" >"$work/init.el"
# The folder's name must be escaped in a URI.
mkdir "$work/my bank"
ln -s "my bank" "$work/link"
cd "$work/my bank"
HOME=$work LC_ALL=C.UTF-8 "${EMACS:-$JANUS_EDITOR_TOOLS/emacs/bin/emacs}" --batch \
    -f package-initialize -l "$work/init.el" -l "$here/emacs.el" </dev/null
janusc check main.jan
janusc fmt --check main.jan
