#!/usr/bin/env bash
# Boost.URL 1.81 (Debian 12). `resolve` keeps a `..` that leads above the root of the path. We
# expected it to be dropped, as in RFC 3986, 5.4.2: a client that follows such a redirect asks for
# another path than browsers do.
# Seen: ../../y from http://example.org/a/b is http://example.org/../y.
# Fails if that changes. Installs the pinned package into a temporary folder; needs g++.
set -euo pipefail

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
apt-get download libboost1.81-dev=1.81.0-5+deb12u1 >/dev/null
dpkg -x ./*.deb .
g++ -std=c++17 -I usr/include -x c++ - <<'CPP'
#include <boost/url/src.hpp>
#include <iostream>
int main()
{
    using namespace boost::urls;
    url joined;
    resolve(url_view("http://example.org/a/b"), url_view("../../y"), joined).value();
    std::cout << joined;
}
CPP
seen=$(./a.out)
echo "$seen"
[[ $seen == http://example.org/../y ]]
