#!/bin/sh
# Checks that gcov reports the execution counts that the comments in the Janus source expect.
set -eu
. "$TEST_FOLDER/run_project.sh"

gcov="$(dirname "$CXX_COMPILER")/gcov"
if [[ "$("$CXX_COMPILER" --version)" != *"Free Software Foundation"* ]] ||
    ! command -v "$gcov" >/dev/null; then
    echo "skipped: this needs g++ and $gcov"
    exit 77
fi

build="$WORK/coverage"
rm -rf "$build"
configure_project "$TEST_FOLDER/coverage" "$build" "-DJanus_ROOT=$STAGING"
"$CMAKE" --build "$build"
expect "output" "3
bcd" "$("$(program_in "$build" program)")"

cd "$build"
"$gcov" "$(find . -name 'counted.jan.cpp.gcda')" >gcov.log
# A line of gcov's output looks like `  2*:   12:text // runs 2`. A star means that a part of the
# line never ran, and ##### means 0.
sed -nE 's,^ *([0-9]+|#+)\*?: *([0-9]+):.*,\2 \1,p' counted.jan.gcov | sed 's/#.*/0/' >counted
grep -nE '// runs [0-9]+$' "$TEST_FOLDER/coverage/counted.jan" | sed -E 's,:.* , ,' >wanted
test -s wanted
while read -r line times; do
    expect "runs of line $line" "$times" "$(sed -n "s/^$line //p" counted)"
done <wanted
