#!/bin/sh
# Takes the place of the C++ compiler, to obtain the code that `janusc run` generates. janusc calls
# it in the folder of that code, which it copies to ORACLE_COPY. Its output files are empty.
while [ $# -gt 0 ]; do
    case "$1" in
    -o) : >"$2" ;;
    *.jan.cpp) [ -d "$ORACLE_COPY" ] || ! mkdir "$ORACLE_COPY" || cp -R . "$ORACLE_COPY" ;;
    esac
    shift
done
