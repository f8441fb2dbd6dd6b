#!/usr/bin/env bash
# Tests `janusc state` and `janusc schema` with every kind of value, a running program and invalid
# input. The examples in docs/guides/state.md cover ordinary use.
set -uo pipefail
. "$(dirname "$0")/expect.sh"
export JANUS_CACHE_DIR=$work/cache JANUS_STORE=zoo.db

cat >zoo.jan <<'TEXT'
enum Diet { Plants, Meat }
flags Gate { In, Out, Roof }
enum Visit { Never, On { day: u8 } }
struct Animal { name: String, weight: f64, diet: Diet }
message PenMsg { Fill, Show }
grain Pen(area: String, number: i64) implements PenMsg do
    var star: Animal := Animal { name: "Mo", weight: 0.5, diet: Diet.Meat }
    var fed: HashMap[String, [i32]]
    var keeper: ?String := null
    var gates: Gate := Gate.In | Gate.Roof
    var visit: Visit := Visit.On { day: 3 }
    var born: SortedMap[i64, String] := { 2024: "Mo", 2019: "Al" }
    var tasks: PriorityQueue[u8] := PriorityQueue.from([1, 3])
    receive do
        | Fill => fed["Mo"] = [-1, 2]
        | Show => println(star.name, " ", fed, " ", keeper, " ", visit)
    end
end
func main() -> !void do
    if args().is_empty do
        for number in 0..<300 do Pen("north", number).ask(.Fill)? end
    end
    Pen(url.decode("caf%E9"), 1).ask(.Fill)? when args() == ["latin1"]
    Pen("north", 7).ask(.Show)?
    cluster.run() when args() == ["stay"]
end
TEXT
run state ls
expect_code 2 "there is no store 'zoo.db'"
run run zoo.jan
run state ls --json
expect_output '{"type":"zoo.Pen","grains":300}'
run state get zoo.Pen north 7
expect_output 'star: {"name":"Mo","weight":0.5,"diet":"Meat"}
fed: {"Mo":[-1,2]}
keeper: null
gates: 5
visit: {"On":{"day":3}}
born: [[2019,"Al"],[2024,"Mo"]]
tasks: [3,1]'

# `set` accepts every value that `get` prints.
cp output shown
while IFS=: read -r field value; do
    run state set zoo.Pen north 7 "$field" "$value"
    expect_code 0
done <shown
run state get zoo.Pen north 7
expect_output "$(cat shown)"
run state set zoo.Pen north 7 keeper '"Ida"'
run state set zoo.Pen north 7 star.name '"Bo"'

refused() { # TEXT WORD...
    run state "${@:2}"
    expect_code 2 "$1"
}
refused 'u8' set zoo.Pen north 7 visit '{"On":{"day":256}}'
refused 'Fish' set zoo.Pen north 7 star.diet '"Fish"'
refused 'JSON' set zoo.Pen north 7 keeper '{'
refused "no field 'age'" set zoo.Pen north 7 star.age 1
refused 'one argument for each part' get zoo.Pen north
refused 'nothing is stored' rm zoo.Pen south -7
refused "no type 'en'" ls en
refused "no type 'en'" outbox ls en
refused "no field 'age'" set Pen north 7 star.age 1
refused 'neither a file nor a URL' ls --store 'host=db password=hunter2'
! grep hunter2 error || fail "$called shows the password"

coproc { exec "$janusc" run zoo.jan -- stay; }
program=$COPROC_PID
head -1 <&"${COPROC[0]}" >output
expect_output 'Bo {"Mo": [-1, 2]} Some("Ida") On { day: 3 }'
refused "belongs to process $program" rm zoo.Pen north 7
run state dump
expect_code 0
cp output dump
kill "$program"
wait "$program"

head -200 dump >short
refused 'short:201: the dump is damaged or cut off' restore short --store copy.db
sed 100d dump >altered
refused 'the dump is damaged or cut off' restore altered --store copy.db
sed '250s/4d6f/4d6e/' dump >altered
refused 'altered:250' restore altered --store copy.db
sed '260s/"stored_at":1/"stored_at":2/' dump >altered
refused 'altered:260' restore altered --store copy.db
run state restore dump --store copy.db
expect_output '300 restored, 0 already there'
run state dump --store copy.db
expect_output "$(cat dump)"

LC_ALL=C sed -i 's/Ida/Ada/g' copy.db
run state verify --store copy.db
expect_code 1
grep -q '^zoo.Pen \["north",7\]: the state is damaged' output || fail "$called misses the damage"
run state outbox ls --store copy.db
expect_code 1 'the state is damaged'
run state rm zoo.Pen north 7 --store copy.db
run state restore dump --store copy.db
expect_output '1 restored, 299 already there'

# JSON is UTF-8, even if a stored string is not.
run run zoo.jan --store latin1.db -- latin1
run state ls zoo.Pen --json --store latin1.db
expect_output '["caf�",1]'

