#!/bin/sh
# page.sh PAGE.md: builds and runs the CMake project that a page shows.
#   A block whose first line is a comment with a file's name, such as `// main.cpp`, is that file.
#   A block that begins with `// Generated: FILE` holds lines of that generated file, in order.
#   A block that begins with `$ build/` has commands, each followed by its standard output.
set -eu
. "$TEST_FOLDER/run_project.sh"

project="$WORK/page-$(basename "$1" .md)"
rm -rf "$project"
mkdir -p "$project"
cd "$project"
awk '
    /^```/ { is_first = inside = !inside; file = ""; next }
    is_first && /^(\/\/|#) [A-Za-z_]+[.](cpp|hpp|jan|txt)$/ { file = $2 }
    is_first && /^\/\/ Generated: / { file = "excerpt" }
    is_first && /^[$] build\// { file = "transcript" }
    { is_first = 0 }
    file { print >>file }' "$JANUS_SOURCE/$1"

configure_project . build "-DJanus_ROOT=$STAGING" -DCMAKE_DISABLE_PRECOMPILE_HEADERS=ON
"$CMAKE" --build build

export XDG_STATE_HOME="$project/state"
sed -n 's/^[$] //p' transcript | while read -r command; do
    echo "\$ $command"
    sh -c "$command" || echo "exit code $?"
done >seen
diff transcript seen

if [ -f excerpt ]; then
    generated=$(find build -name "$(sed -n '1s/.*: //p' excerpt)")
    awk '{ sub(/^ +/, "") }
        NR == FNR { if (FNR > 1) wanted[++count] = $0; next }
        $0 == wanted[found + 1] { ++found }
        END { if (found < count) { print "not generated: " wanted[found + 1]; exit 1 } }
    ' excerpt "$generated"
fi
