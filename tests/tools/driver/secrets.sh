#!/usr/bin/env bash
# Tests that no `@secret` reaches a log, a crash report, a metric, a failed test, the simulator's
# history or `janusc state`, and that the values survive. Every secret here contains "hunter".
set -uo pipefail
. "$(dirname "$0")/expect.sh"
export JANUS_STORE=vault.db

# expect_masked TEXT...: expects each TEXT in either stream, and no secret. The digits of the pin
# may occur by chance inside a timestamp.
expect_masked() {
    for text in "$@"; do
        grep -qF -- "$text" output error || fail "$called does not say: $text"
    done
    ! grep -iE 'hunter|68756e746572|(^|[^0-9])7391($|[^0-9])' output error ||
        fail "$called shows a secret"
}

cat >vault.jan <<'TEXT'
struct Login { user: String, @secret password: String, @secret @was("code") pin: ?i64 = null }
enum Proof { Absent, Token(i64, @secret String) }
error VaultError { Refused { user: String, @secret given: String } }
message VaultMsg {
    Fill { login: Login, @secret word: String },
    Show,
    Fail { how: i64 },
    Link { to: GrainRef[VaultMsg] }
}

let fills = metrics.counter("vault_fills_total", "Fills.", labels: ["area", "word"])

func bump(count: &mut i64, before: fn()) do
    before()
    count += 1
end

func refuse(word: String) -> !void do
    fail VaultError.Refused { user: "ann", given: word }
end

grain Vault(area: String, @secret token: String) implements VaultMsg do
    @secret var master: String := ""
    @secret var words: HashMap[String, String]
    var login: Login
    var proofs: [Proof]
    var itself: ?GrainRef[VaultMsg] := null
    var counts: HashMap[String, i64]
    var wide: HashMap[?i128, i64]
    receive do
        | Fill { login: given, word } => do
            master = word
            login = given
            proofs.push(Proof.Token(1, word))
            itself = Vault(area, token)
            let copy = given.password
            log.info("filled {word} in {area}", login: given, key: token, copy: copy)
            log.info($"pin {given.pin ?? 0:>8} of " ++ master, proofs: proofs, grain: itself)
            log.info("built", list: [word], pair: (area, word), either: if true do word else "" end)
            let (name, pass) = (given.user, given.password)
            for each in [word] do log.info("bound {name} {pass} {each}") end
            match (area, word) do | (_, matched) => log.info("matched {matched}") end
            words.set(area, word)
            log.info("looked up", one: words.get(area), all: words.values(), count: words.len)
            fills.increment([area, word])
        end
        | Link { to } => itself = to
        | Show => println(token, " ", master, " ", login.user, " ", login.password, " ", login.pin)
        | Fail { how } => do
            refuse(master)? when how == 0
            panic($"no way with {master}") when how == 1
            println(counts[master]) when how == 2
            counts[master] += 1 when how == 3
            bump(&mut counts[master], || do counts["a"] = 1 end) when how == 4
            println(wide[login.pin.unwrap()]) when how == 5
            assert(how < 0, master)
        end
    end
end

func fill() -> !void do
    let login = Login { user: "ann", password: "hunter2", pin: 7391 }
    Vault("north", "hunter1").ask(.Fill { login: login, word: "hunter3" })?
end

test "secrets are stored and read" do
    fill()? when args() == ["fill"]
    Vault("north", "hunter1").ask(.Show)? when args() == ["show"]
end

test "reports" do
    fill()?
    Vault("north", "hunter1").ask(.Link { to: Vault("south", "hunter4") })?
    for how in 0..6 do assert(Vault("north", "hunter1").ask(.Fail { how: how }).is_err) end
    let login = Login { user: "ann", password: "hunter2" }
    assert(json.encode(login).contains("hunter2"))
    println("masked labels: ", fills.value(["north", "<secret>"]))
    panic("show the history")
end

test "compares a field" do
    let login = Login { user: "ann", password: "hunter2" }
    assert(login.password == login.user)
end

test "compares a list" do
    let login = Login { user: "ann", password: "hunter2" }
    assert([login.password] == [login.user])
end

test "compares a struct" do
    let login = Login { user: "ann", password: "hunter2" }
    var other := login
    other.user = "bob"
    assert(login == other)
end

test "decodes" do
    let text = "{\"user\": \"a\", \"password\": 7391}"
    json.decode[Login](text)?
end
TEXT
run test vault.jan
expect_code 1
expect_masked 'filled <secret> in north' 'key=<secret> copy=<secret>' 'pin <secret> of <secret>' \
    'Token(1, <secret>)' 'Vault(\"north\", <secret>)' 'given: <secret>' 'no way with <secret>' \
    'key not found: <secret>' 'assertion failed: login.password == login.user' \
    'right: Login { user: "bob", password: <secret>, pin: <secret> }' \
    'expected a string, found <secret>' 'list=<secret> pair=<secret> either=<secret>' \
    'one=<secret> all=<secret> count=1' 'masked labels: 1.0'
[ "$(grep -c '^crash: ' error)" = 7 ] || fail "$called does not report seven crashes"
run test vault.jan --sim --seed 1 --filter reports
expect_code 1
expect_masked 'Fill { login: { user: "ann", password: <secret>, pin: <secret> }, word: <secret> }'
expect_masked 'key: ("south", <secret>)'

rm -f vault.db*
run test --store "$JANUS_STORE" vault.jan --filter stored -- fill
run state ls vault.Vault
expect_output $'north\t<secret>'
run state get vault.Vault north hunter1 --json
expect_masked '"master":"<secret>"' '"user":"ann","password":"<secret>"' '"1":"<secret>"' \
    '"key":"<secret>"'
run state ls vault.Vault --reveal
expect_output $'north\thunter1'
run state get vault.Vault north hunter1 --reveal
grep -q '^master: "hunter3"$' output || fail "$called does not reveal the secret"

# Neither an edit nor a backup loses a secret.
run state set vault.Vault north hunter1 master '"<secret>"'
expect_code 2 "is not the value of 'master', but its mask"
run state set vault.Vault north hunter1 login '{"user":"bob","password":"<secret>","pin":null}'
expect_code 2 "is not the value of 'password', but its mask"
run state set vault.Vault north hunter1 login.user '"bob"'
expect_code 0
"$janusc" state dump >backup
export JANUS_STORE=copy.db
run state restore backup
run test --store "$JANUS_STORE" vault.jan --filter stored -- show
grep -qF 'hunter1 hunter3 bob hunter2 Some(7391)' output || fail "$called has lost a secret"

# The store does not know which values of a generic grain are secret.
cat >generic.jan <<'TEXT'
message Msg { Fill }
grain Safe[T](@secret token: String) implements Msg do
    @secret var word: String
    var content: ?T
    receive do | Fill => word = "hunter2" end
end
func main() -> !void do Safe[i64]("hunter1").ask(.Fill)? end
TEXT
export JANUS_STORE=generic.db
run run generic.jan
run state ls 'generic.Safe[i64]'
expect_masked '<secret>'
run state get 'generic.Safe[i64]' hunter1
expect_masked '<secret>'
run state get 'generic.Safe[i64]' hunter1 --reveal
grep -q hunter2 output || fail "$called does not reveal the secret"

# The mark changes neither the stored form nor the messages.
mkdir plain && sed 's/@secret //g' vault.jan >plain/vault.jan
for versions in "plain/vault.jan vault.jan" "vault.jan plain/vault.jan"; do
    run schema diff $versions
    expect_code 0
    expect_output ""
done

finish