mkdir next
changed() { # SED-SCRIPT EXIT-CODE TEXT
    sed "$1" zoo.jan >next/zoo.jan
    run schema diff zoo.jan next/zoo.jan --accept no-rollback
    expect_code "$2"
    grep -qF -- "$3" output || fail "after $1 the diff does not say '$3' but: $(cat output)"
}
changed 's/\[i32\]/[i64]/' 0 'was i32, is i64'
changed 's/\[i32\]/[i16]/' 1 'was i32, is i16'
changed 's/Plants, Meat/Meat, Fish, Plants/' 0 'diet.Fish: is new'
changed 's/In, Out/Side, In, Out/' 0 'raise its @revision'
changed 's/Plants, Meat/Herbs, Meat/' 1 '@was("Plants")'
changed 's/Plants, Meat/@was("Plants") Herbs, Meat/' 0 'was renamed to `Herbs`'
changed 's/Never, //' 1 'visit.Never: would be unreadable'
changed 's/weight/mass/' 1 '@was("weight")'
changed 's/Pen(/Cage(/' 1 '@name("zoo.Pen")'
changed 's/area: String/area: bool/; s/"north"/true/; /latin1/d' 1 'its key has changed'
run schema diff zoo.jan zoo.jan
expect_output ''
run schema diff dump zoo.jan
expect_code 2 "'dump' is neither"

# The commands find the store, the entry file and the libraries in janus.toml.
unset JANUS_STORE
mkdir -p deployed/src deployed/lib
printf '%s\n' 'store = "../zoo.db"' '[project]' 'entry = "src/main.jan"' 'imports = ["lib"]' \
    >deployed/janus.toml
echo 'struct Money { cents: i64 }' >deployed/lib/money.jan
printf 'import money\ngrain Till do var cash: Money end\n' >deployed/src/main.jan
cp -r deployed edited && cd edited || exit 2
run state ls --json
expect_output '{"type":"zoo.Pen","grains":300}'
JANUS_STORE=other.db refused "there is no store 'other.db'" ls
run schema sql sqlite
expect_code 0
run schema show src/main.jan
cp output saved.json
sed -i 's/i64/String/' lib/money.jan
for older in saved.json ../deployed ../deployed/src/main.jan; do
    run schema diff $older
    expect_code 1
done

# A field of the type `??T` tells `null` from a missing member in exposed calls and in the tool.
cd "$work" || exit 2
cat >patches.jan <<'TEXT'
struct Patch { a: ??i64, b: ??i64, c: ??i64 }
message DraftMsg { Edit { patch: Patch, note: ??String }, Show }
@expose(calls: [.Edit])
grain Draft(id: String) implements DraftMsg do
    var last: Patch
    var remark: ??String
    on_authorize do true end
    receive do
        | Edit { patch, note } => (last, remark) = (patch, note)
        | Show => println(last, " ", remark)
    end
end
func main() -> !void do
    if let Some(body) = args().first do
        let server = http.listen(0)?
        async server.serve(|request| http.api(request, [Draft], |_| Caller { id: "ann" }))
        _ = http.request("POST", $"http://127.0.0.1:{server.port}/api/Draft/d/Edit", body: body,
            headers: { "content-type": "application/json" })?
    end
    Draft("d").ask(.Show)?
end
TEXT
export JANUS_STORE=patches.db
run api typescript patches.jan
grep -qF 'note?: string | null }' output || fail "$called has no optional member that may be null"
run run patches.jan -- '{"patch": {"b": null, "c": 1}, "note": null}'
expect_output 'Patch { a: null, b: Some(null), c: Some(Some(1)) } Some(null)'
run state get Draft d
expect_output 'last: {"b":null,"c":1}
remark: null'
run state set Draft d last '{"a":null,"b":2}'
run state set Draft d last.c null
run run patches.jan
expect_output 'Patch { a: Some(null), b: Some(Some(2)), c: Some(null) } Some(null)'
run state set Draft d remark absent
run state get Draft d
expect_output 'last: {"a":null,"b":2,"c":null}'

# After a rollback, `set` changes the field that it names, and leaves the row readable.
mkdir first second
cat >first/price.jan <<'TEXT'
message Msg { Show }
grain Price implements Msg do
    var small: f32 := 0.5
    @index var city: String := "none"
    receive do | Show => do city = "Oslo" when small == 0.5; small += 1.0 end end
end
@lifecycle(expiry: 1.days)
grain Shelf[T](code: String) implements Msg do
    var count: i64
    var item: ?T
    receive do | Show => count += 1 end
end
func main() -> !void do
    Shelf[i64]("7").ask(.Show)? when args().is_empty
    Price().ask(.Show)? when args().is_empty
    println(Price.by_city("Oslo", limit: null)?.len, " ", Price.by_city("none", limit: null)?.len)
end
TEXT
sed 's/f32/f64/; s/@index var city/@was("city") var town: String\n    @was("new") &/' \
    first/price.jan >second/price.jan
export JANUS_STORE=prices.db
run run first/price.jan
expect_output '1 0'
run run second/price.jan -- query
expect_output '0 1'
run state set Price small 2.5
run run first/price.jan
expect_output '1 0'
run state get Price
expect_output 'small: 3.5
city: "Oslo"'
refused "different fields named 'city'" set Price city '"Rome"'
refused 'not a valid f32' set Price small 1e60

# The key of a generic grain may look like a number. A restore of one grain restarts its expiry.
shelf=('price.Shelf[i64]' 7)
stored_at() {
    python3 -c 'import sqlite3, sys; print(*sqlite3.connect("prices.db").execute(
    "SELECT stored_at FROM grains WHERE type = ?", sys.argv[1:]).fetchone())' "$shelf"
}
before=$(stored_at)
run state dump
mv output prices.dump
run state restore prices.dump "${shelf[@]}"
expect_code 0
[ "$(stored_at)" -gt "$before" ] || fail "$called keeps the time of the dump"

finish
