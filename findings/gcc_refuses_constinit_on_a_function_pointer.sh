#!/usr/bin/env bash
# g++ 12.2.0 and clang 19.1.7 (Debian 12, x86-64). A `constinit` variable is a pointer to a
# function. We expected both to accept it. g++ applies the keyword to the function's result, unless
# the pointer's type has an alias. It matters to hooks that are set before `main`.
# Seen: g++ "'constinit' on function return type is not allowed"; clang accepts both forms.
# Fails if that changes. Unpacks the pinned compilers into a temporary folder; the libraries that
# they need come with `./dev build`.
set -euo pipefail

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
apt-get download g++-12=12.2.0-14+deb12u1 clang-19=1:19.1.7-3~deb12u1 >/dev/null 2>&1
for package in ./*.deb; do dpkg -x "$package" .; done

echo 'constinit int (*hook)() = nullptr;' >plain.cpp
echo 'using Hook = int (*)(); constinit Hook hook = nullptr;' >alias.cpp
usr/lib/llvm-19/bin/clang++ -std=c++20 -fsyntax-only plain.cpp alias.cpp
usr/bin/g++-12 -std=c++20 -S alias.cpp
said=$(LC_ALL=C usr/bin/g++-12 -std=c++20 -S plain.cpp 2>&1) || true
echo "$said"
[[ "$said" == *"'constinit' on function return type is not allowed"* ]]
