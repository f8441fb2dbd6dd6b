#!/usr/bin/env bash
# Tests a program's own settings: every type and source, --help, --print-config, invalid values,
# tests and the simulator.
set -uo pipefail
. "$(dirname "$0")/expect.sh"

expect_lines() {
    for text in "$@"; do
        grep -qF -- "$text" <(tr -s ' ' <output) || fail "$called does not print: $text"
    done
}

cat >settings.jan <<'TEXT'
pub enum Mode { Fast, Safe }

@settings
pub struct Config {
    /// the port for HTTP
    port: u16 = 8080
    offset: i8 = -1
    big: u64 = 0
    ratio: f32 = 0.1
    name: String = "shop"
    wait: Duration = 30.seconds
    mode: Mode = Mode.Safe
    cache: bool = true
    limit: ?i64 = 5
    peers: [String] = ["a", "b"]
    /// the key of the
    /// payment provider
    @secret api_key: String
    @secret pin: ?u8
}
TEXT
cat >shop.jan <<'TEXT'
import settings

message PortMsg { Get { reply: Reply[u16] } }
grain Port(number: i64) implements PortMsg do
    receive do
        | Get { reply } => reply.send(Config.current().port)
    end
end

func main() -> !void do
    println(Config.current(), " ", Config.current().api_key, " ", Port(0).ask(.Get)?, " ", args())
end

@settings(Config { port: 7, api_key: "k", pin: null })
test "own settings" do
    for number in 0..<20 do assert(Port(number).ask(.Get)? == 7) end
end

test "given settings" do
    let read = Config.current
    assert(read().port == 8080)
end
TEXT

run run shop.jan -- --api-key=k x --port
expect_output 'Config { port: 8080, offset: -1, big: 0, ratio: 0.1, name: "shop", wait: 30000,'\
' mode: Safe, cache: true, limit: Some(5), peers: ["a", "b"], api_key: <secret>, pin: <secret> }'\
' k 8080 ["x", "--port"]'

run run shop.jan -- --help
# Newer versions of CLI11 put a default in brackets, and break lines elsewhere.
sed -i -z -e 's/ \[\([^] ]*\)\]/=\1/g' -e 's/\n/ /g' output
expect_lines '--port INT=8080 the port for HTTP' '--mode Fast|Safe=Safe' '--wait TIME=30s' \
    '--cache (on unless --cache=false)' '--api-key TEXT the key of the' 'provider (required)'

# The compiler refuses every name that the runtime uses.
run test shop.jan -- --help
names=$(sed '/^Settings:/,$d' output | grep -oE '^ {1,10}(-h, *)?--[a-z-]*' |
    sed 's/.*--//' | tr - _)
[ "$(wc -l <<<"$names")" -ge 30 ] || fail "$called lists too few options"
for name in $names; do
    echo "@settings struct Taken { $name: i64 }" >taken.jan
    run check taken.jan
    expect_code 1 "Janus itself has an option called \`$name\`"
done

# The command line outranks the environment, which outranks the file.
cat >janus.toml <<'TEXT'
port = 1
offset = 1
ratio = 2
name = "from file"
peers = ["x,y"]
api_key = "hunter2"

[project]
name = "shop"
entry = "shop.jan"
TEXT
given=(--port 3 --big 18446744073709551615 --mode fast --cache=false --limit= --wait 90s)
JANUS_PORT=2 JANUS_OFFSET=-128 run run -- "${given[@]}" --print-config
expect_lines 'port = 3 # command line' 'offset = -128 # JANUS_OFFSET' 'ratio = 2.0 # janus.toml' \
    '# api_key = <secret> # janus.toml' '# pin is not set'
cp output printed.toml
wanted='Config { port: 3, offset: -128, big: 18446744073709551615, ratio: 2.0, name: "from file",'\
' wait: 90000, mode: Fast, cache: false, limit: null, peers: ["x,y"], api_key: <secret>,'\
' pin: <secret> } hunter2 3 []'
JANUS_PORT=2 JANUS_OFFSET=-128 run run -- "${given[@]}"
expect_output "$wanted"
JANUS_API_KEY=hunter2 run run -- --config printed.toml
expect_output "$wanted"
run run -- --peers 'a, b' --peers c --print-config
expect_lines 'peers = ["a", "b", "c"]'
run run -- --peers= --print-config
expect_lines 'peers = []'
rm janus.toml

refused() { # MESSAGE ARGUMENT...
    run run shop.jan -- "${@:2}"
    expect_code 2 "$1"
    ! grep hunter error || fail "$called shows a secret"
}
refused_in_file() { # MESSAGE LINE
    printf '\n%s\n' "$2" >wrong.toml
    refused "wrong.toml:2: $1" --config wrong.toml
}
refused "'api_key' is required, and must be a string in UTF-8; pass --api-key, set JANUS_API_KEY"
refused "--port: '65536' is not a whole number from 0 to 65535" --port 65536
refused "--offset: '-129' is not a whole number from -128 to 127" --offset -129
refused "--ratio: '1e39' is not a number that fits" --ratio 1e39
refused "--ratio: 'nan' is not a number" --ratio nan
refused "--mode: 'slow' is not one of Fast, Safe" --mode slow
refused "--cache: 'maybe' is not true or false" --cache=maybe
refused "--cache takes no separate value; write --cache=false" --cache false
refused "--pin: the value is not a whole number from 0 to 255" --pin hunter2
refused "did you mean '--api-key'?" --apikey=hunter2
JANUS_WAIT=soon refused \
    "'soon' is not a duration with a unit, such as 500ms or 30s (from JANUS_WAIT)"
refused_in_file "--port: '-1' is not a whole number from 0 to 65535" 'port = -1'
refused_in_file "'port' must be an integer, without quotes" 'port = "80"'
refused_in_file "'peers' must be an array, and each element a string" 'peers = ["a", 1]'
refused_in_file "'prot' is not an option; did you mean 'port'?" 'prot = 80'

# A test's own settings hold on every node, and only in that test.
echo 'of_another_module = 1' >janus.toml
run test shop.jan --sim --nodes 3 --seeds 2 -- --api-key k
expect_code 0
run test shop.jan
expect_code 1
expect_lines 'ok own settings' 'a required setting has no value (`api_key`)'
run test shop.jan --sim --seeds 1 -- --api-key hunter2 --port 9
expect_code 1
expect_lines "shop.jan -- '--port=9' '--api-key=<secret>'"

finish
