#!/usr/bin/env bash
# Boost 1.81 (Debian 12) and 1.84 (conda-forge). An archive with a `boost::unordered_set` that 1.81
# has saved does not load with 1.84, unless a macro is defined. We expected Boost.Serialization to
# load what its older releases have saved, as it does for the standard containers. It matters for
# stored states: after an upgrade of Boost, a grain with such a set would not activate.
# Seen: "Legacy archive detected, define BOOST_UNORDERED_ENABLE_SERIALIZATION_COMPATIBILITY_V0...".
# Fails if that changes. Installs both releases into a temporary folder; needs micromamba and g++.
set -euo pipefail

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
apt-get download {libboost1.81-dev,libboost-serialization1.81-dev}=1.81.0-5+deb12u1 >/dev/null
for package in ./*.deb; do dpkg -x "$package" old; done
micromamba create -y -q -p "$work/new" --no-deps --override-channels -c conda-forge \
    libboost-headers=1.84 libboost=1.84 libstdcxx >/dev/null

cat >save.cpp <<'CPP'
#include <boost/archive/text_oarchive.hpp>
#include <boost/serialization/boost_unordered_set.hpp>
#include <iostream>
int main()
{
    boost::unordered_set<int> const set{7};
    boost::archive::text_oarchive(std::cout) << set;
}
CPP
cat >load.cpp <<'CPP'
#include <boost/archive/text_iarchive.hpp>
#include <boost/unordered_set.hpp>
#include <iostream>
int main()
try {
    boost::unordered_set<int> set;
    boost::archive::text_iarchive(std::cin) >> set;
    std::cout << *set.begin();
} catch (std::exception const& error) {
    std::cout << error.what();
}
CPP
g++ -I old/usr/include save.cpp old/usr/lib/*/libboost_serialization.a -o save
./save >archive

loaded() { # OPTION...
    g++ "$@" -Inew/include load.cpp new/lib/{libboost_serialization.so.1.84.0,libstdc++.so.6}
    LD_LIBRARY_PATH=new/lib ./a.out <archive
}
plain=$(loaded)
compatible=$(loaded -DBOOST_UNORDERED_ENABLE_SERIALIZATION_COMPATIBILITY_V0)
echo "without the macro: $plain"
echo "with the macro: $compatible"
[[ $plain == "Legacy archive detected"* && $compatible == 7 ]]
