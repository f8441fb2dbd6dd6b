#!/bin/bash
# dev_test.sh DEV FOLDER: tests the script `dev` with missing packages and with invalid arguments.
# apt and dpkg are replaced by stubs, so nothing is installed.
set -euo pipefail

dev="$1"
tools="$2"
rm -rf "$tools"
mkdir -p "$tools"

# A machine with the basic tools, but neither sudo nor our packages; apt can install nothing.
for tool in bash cat dirname env flock grep mkdir nproc paste readlink sed; do
    ln -s "$(command -v "$tool")" "$tools/$tool"
done
cat >"$tools/dpkg-query" <<'TEXT'
#!/bin/bash
echo 'installed bash'
echo 'installed libboost1.74-dev'
TEXT
cat >"$tools/apt-get" <<'TEXT'
#!/bin/bash
echo "apt was called: $*" >&2
exit 100
TEXT
cat >"$tools/apt-cache" <<'TEXT'
#!/bin/bash
printf '%s\n' $OFFERED
TEXT
chmod +x "$tools/dpkg-query" "$tools/apt-get" "$tools/apt-cache"
unversioned="libboost-dev libboost-serialization-dev catch2 clang"
export OFFERED="$unversioned libboost1.81-dev libboost-serialization1.81-dev clang-22"

expect() { # CODE TEXT ARGUMENT...
    local code="$1" text="$2" status=0 output
    shift 2
    output="$(env -u Boost_ROOT PATH="$tools" CI=1 "$dev" "$@" 2>&1 </dev/null)" || status=$?
    if [[ "$status" != "$code" || "$output" != *"$text"* ]]; then
        echo "dev $*: expected exit code $code and '$text', got $status and:"
        echo "$output"
        exit 1
    fi
}

expect 0 "usage: ./dev" --help
(($("$dev" --help | wc -l) <= 22)) || { echo "the help is too long" && exit 1; }
expect 0 "demo cluster" demo --help
expect 0 "test citus" test --help
expect 0 "bench grains" bench --help
expect 0 "--kills N" crash --help
expect 2 "sim [BUILD] cluster" sim
expect 2 "usage: ./dev"
expect 2 "unknown command 'nonsense'" nonsense

line="apt-get install --yes --no-remove --no-install-recommends g++ cmake ninja-build"
for command in demo test janusc install build package bench; do
    expect 2 "$line" "$command"
done
expect 2 "libboost1.81-dev" janusc
if ((EUID == 0)); then
    expect 2 "conflicts with these installed packages: libboost1.74-dev" janusc
    expect 2 "apt was called: install" janusc
fi

# If Boost_ROOT is given, Debian's Boost packages are not requested.
boost=-DBoost_ROOT=/opt/boost
output="$(env -u Boost_ROOT PATH="$tools" CI=1 "$dev" "$boost" janusc 2>&1 </dev/null)" && exit 1
if [[ "$output" == *libboost* ]]; then
    echo "Boost is installed although Boost_ROOT is given: $output"
    exit 1
fi

# Each release gets the packages that it offers.
expect 2 "catch2 clang-22" demo
OFFERED="$unversioned libcatch2-dev" expect 2 " libboost-dev " demo
OFFERED="$unversioned libcatch2-dev" expect 2 " libcatch2-dev clang" demo
OFFERED="" expect 2 "Run 'apt-get update' as root" demo

# A tool that is too old is reported before apt runs. Only the tests of CI need Node.js.
fake() { printf '#!/bin/bash\necho "%s"\n' "$2" >"$tools/$1" && chmod +x "$tools/$1"; }
fake g++ 12.2.0
expect 2 "needs g++ 16 or later, but $tools/g++ is version 12.2" demo
fake g++ 16.1.0
for version in 3.25.1 4.3.9; do
    fake cmake "cmake version $version"
    expect 2 "cmake/dev/toolchain.sh" demo
done
fake node v18.20.4
for version in 4.4.0 4.10.0 5.0.0; do
    fake cmake "cmake version $version"
    expect 2 "$line" demo
done
expect 2 "needs node 26 or later" test citus
rm "$tools"/{g++,cmake,node}

# A system without apt gets a list.
rm "$tools/dpkg-query"
expect 2 "your system's equivalents of these packages: gcc clang" demo
ln -s apt-get "$tools/pacman"
expect 2 "pacman -S --needed gcc clang" demo
ln -s apt-get "$tools/dnf"
expect 2 "dnf install gcc-c++ clang" demo

ln -s apt-get "$tools/cmake"
ln -s apt-get "$tools/ninja"
expect 1 "micromamba is not installed" test newest
