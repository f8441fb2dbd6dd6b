#!/usr/bin/env bash
# Errors in stored state across versions of a program, on other nodes, and in `janusc state`.
set -uo pipefail
. "$(dirname "$0")/expect.sh"
export JANUS_STORE=shop.db

# A struct with these fields reads and writes the bytes of an `Error`.
# It is changed in place, so that it keeps an unknown field.
cat >earlier.jan <<'TEXT'
struct Plain { name: String, text: String }
message JobMsg { Replace(Reply[String]) }
@name("shop.Job")
grain Job(tags: [String]) implements JobMsg do
    var last := Plain { name: "none", text: "" }
    receive do
        | Replace(reply) => do
            reply.send(last.name)
            last.name = "Declined"
            last.text = "Declined"
        end
    end
end
func main() -> !void do println(Job(["b", "a"]).ask(.Replace)?) end
TEXT
cat >shop.jan <<'TEXT'
@name("bank.Card")
error Card { Declined { code: i64, @secret pin: String } }
error Local { Plain, Again { call: fn() -> i64 } }
message JobMsg { Replace(Reply[?Error]), Refuse(Reply[i64]), KeepLocal }
grain Job(tags: [String]) implements JobMsg do
    var last: ?Error
    receive do
        | Replace(reply) => do
            reply.send(last)
            last = Card.Declined { code: 3, pin: "1234" }
        end
        | KeepLocal => last = Local.Plain
        | Refuse(reply) => reply.fail(last.?)
    end
end
func describe(e: ?Error) -> String do
    match e do | Some(Card.Declined { code, pin }) => $"{code} {pin}", | _ => $"{e}" end
end
func main() -> !void do
    let job = Job(["b", "a"])
    println(describe(job.ask(.Replace)?))
    return when args().is_empty
    if args() == ["local"] do job.ask(.KeepLocal)?; return end
    for node in ["node-2", "node-1"] do
        cluster.migrate(job, node)?
        job.ask(.Refuse) catch |e| do println("refused ", describe(e)) end
        println("sent ", describe(job.ask(.Replace)?))
    end
end
TEXT

run run earlier.jan
expect_output none
run run shop.jan
expect_output 'Some(Declined)'
run run shop.jan
expect_output '3 1234'

job=(shop.Job '["b","a"]')
run state get "${job[@]}"
shown='"name":"Declined","text":"Declined { code: 3, pin: <secret> }"'
expect_output 'last: {"@type":"bank.Card","@value":"<secret>",'"$shown}"
run state set "${job[@]}" last "$(sed 's/^last: //' output)"
expect_code 2 'get --reveal'
run state get "${job[@]}" --reveal
run state set "${job[@]}" last "$(sed 's/^last: //' output)"
expect_code 0
run run shop.jan
expect_output '3 1234'

# The earlier version writes the unknown field back, although it has replaced the error.
run run earlier.jan
expect_output Declined
run run shop.jan
expect_output 'Some(Declined)'

unset JANUS_STORE
run run shop.jan -- local
expect_code 0 'the error Plain is stored or sent without its type'
run run shop.jan -- --sim --nodes 2 --seed 1 --faults none remote
expect_code 0
[ "$(grep -cE '(refused|sent) 3 1234' output)" = 4 ] || fail "between nodes: $(cat output)"

finish
