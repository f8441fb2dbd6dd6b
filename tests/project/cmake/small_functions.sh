#!/usr/bin/env bash
# An archive that is optimised for size must not supply shared functions to the rest of a program,
# but must go on sharing variables with it.
set -euo pipefail
[[ $(uname) == Linux ]] || exit 77
folder=$WORK/small_functions
rm -rf "$folder" && mkdir -p "$folder" && cd "$folder"

cat >shared.hpp <<'END'
inline thread_local int calls = 0;
struct Shared {
    [[gnu::noinline]] Shared() : is_small(IS_SMALL) { ++calls; }
    bool is_small;
};
END
for name in small fast core; do
    echo "bool $name() { return Shared().is_small; }" >$name.cpp
    "$CXX_COMPILER" -std=c++23 -include shared.hpp -DIS_SMALL="$([[ $name == small ]] && echo 1 ||
        echo 0)" -c $name.cpp -o $name.cpp.o
done
ar rcs small.a small.cpp.o fast.cpp.o
sh "$JANUS_SOURCE/cmake/keep_small_functions.sh" nm objcopy ar "$folder/small.a" src/fast.cpp

echo 'bool small(), fast(), core();
int main() { return !(small() && !fast() && !core() && calls == 3); }' >main.cpp
"$CXX_COMPILER" -std=c++23 -include shared.hpp -DIS_SMALL=0 main.cpp small.a core.cpp.o -o main
./main
