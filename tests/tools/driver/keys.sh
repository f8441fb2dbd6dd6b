#!/usr/bin/env bash
# Repeats calls with a key across an upgrade, a rollback, and the loss of a session's node.
set -uo pipefail
# shellcheck source=expect.sh
. "$(dirname "$0")/expect.sh"

mkdir old new
cat >old/bank.jan <<'TEXT'
struct Line { price: i32 }
struct Seat { meal: ?Line = null, bag: ?Line = null }
struct Text { json: String }
message ShopMsg { Open }
message AccountMsg {
    Pay { lines: [Line], old: i64 = 4, reply: Reply[i64] },
    Book { seats: HashMap[String, Seat], remark: String },
    SignIn { @secret password: String },
    Note { data: JsonValue, text: Text, rates: [f32], shop: GrainRef[ShopMsg] },
}

grain Shop(id: i64) implements ShopMsg do
    receive do
        | Open => do end
    end
end

grain Account implements AccountMsg do
    var payments: i64
    receive do
        | Pay { reply } => do
            payments += 1
            reply.send(payments)
        end
        | Note => do end
        | Book => do end
        | SignIn => do end
    end
end

func note(key: String, data: String, text: String, rate: f32, shop: i64) -> bool do
    Account().ask(.Note { data: json.parse(data).unwrap(), text: Text { json: text },
        rates: [rate, 0.1], shop: Shop(shop) }, key: $"note {key}").is_ok
end

func repeat_note(key: String) do
    let first = "[{\"c\":1,\"a\":-0.0,\"b\":[1,2]}]"
    let reordered = "[{\"b\":[1,2],\"c\":1,\"a\":0.0}]"
    assert(note(key, first, first, -0.0, 1))
    assert(note(key, reordered, first, 0.0, 1))
    assert(not note(key, first.replace("1,2", "2,1"), first, 0.0, 1))
    assert(not note(key, first, reordered, 0.0, 1))
    assert(not note(key, first, first, 1.0, 1))
    assert(not note(key, first, first, 0.0, 2))
end

func book(seats: HashMap[String, Seat], remark: String) -> bool do
    Account().ask(.Book { seats: seats, remark: remark }, key: $"book {remark.len}").is_ok
end

func repeat_booking(remark: String) do
    let one = Line { price: 1 }
    assert(book({"ann": Seat { meal: one, bag: one }, "bob": Seat {}}, remark))
    assert(book({"bob": Seat {}, "ann": Seat { meal: one, bag: one }}, remark))
    assert(not book({"ann": Seat { meal: one }, "bob": Seat { bag: one }}, remark))
    let other = Line { price: 2 }
    assert(not book({"ann": Seat { meal: one, bag: other }, "bob": Seat {}}, remark))
end

func main() do
    repeat_booking("")
    repeat_booking("long".repeat(100))
    assert(Account().ask(.SignIn { password: "hunter2" }, key: "user").is_ok)
    assert(not Account().ask(.SignIn { password: "hunter3" }, key: "user").is_ok)
    for key in args() do
        repeat_note(key)
        print(Account().ask(.Pay { lines: [Line { price: 30 }] }, key: key), " ")
    end
    print(Account().ask(.Pay { lines: [Line { price: 31 }] }, key: "a"), " ")
    println(Account().ask(.Pay { lines: [Line { price: 30 }], old: 5 }, key: "a"))
end
TEXT
sed 's/price: 2 }/price: 1, tax: 7 }/
    s/price: i32/tax: i64 = 19, price: i64/; s/old:/added:/; s/f32/f64/; s/Shop(/Store(/
    s/^grain Store/@name("bank.Shop")\n&/' old/bank.jan >new/bank.jan

for step in 'old:a:Ok(1)' 'new:a b:Ok(1) Ok(2)' 'old:a b:Ok(1) Ok(2)'; do
    IFS=: read -r version keys replies <<<"$step"
    # shellcheck disable=SC2086
    run run --store bank.db "$version/bank.jan" -- $keys
    [[ $(<output) == "$replies Err(KeyReused) Err(KeyReused)" ]] || fail "$step"
done
! grep -qE 'hunter2|longlong' bank.db* || fail "a secret or large request is stored"

cat >quiz.jan <<'TEXT'
message QuizMsg { Answer, Totals(Reply[(i64, i64)]) }

grain Quiz implements QuizMsg do
    var answers: i64
    var streak: Session.Replicated[i64]
    receive do
        | Answer => do
            sleep(1000)
            answers += 1
            streak += 1
        end
        | Totals(reply) => reply.send((answers, streak))
    end
end

func lose_node() do
    sleep(random.int(995, 1015))
    sim.partition(["node-2"])
    sleep(800)
    sim.kill("node-2")
end

func main() -> !void do
    cluster.migrate(Quiz(), "node-2")?
    Quiz().ask(.Answer)?
    let fault = async lose_node()
    Quiz().ask(.Answer, key: "question-2", timeout: 30000)?
    await fault
    assert(Quiz().ask(.Totals, key: "totals", timeout: 30000)? == (2, 2))
end
TEXT
run test --sim --seeds 20 --nodes 3 quiz.jan
expect_code 0

finish
