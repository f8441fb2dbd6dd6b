#!/bin/sh
# Checks that CMake reports an outdated compiler or a missing library, and explains the fix.
set -eu
. "$TEST_FOLDER/run_project.sh"

build="$WORK/compilers"
configure() { # ID VERSION ARGUMENT...
    rm -rf "$build"
    id="$1"
    version="$2"
    shift 2
    if configure_project "$TEST_FOLDER/compilers" "$build" "-DPRETEND_ID=$id" \
        "-DPRETEND_VERSION=$version" "$@" >"$WORK/compilers.log" 2>&1; then
        echo accepted
    elif tr -s ' \n' ' ' <"$WORK/compilers.log" | grep >/dev/null \
        "needs g++ 16 or clang 20, or newer .* by $id $version .* -DCMAKE_CXX_COMPILER=g++"; then
        echo refused
    else
        cat "$WORK/compilers.log"
    fi
}

package="-DJanus_ROOT=$STAGING"
expect "Debian's clang 14" refused "$(configure Clang 14.0.6 "$package")"
expect "clang 20" accepted "$(configure Clang 20.1.2 "$package")"
expect "g++ 15" refused "$(configure GNU 15.2.0 "$package")"
expect "g++ 16" accepted "$(configure GNU 16.2.0 "$package")"
expect "a compiler nobody tried" accepted "$(configure Unknown 1.0 "$package")"
expect "clang 14, Janus as a subproject" refused \
    "$(configure Clang 14.0.6 "-DJANUS_SOURCE=$JANUS_SOURCE")"

expect "complaints that name the package of a missing library" 1 "$(configure GNU 16.2.0 \
    "-DJANUS_SOURCE=$JANUS_SOURCE" -DCMAKE_DISABLE_FIND_PACKAGE_pegtl=ON |
    grep -c "apt-get install tao-pegtl-dev")"

# Without CMake, the first included header reports that the compiler is too old.
said="$(echo '#include <janus/actor.hpp>' | "$CXX_COMPILER" -std=c++20 "-I$STAGING/include" -w \
    -U__GNUC__ -D__GNUC__=11 -U__clang_major__ -D__clang_major__=14 -E -x c++ - 2>&1 >/dev/null |
    grep -c "needs g++ 16 or clang 20" || true)"
expect "complaints of the first header" 1 "$([ "$said" -gt 0 ] && echo 1)"
