#!/usr/bin/env bash
# OpenSSL 3.5.4 and 4.0.1 (conda-forge). With a configuration that names no extensions, `openssl ca`
# of version 3 gives a certificate a subject and an authority key identifier, and that of version 4
# gives it neither. `openssl x509 -req` adds both in either version. We expected the two commands to
# agree. It matters when an authority is replaced by one of the same name, because the identifiers
# are what tells the two apart.
# Seen, as the number of identifiers from `ca` and from `x509`: "2 2, 0 2".
# Fails if that changes. Needs micromamba, and installs both releases in a temporary folder.
set -euo pipefail

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"

cat >signing.cnf <<'TEXT'
[ca]
default_ca = ca
database = index
new_certs_dir = .
rand_serial = yes
serial = serial
default_md = sha256
copy_extensions = copy
policy = policy
[policy]
commonName = supplied
TEXT

identifiers_by() { # VERSION
    micromamba create -y -q -p "$work/$1" --override-channels -c conda-forge "openssl=$1" >/dev/null
    local openssl=$1/bin/openssl key=(-newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes)
    count() { "$openssl" x509 -noout -text | grep -c 'Key Identifier' || true; }
    "$openssl" req -x509 "${key[@]}" -subj /CN=authority -keyout ca.key -out ca.pem
    "$openssl" req "${key[@]}" -subj /CN=node -addext subjectAltName=DNS:node.example \
        -keyout node.key -out request
    : >index
    echo "$("$openssl" ca -batch -config signing.cnf -cert ca.pem -keyfile ca.key -days 1 \
        -in request | count)" \
        "$("$openssl" x509 -req -CA ca.pem -CAkey ca.key -copy_extensions copy -in request | count)"
}
seen="$(identifiers_by 3.5.4 2>/dev/null), $(identifiers_by 4.0.1 2>/dev/null)"
echo "key identifiers from ca and x509 of OpenSSL 3.5.4 and 4.0.1: $seen"
[[ "$seen" == "2 2, 0 2" ]]
