#!/usr/bin/env bash
# A C symbol that is a variable is called if it points to a function, and otherwise refused.
set -uo pipefail
. "$(dirname "$0")/expect.sh"

for from in source archive shared; do
    cat >$from.c <<TEXT
#include <stdlib.h>
#include <string.h>
static int freed;
static void release(void* text) { free(text); ++freed; }
static int count(void) { return freed; }
void (*${from}_free)(void*) = release;
int (*const ${from}_freed)(void) = count;
char* ${from}_name(void) { return strdup("name"); }
int ${from}_number = 7;
long const ${from}_limit = 7;
char const* ${from}_version = "1.0";
TEXT
    cat >>main.jan <<TEXT
@free("${from}_free") extern func ${from}_name() -> String
extern func ${from}_freed() -> i32
extern func ${from}_number() -> i32
extern func ${from}_limit() -> i64
extern func ${from}_version() -> String
test "pointers in the $from" do
    assert(${from}_name() == "name" and ${from}_freed() == 1)
end
test "fails: \`${from}_number\` is a variable" do
    ${from}_number()
end
test "fails: \`${from}_limit\` is a variable" do
    ${from}_limit()
end
test "fails: \`${from}_version\` is a variable" do
    ${from}_version()
end
TEXT
done
cc -fPIC -c archive.c && ar rc libarchive.a archive.o
# The constants share the segment of the code, as they do by default with gold and on ARM.
cc -fPIC -shared -Wl,-z,noseparate-code -o libshared.so shared.c
cat >janus.toml <<'TEXT'
[project]
entry = "main.jan"
sources = ["source.c"]
link = ["./libarchive.a", "./libshared.so"]
TEXT
expect_tests main.jan

finish
