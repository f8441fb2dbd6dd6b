#!/usr/bin/env bash
# bare_debian.sh PACKAGES MICROMAMBA: installs the Debian package and the archive from that folder,
# each in a bare Debian of its own, and builds a service and the README's CMake project there.
# `./dev test release` runs this script as root.
set -euo pipefail

source_folder="$(cd "$(dirname "${BASH_SOURCE[0]}")/../../.." && pwd)"
packages="$1"
work="$(mktemp -d -p /var/tmp)"
trap 'rm -rf --one-file-system "$work"' EXIT

install_toolchain='sh /packages/janus-toolchain.sh'
install_package='apt-get install /packages/janus_*.deb'
install_archive="
    apt-get $(grep -o 'install g++ .*' "$source_folder/docs/guides/installing.md")
    tar -xf /packages/janus-*.tar.gz -C /opt --strip-components=1
    PATH=/opt/bin:\$PATH"
use='
    janusc doctor
    janusc new shop
    cd shop
    janusc test
    janusc build -o shop
    ./shop --help >/dev/null
    apt-get install make
    export TEST_FOLDER=/source/tests/project/cmake JANUS_SOURCE=/source WORK=/tmp SANITIZE=
    export CMAKE=cmake GENERATOR="Unix Makefiles" CXX_COMPILER=g++
    STAGING=$(dirname "$(command -v janusc)")/.. sh $TEST_FOLDER/page.sh README.md'

# Runs the commands in a copy of the bare Debian. Its mounts end with a namespace of their own.
run_in_copy() { # NAME COMMANDS
    local root="$work/$1"
    cp -a "$work/bare" "$root"
    mkdir "$root/packages" "$root/source"
    cp "$packages"/janus* "$root/packages"
    (cd "$source_folder" && cp -r --parents README.md tests/project/cmake "$root/source")
    unshare --mount sh -ec 'mount -t proc proc "$0/proc"; mount --rbind /dev "$0/dev"
        chroot "$0" env -i HOME=/root PATH=/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin \
            DEBIAN_FRONTEND=noninteractive ${http_proxy:+"http_proxy=$http_proxy"} \
            bash -euo pipefail -c "cd; $1"' "$root" "$2" >"$work/$1.log" 2>&1 ||
        { tail -n 60 "$work/$1.log" && echo "FAILED: the $1" && exit 1; }
    echo "ok: the $1"
}

debootstrap --variant=minbase "$(. /etc/os-release && echo "$VERSION_CODENAME")" "$work/bare" \
    >"$work/bare.log" || { cat "$work/bare.log" && exit 1; }
printf '%s\n' 'APT::Get::Assume-Yes "true";' 'APT::Install-Recommends "false";' \
    >"$work/bare/etc/apt/apt.conf.d/99test"
# The script for the toolchain needs micromamba, and certificates for its downloads.
cp "$2" "$work/bare/usr/local/bin/micromamba"
cp --parents /etc/ssl/certs/ca-certificates.crt "$work/bare"
run_in_copy package "$install_toolchain; $install_package; $use"
run_in_copy archive "$install_toolchain; $install_archive; $use"
