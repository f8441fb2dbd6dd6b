# Implements `./dev test arm` and `./dev test macos`. docs/reference/platforms.md describes what
# they cover. Sourced by `dev`.

cross_folder="$root/build/cross"

# Unpacks the arm64 builds of the libraries in `packages` into build/cross/libraries. apt keeps its
# lists there as well, so the packages of this machine stay as they are. The C and C++ standard
# libraries are left out, because each cross compiler brings its own. Nothing is done if the folder
# was made from the same list.
unpack_arm_libraries() {
    local target="$cross_folder/libraries" state="$cross_folder/apt" wanted=() package link
    command -v apt-get >/dev/null || fail "the libraries for arm64 can be fetched only with apt" 2
    # Of the alternatives `a|b`, this takes the one that is installed here.
    for package in $(tr ' |' '\n' <<<"${packages[*]}" | grep -xFf <(installed_packages)); do
        case "$package" in
        libclang* | libbenchmark*) ;;
        lib*-dev | zlib1g-dev | tao-pegtl-dev | catch2) wanted+=("$package") ;;
        esac
    done
    [[ ! -d "$target" || "$(cat "$target.packages" 2>/dev/null)" != "${wanted[*]}" ]] || return 0
    say "unpacking the libraries for arm64 into build/cross"
    rm -rf "$state" "$target"
    mkdir -p "$state"/{lists/partial,archives/partial,unpacked}
    touch "$state/status"
    local apt=(apt-get -o APT::Architecture=arm64 -o APT::Architectures=arm64
        -o Dir::State="$state" -o Dir::State::status="$state/status" -o Dir::Cache="$state")
    quietly "$state/update.log" "${apt[@]}" update || return 1
    quietly "$state/download.log" "${apt[@]}" install --yes --download-only \
        --no-install-recommends "${wanted[@]}" || return 1
    for package in "$state"/archives/*.deb; do
        case "${package##*/}" in
        libc6* | libc-* | linux-libc-* | libstdc++* | libgcc* | lib*san[0-9]*) ;;
        *) dpkg-deb --extract "$package" "$state/unpacked" || return 1 ;;
        esac
    done
    # An absolute link would lead to a file of this machine.
    while read -r link; do
        ln -sfnr "$state/unpacked$(readlink "$link")" "$link"
    done < <(find "$state/unpacked" -type l -lname '/*')
    mv "$state/unpacked" "$target" && rm -rf "$state" && echo "${wanted[*]}" >"$target.packages"
}

# configure_cross NAME CMAKE-ARGUMENTS...: configures build/NAME with its toolchain file.
configure_cross() {
    local name="$1"
    shift
    quietly "$root/build/$name/configure.log" cmake -S "$root" -B "$root/build/$name" -G Ninja \
        --toolchain "$root/cmake/toolchains/$name.cmake" -DCMAKE_BUILD_TYPE=Debug \
        -DCMAKE_CXX_FLAGS_DEBUG=-g0 -DJANUS_WERROR=ON -DJANUS_INSTALL=OFF -DJANUS_SHORT_TESTS=OFF \
        -DJANUS_CROSS_LIBRARIES="$cross_folder/libraries" \
        -DJANUS_JANUSC_EXECUTABLE="$root/build/dev/bin/janusc" "$@"
}

# Runs the runtime's tests and the demonstration under qemu, once with each platform layer. Only the
# files of that layer are compiled again for the second run. The long tests are left out, because
# they would take ten times as long here.
test_arm() { # CTEST-ARGUMENT...
    local folder="$root/build/arm" status=0 fallback lists=()
    # qemu turns vfork into fork, so posix_spawn cannot report that a program is missing.
    local needs_vfork='a program that does not exist has failed to start'
    command -v micromamba >/dev/null || fail "test arm: micromamba is needed" 2
    packages+=(gcc-aarch64-linux-gnu libc6-dev-arm64-cross qemu-user)
    set_up
    mkdir -p "$cross_folder"
    create_environment "$cross_folder/gcc" --no-deps lib{gcc,stdcxx}-devel_linux-aarch64=16 ||
        return 1
    build dev janusc && unpack_arm_libraries || return 1
    for fallback in OFF ON; do
        say "configuring build/arm with JANUS_POSIX_FALLBACK=$fallback"
        configure_cross arm -DJANUS_TEST_FOLDERS=runtime -DJANUS_PRECOMPILE=ON \
            -DJANUS_GCC=aarch64-linux-gnu-gcc -DJANUS_POSIX_FALLBACK="$fallback" || return 1
        run_ninja "$folder" runtime_tests demo || return 1
        { printf '%s\n' "runtime/$needs_vfork" 'in (admin|api|net)_tests: .*' &&
            grep '^runtime/' "$root/tests/long_tests.txt"; } >"$folder/not_in_qemu.txt"
        (($# > 0)) || lists=("${not_in_ci[@]}" --without "$folder/not_in_qemu.txt")
        run_tests run "$folder" ${lists[@]+"${lists[@]}"} --ctest -j "$jobs" "$@" || status=1
        bash "$root/tests/project/examples/demo_output.sh" "$folder/demo-in-qemu" || status=1
    done
    return "$status"
}

# Compiles the runtime, the transpiler and the demonstration for macOS, without linking them.
test_macos() {
    local folder="$root/build/macos" zig objects
    zig="$(command -v "${JANUS_ZIG:-zig}")" || {
        say "macos: zig 0.15 or later is missing; put it in PATH, or name it in JANUS_ZIG"
        say "(conda-forge has it: micromamba create -p build/zig -c conda-forge zig)"
        return 1
    }
    build dev janusc && unpack_arm_libraries || return 1
    export ZIG_GLOBAL_CACHE_DIR="$folder/zig-cache" ZIG_LOCAL_CACHE_DIR="$folder/zig-cache"
    configure_cross macos -DJANUS_ZIG="$zig" -DBUILD_TESTING=OFF -DJANUS_BUILD_EXAMPLES=ON ||
        return 1
    mapfile -t objects < <(ninja -C "$folder" -t targets all |
        sed -nE 's/^((runtime-lib|transpiler|cmake|examples\/CMakeFiles\/demo).*\.o): .*/\1/p')
    ((${#objects[@]} > 0)) || fail "macos: found nothing to compile"
    run_ninja "$folder" -k 0 "${objects[@]}" || return 1
    say "macos: ${#objects[@]} translation units compile"
}
