#!/usr/bin/env bash
# Tests `janusc build`: the executable is self-contained, and a failed build destroys nothing.
set -uo pipefail
. "$(dirname "$0")/expect.sh"
export JANUS_CACHE_DIR=$work/cache
limit=250

cat >tally.jan <<'TEXT'
message TallyMsg { Add(Reply[i64]) }
grain Tally(name: String) implements TallyMsg do
    var count: i64 := 0
    receive do
        | Add(reply) => do
            count += 1
            reply.send(count)
        end
    end
end
func main() -> !void do
    exit(3) unless "é".to_upper() == "É" // An empty container has no locales.
    println(Tally("a").ask(.Add)?)
end
TEXT
run build tally.jan
expect_code 0
expect_output ''
run build tally.jan -o bin/wallet
expect_code 0
[ "$(./tally --store t.db && bin/wallet --store t.db)" = $'1\n2' ] || fail "it does not count"
! readelf -d tally | grep -E 'libfmt|runtime\.so' || fail "the executable needs this library"

echo 'println(nobody)' >bad.jan
run build bad.jan -o tally
expect_code 1 'error[S0001]'
echo 'println(1)' >good.jan
JANUS_CXX=false run build good.jan -o tally
expect_code 1 'error[C0003]'
echo 'pub func f() do end' >library.jan
run build library.jan -o tally
expect_code 1 'has neither a `main`'
cmp tally bin/wallet || fail "a failed build has changed the executable"

mkfifo pipe
for precious in t.db tally.jan bin pipe new/; do
    run build tally.jan -o $precious
    expect_code 2 "'$precious'" 'name the executable with -o'
done
run build tally.jan -o t.db/program
expect_code 2 "cannot write 't.db/program'"

run build --static tally.jan -o empty/tally
if has_sanitizer; then
    expect_code 2 'sanitizers' 'release build'
    finish
fi
if [[ -n ${JANUS_TEST_NO_STATIC_LIBRARIES:-} ]]; then
    expect_code 2 'libssl.a' 'install it'
    finish
fi
expect_code 0
! readelf -d empty/tally | grep NEEDED || fail "a static executable needs this library"
alone=(empty/tally)
if unshare -r true 2>/dev/null; then
    alone=(unshare -r --root=empty /tally)
fi
[ "$("${alone[@]}" --store s.db && "${alone[@]}" --store s.db)" = $'1\n2' ] ||
    fail "the static executable does not count"
"${alone[@]}" --store postgresql://localhost/tally 2>error
code=$? called="tally --store postgresql://"
expect_code 2 'without --static' libpq5

finish
