#!/bin/sh
# Installs g++ 16, CMake 4.4 and Node.js 26 from conda-forge for all users of Debian 12, whose
# own are too old. Run it as root. Each release includes it, so it uses no other file.
set -eu

prefix=/opt/janus-toolchain
target=x86_64-conda-linux-gnu
if [ "$(id -u) $(uname -m)" != "0 x86_64" ] || ! command -v micromamba >/dev/null; then
    echo "$0 needs x86-64, root, and micromamba (https://mamba.readthedocs.io) on the PATH:" >&2
    echo "  sudo env \"PATH=\$PATH\" sh $0" >&2
    exit 2
fi
umask 022

create() { # FOLDER PACKAGE...
    folder=$prefix/$1
    shift
    micromamba create --quiet --yes --root-prefix "$prefix/cache" --prefix "$folder" \
        --override-channels --channel conda-forge "$@"
}
# The dependencies of g++ are left out, because they would hide the system's glibc, zlib and zstd.
create gcc --no-deps gcc_impl_linux-64=16 gxx_impl_linux-64=16 libgcc-devel_linux-64=16 \
    libstdcxx-devel_linux-64=16 libgcc=16 libstdcxx=16 libgomp=16 libsanitizer=16 \
    binutils_impl_linux-64 ld_impl_linux-64
create tools cmake=4.4 nodejs=26
rm -rf "$prefix/cache"

# With --sysroot=/, the compilers use the system's headers and libraries.
mkdir -p "$prefix/bin"
for name in gcc g++ cc c++; do
    printf '#!/bin/sh\nexec %s --sysroot=/ "$@"\n' "$prefix/gcc/bin/$target-$name" \
        >"$prefix/bin/$name"
    chmod +x "$prefix/bin/$name"
done
for name in gcov gcov-16; do
    ln -sf "$prefix/gcc/bin/$target-gcov" "$prefix/bin/$name"
done
for name in cmake ctest cpack node npm npx; do
    ln -sf "$prefix/tools/bin/$name" "$prefix/bin"
done
for program in "$prefix"/bin/*; do
    link=/usr/local/bin/${program##*/}
    [ "$(readlink "$link")" = "$program" ] || ln -s --backup "$program" "$link"
done

# Programs must load the new libstdc++, and clang must compile with it, even if installed later.
echo "$prefix/gcc/lib" >/etc/ld.so.conf.d/00-janus-toolchain.conf
/sbin/ldconfig
mkdir -p /usr/lib/llvm-22/bin
echo --gcc-install-dir="$(echo "$prefix/gcc/lib/gcc/$target"/16.*)" \
    >/usr/lib/llvm-22/bin/x86_64-pc-linux-gnu.cfg
