#!/usr/bin/env bash
# Tests packages in folders with the commands that need no C++ compiler.
set -uo pipefail
. "$(dirname "$0")/expect.sh"
. "$here/manifests.sh"

grain() { write "$1" 'message Ping { Ping }' 'grain Store(key: i64) implements Ping do' \
    '    var count: i64' '    receive do | Ping => count += 1 end' 'end'; }
uses() { project '[dependencies]' "$@"; }

# A diamond, in which the project and two packages each have a module `store`.
package libs/units
write libs/units/src/lib.jan 'struct Metre { n: i64 }' 'test "not ours" do missing() end'
for name in geo maps; do
    package libs/$name '[dependencies]' "units = { path = \"../$name/../units\" }"
    grain libs/$name/src/store.jan
done
write libs/geo/src/lib.jan 'import units' 'func far() -> Metre do Metre { n: 1 } end'
write libs/maps/src/lib.jan 'import units' 'import store' 'func show(m: Metre) do println(m) end'
mkdir app && cd app
grain store.jan
write main.jan 'import '{geo,maps,store,'geo.store as other'} 'maps.show(geo.far())'
both=('geo = { path = "../libs/geo" }' 'maps = { path = "../libs/maps/" }')
uses "${both[@]}"
for command in check 'check main.jan' emit 'dump program' doc fetch; do
    run $command
    expect_code 0
done
run schema show
expect_in_output '"store.Store"' '"geo.store.Store"' '"maps.store.Store"'
cp output before.json
run compile --project . --out-dir out --depfile rule --depfile-target all main.jan
grep -q libs/units/janus.toml rule || fail "the depfile lacks a janus.toml"

# Stored names are the same in the package's own folder, and wherever the package is.
run schema show ../libs/geo
expect_in_output '"geo.store.Store"'
cp -r ../libs/* .
uses 'geo = { path = "geo" }' 'maps = { path = "maps" }'
run schema show
cmp output before.json || fail "moving a package changes its schemas"
rm -r geo maps units
uses "${both[@]}"
run check ../libs/units
expect_code 1 missing

# A project may be inside the package that it uses.
write ../libs/geo/examples/demo/main.jan 'import geo' 'println(far())'
(cd ../libs/geo/examples/demo && uses 'geo = { path = "../.." }')
run check ../libs/geo/examples/demo
expect_code 0

wrong() { # IMPORT MESSAGE
    write probe.jan "import $1"
    run check probe.jan -I .
    expect_code 1 "$2"
}
wrong units 'add `units` to [dependencies]'
wrong $'geo.store\nimport maps.store' 'two imported modules are called `store`'
wrong $'geo.store\nimport maps.store as other\nStore(1).send(.Ping)' ambiguous
write left.jan 'const limit = 1'
write right.jan 'const limit = 2'
wrong $'left\nimport right\nprintln(limit)' ambiguous
write ../libs/geo/src/ones.jan 'func size(n: i64) do end' 'func value() do end'
write ../libs/maps/src/twos.jan 'func size(s: String) do end' 'func value() do end'
wrong $'geo.ones\nimport maps.twos\nvalue()' ambiguous
write probe.jan 'import '{geo.ones,maps.twos,geo.store,'maps.store as other'} \
    'use maps.store.{Store}' 'Store(1).send(.Ping)' 'store.Store(1).send(.Ping)' \
    'size(1)' 'size("a")' 'for value in [1] do twos.value() end'
run emit -Werror probe.jan
expect_code 0
expect_in_output geo::ones::size maps::twos::size
wrong geo.absent 'the modules of the package `geo` are in ../libs/geo/src'
write ../libs/geo/src/greedy.jan 'import probe'
wrong geo.greedy 'module `probe` not found'
write units/extra.jan ''
wrong units.extra 'in the namespace of the package `units`'
grain named.jan && sed -i 's/^grain/@name("geo.store.Store")\n&/; 1i import geo.store' named.jan
wrong named 'both stored as'

refused() { # DEPENDENCY MESSAGE...
    uses "$1"
    run check
    expect_code 2 "${@:2}"
}
refused 'geo = { path = "absent" }' janus.toml:4: 'does not exist'
refused 'geo = { path = "." }' janus.toml:4: 'is not a package'
refused 'shapes = { path = "../libs/geo" }' 'this package is called `geo`'

cp -r ../libs/units fork
refused "${both[0]}"$'\nunits = { path = "fork" }' 'only one version' libs/geo/janus.toml:5
uses "${both[@]}" 'units = { path = "fork", override = true }'
run fetch --json
expect_in_output app/fork/src/lib.jan
! grep libs/units output || fail "the replaced package is still used"

package ../libs/units 'defines = ["LEVEL=1"]'
project 'defines = ["LEVEL=2"]' '[dependencies]' "${both[0]}"
run check
expect_code 2 'the macro LEVEL has another value at ../libs/units/janus.toml:4'
package ../libs/units '[dependencies]' 'geo = { path = "../geo" }'
refused "${both[0]}" libs/units/janus.toml:5: 'cycle: geo -> units -> geo'
run check ../libs/units
expect_code 2 'cycle: units -> geo -> units'

finish
