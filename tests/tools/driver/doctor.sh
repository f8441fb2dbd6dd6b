#!/usr/bin/env bash
# `janusc doctor` names what is missing, and how to get it.
set -uo pipefail
. "$(dirname "$0")/expect.sh"
export JANUS_CACHE_DIR=$work/cache

doctor() { # CODE PATTERN...
    run doctor
    expect_code "$1"
    for pattern in "${@:2}"; do
        grep -q -- "$pattern" output || fail "doctor does not say '$pattern' but: $(cat output)"
    done
}

doctor 0 '^ok  *C++ compiler .* (\(g++\|clang\) [0-9]' '^ok  *headers' 'can build'
JANUS_CACHE_DIR=/dev/null/cache doctor 0 '^optional  *build cache /dev/null.*JANUS_CACHE_DIR'
JANUS_CXX=no-such-compiler doctor 1 '^MISSING .*no-such-compiler.*install g++ 16' 'cannot build'

printf '#!/bin/sh\necho "#define __GNUC__ 4"\necho "#define __clang_major__ 14"\n' >old-compiler
chmod +x old-compiler
JANUS_CXX=$work/old-compiler doctor 1 'clang 14.0 is too old'

export JANUS_TOOLCHAIN=$work/toolchain.txt
doctor 1 '^MISSING .*toolchain.txt'
printf 'compiler g++\ninclude .\nlink libssl.so\nlink libz.so.1\n' >toolchain.txt
doctor 1 'libssl.so.*libssl-dev' 'libz.so.1.*zlib1g-dev'
touch libssl.so libz.so.1
mkdir janus
echo '#include <boost/absent.hpp>' >janus/actor.hpp
doctor 1 '^MISSING  *headers: .*boost/absent.hpp.*install Boost' '^optional .*--static' 'libz\.a'

printf 'compiler g++\nformat mach-o\ninclude .\n' >toolchain.txt
doctor 1 '^optional .*--static.*macOS has no static executables'
! grep -q 'fast linker' output || fail "doctor recommends a linker of Linux for macOS"

# The Debian package puts the runtime's headers into a folder that must not be named to g++.
printf 'compiler g++\ninclude /usr/include\n' >toolchain.txt
echo '#include <cstdlib>' >janus/actor.hpp
JANUS_CXXFLAGS=-I. doctor 0 '^ok  *headers'

finish
