#!/usr/bin/env bash
# fences.sh JANUSC PAGE.md...: checks the Janus code blocks in pages of the manual, which are read
# as one text. The opening fence of a block selects the check:
#   ```janus         a module or program that `janusc check` must accept
#   ```janus A.jan   the same, and the later blocks can import it
#   ```janus more    continues the previous block, and both are checked together
#   ```janus wrong   code that `janusc check` must refuse
#   ```output        the expected output of `janusc run` (both streams) for the previous block,
#                    or the diagnostics for a wrong one, whose file is called example.jan
#   ```output stdout the expected standard output alone
#   ```zig           the file text.zig, which the later blocks can graft
# Any warning fails the check.
# If the page has nothing to run, JANUSC may be a program that supports only `check`.
set -uo pipefail
export JANUS_DEFAULT_STORE=memory # without the note that says so

janusc=$(realpath "$1")
pages=("${@:2}")
work=$(mktemp -d) || exit 2
trap 'rm -rf "$work"' EXIT
if grep -qx '```zig' "${pages[@]}" && ! command -v "${JANUS_ZIG:-zig}" >/dev/null; then
    echo "skipped: Zig is missing"
    exit 77
fi

# Each fence becomes a folder NUMBER with example.jan, kind, place, and wanted if there is output.
awk -v work="$work" '
    function open_folder() {
        folder = sprintf("%s/%03d", work, ++count)
        system("mkdir " folder)
        print kind > (folder "/kind")
        print FILENAME ":" FNR > (folder "/place")
    }
    !inside && /^```janus( (more|wrong|[a-z0-9_\/]+[.]jan))?$/ {
        kind = $2
        before = folder
        open_folder()
        file = folder "/example.jan"
        if (kind == "more")
            while ((getline text < (before "/example.jan")) > 0)
                print text > file
        inside = 1
        next
    }
    !inside && /^```janus/ {
        print "unknown kind of fence: " $0
        failed = 1
    }
    !inside && /^```output( stdout)?$/ {
        file = folder "/wanted"
        if ($2 == "stdout")
            print "" > (folder "/stdout")
        inside = 1
        next
    }
    !inside && /^```./ {
        file = $0 == "```zig" ? work "/text.zig" : "/dev/null"
        inside = 1
        next
    }
    /^```$/ {
        if (inside)
            close(file)
        inside = !inside
        if (inside)
            file = "/dev/null"
        next
    }
    inside && file != "/dev/null" { print > file }
    END { exit failed }
' "${pages[@]}" || exit 1

mkdir "$work/modules"
failed=0
checked=0
complain() {
    failed=1
    echo "$(cat "$1/place"): $2"
}

for folder in "$work"/*/; do
    [ -f "$folder/kind" ] || continue
    checked=$((checked + 1))
    kind=$(cat "$folder/kind")
    cd "$folder" || exit 2
    [ ! -f ../text.zig ] || cp ../text.zig .
    "$janusc" check -I "$work/modules" example.jan >said 2>&1
    code=$?
    [[ $kind != *.jan ]] || cp example.jan "$work/modules/${kind##*/}"
    sed -i '/^[^ ]* needs a node with --offers /d' said # this is information, and not a warning
    if [ "$kind" = wrong ]; then
        [ "$code" = 1 ] || complain "$folder" "janusc accepts it (exit code $code)"
    elif [ "$code" != 0 ] || [ -s said ]; then
        complain "$folder" "janusc refuses it or warns (exit code $code):"
        cat said
        continue
    elif [ -f wanted ]; then
        "$janusc" run example.jan >said 2>errors </dev/null
        [ -f stdout ] || "$janusc" run example.jan >said 2>&1 </dev/null
    fi
    if [ -f wanted ] && ! diff wanted said >difference; then
        complain "$folder" "the output differs (wanted <, got >):"
        cat difference
    fi
done

echo "${pages[*]}: $checked fences with Janus"
exit $failed
