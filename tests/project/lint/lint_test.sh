#!/bin/bash
# Plants one bug for each linter in a scratch repository. The bugs must be found in new files, and
# must be ignored in old files, however these have been moved.
set -euo pipefail

lint="$(cd "$(dirname "$0")" && pwd)/lint.py"
tree="$(mktemp -d)"
trap 'rm -rf "$tree"' EXIT
cd "$tree"
export GIT_CONFIG_GLOBAL=/dev/null GIT_CONFIG_NOSYSTEM=1

commit() {
    git add --all
    git -c user.name=test -c user.email=test@example.org commit --quiet --message=change
}

# Writes a file with a bug for each linter. The name makes the contents differ between calls.
plant() { # NAME
    echo "inline double $1_half(int $1) { return $1 / 2; }" >"$1.hpp"
    printf '#include "old.hpp"\nint %s() { int* %s = nullptr; return *%s; }\n' \
        "$1" "$1" "$1" >"$1.cpp"
    printf 'def %s() -> int:\n    return %s_undefined\n' "$1" "$1" >"$1.py"
    printf '#!/bin/sh\nrm -r $%s/\n' "$1" >"$1"
}

move() { # FROM TO COMMAND...
    for ending in .hpp .cpp .py ""; do "${@:3}" "$1$ending" "$2$ending"; done
}

# Runs a linter, and compares its exit code and the files in its findings with the expected ones.
expect() { # TOOL STATUS [FILE...]
    local status=0 output found
    output="$(python3 -B "$lint" . build "$1" "$release" 2>&1)" || status=$?
    found="$(sed -nE 's,^([^ :]*/)?([^ /:]+):[0-9]+:.*,\2,p' <<<"$output" | LC_ALL=C sort -u)"
    [[ "$status" != "$2" || "${found//$'\n'/ }" != "${*:3}" ]] || return 0
    printf '%s\n' "$output" "$1 should have exited with $2 and reported these files: ${*:3}"
    exit $((status == 77 ? 77 : 1))
}

release=HEAD
expect flake8 77
command -v git >/dev/null || { echo "skipped: git is not installed" && exit 77; }

git init --quiet
mkdir -p build/Unity tests
echo /build/ >.gitignore
printf '#include "%s"\n' "$tree/old.cpp" "$tree/added.cpp" >build/Unity/unit.cxx
echo "[{\"file\": \"$tree/build/Unity/unit.cxx\", \"command\": \"c++ -std=c++20\"}]" \
    >build/compile_commands.json
for name in old committed staged unstaged; do plant "$name"; done
commit
release="$(git rev-parse HEAD)"

move committed rewritten git mv
commit
plant rewritten
commit
move staged moved_in_index git mv
move unstaged moved_in_tree mv
echo '#include "old.hpp"' >correct.cpp
printf 'import old\n\nold.old()\n' >correct.py
cp old.py build/ignored.py
for tool in clang-tidy flake8 mypy shellcheck; do expect "$tool" 0; done

plant added
commit
cp old.py tests/copy.py
echo 'cd $1' >tests/sourced.sh
expect clang-tidy 1 added.cpp added.hpp
expect flake8 1 added.py copy.py
expect mypy 1 added.py
expect shellcheck 1 added sourced.sh

# A source that the build does not know must fail if it cannot be compiled.
rm added.?pp
echo '#include "generated.hpp"' >outside.cpp
expect clang-tidy 1 outside.cpp
