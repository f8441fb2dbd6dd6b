#!/usr/bin/env bash
# Hands rows to a version that has added, removed, renamed and migrated fields, and takes them back.
set -uo pipefail
. "$(dirname "$0")/expect.sh"
export JANUS_STORE=shop.db

mkdir old new
cat >old/shop.jan <<'TEXT'
struct Line { name: String, colour: String }
struct Item { name: String }
enum State { Ordered { by: String }, Free }
message Msg { Fill, Show }

grain Cart implements Msg do
    var lines: [Line]
    var by_name: HashMap[String, Line]
    receive do
        | Fill => do
            lines.push(Line { name: "cup", colour: "red" })
            by_name["a"] = Line { name: "pot", colour: "blue" }
        end
        | Show => println(lines, " ", by_name)
    end
end
grain Shelf implements Msg do
    var items := [Item { name: "cup" }]
    var by_name: HashMap[String, Item]
    var state := State.Ordered { by: "ann" }
    var settings := Item { name: "shop" }
    receive do | _ => by_name["a"] = Item { name: "pot" } end
end
grain Wrong implements Msg do
    var lines: [Item]
    receive do | _ => lines.push(Item { name: "cup" }) end
end
grain Purse implements Msg do
    var coins: i64
    receive do | _ => coins += 7 end
end
grain Score(player: String) implements Msg do
    var coins: i64
    var label := "gold"
    var same: i32 := 7
    var big := ["a"]
    receive do | _ => coins += 21 end
end
func main() -> !void do
    if args().is_empty do Cart().ask(.Show)?; return end
    for one in [Cart(), Shelf(), Wrong(), Purse(), Score("ann")] do one.ask(.Fill)? end
end
TEXT
cat >new/shop.jan <<'TEXT'
struct Line { name: String }
struct WrongLine { name: i64 }
struct Place { row: i64 = 1 }
struct Item { name: String, n: i64 = 1, tags: [String] = ["new"], at: ?Place = Place { row: 9 } }
enum Level { Low, High }
enum State {
    Ordered { by: String, days: i64 = month(), notes: [String] = ["none"], level: Level = .High },
    Free,
}
struct Settings { name: String, limit: i64 = LIMIT, retries: [i64] = [1, 5] }
let LIMIT = 30
func month() -> i64 do LIMIT end
message Msg { Fill, Show, Crash }

grain Cart implements Msg do
    var lines: [Line]
    var by_name: HashMap[String, Line]
    receive do
        | Fill => lines.push(Line { name: "jug" })
        | _ => println(lines, " ", by_name)
    end
end
grain Shelf implements Msg do
    var items: [Item]
    var by_name: HashMap[String, Item]
    var state := State.Free
    var settings: Settings
    receive do | _ => println(items, "\n", by_name, "\n", state, "\n", settings) end
end
grain Wrong implements Msg do
    var lines: [WrongLine]
    receive do | _ => println(lines) end
end
@ignores("coins")
grain Purse implements Msg do
    var amount: i64
    receive do | _ => println(amount) end
end
@revision(3)
grain Score(player: String) implements Msg do
    var points: i64
    var label: ?String
    var same: i64
    var big: i64 := 5
    var fresh := 3
    migrate from 1 to 2 do
        points = old.coins * 2
        points += 100 when old.has("bonus")
        let names: [String] = old.big
        big = names.len
    end
    migrate from 2 to 3 do
        let before: i64 = old.points
        points = before + 1
        println("migrated ", player, " ", old.has("coins"), " ", old.has("points"))
        let unwritten: i64 = old.same
        assert(unwritten == 7 and not old.has("fresh"))
    end
    receive do
        | Show => println(points, " ", label ?? "?", " ", same, " ", big)
        | Fill => points += 1
        | Crash => panic("no")
    end
end
func main() -> !void do
    Cart().ask(.Fill)?
    for one in [Cart(), Shelf(), Wrong(), Purse(), Score("ann"), Score("new")] do
        one.ask(.Show) catch |e| println(e.name())
    end
    Score("ann").ask(.Fill)?
    Score("ann").send(.Crash)
    cluster.idle()
    Score("ann").ask(.Show)?
end
TEXT

run run old/shop.jan -- fill
expect_code 0
run run new/shop.jan
expect_code 0 \
    '`lines[0].name` is stored as a string, struct or collection, but the program expects i64'
expect_output '[Line { name: "cup" }, Line { name: "jug" }] {"a": Line { name: "pot" }}
[Item { name: "cup", n: 1, tags: ["new"], at: Some(Place { row: 9 }) }]
{"a": Item { name: "pot", n: 1, tags: ["new"], at: Some(Place { row: 9 }) }}
Ordered { by: "ann", days: 30, notes: ["none"], level: High }
Settings { name: "shop", limit: 30, retries: [1, 5] }
StorageFailed
0
migrated ann true true
43 gold 7 1
0 ? 0 5
44 gold 7 1'
run run old/shop.jan
lines='[Line { name: "cup", colour: "red" }, Line { name: "jug", colour: "" }]'
expect_output "$lines"' {"a": Line { name: "pot", colour: "blue" }}'

finish
