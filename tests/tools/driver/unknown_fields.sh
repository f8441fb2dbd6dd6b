#!/usr/bin/env bash
# Checks that a rollback never misplaces or loses the fields of the newer version, and that a row
# whose schema migration fails can be repaired without showing a secret.
set -uo pipefail
. "$(dirname "$0")/expect.sh"
limit=250
export JANUS_STORE=shop.db

# A line that ends with `// old` or `// new` exists only in that version.
cat >source <<'TEXT'
struct Item { id: i64 } // old
struct Item { id: i64, mark: i64 = 0 } // new
func item(id: i64, _mark: i64) -> Item do Item { id: id } end // old
func item(id: i64, mark: i64) -> Item do Item { id: id, mark: mark } end // new
func raise(one: &mut Item) do one.id += 1 end
func renew(one: &mut Item) do one = item(9, 0) end
struct Shelf { fixed: Item, renewed: Item, items: [Item] }
message Msg { Do { what: String, reply: Reply[String] } }

grain Cart(change: String) implements Msg do
    var shelf: Shelf
    var chosen: ?Item
    var by_key: HashMap[i64, Item]
    var set: Set[Item]
    var ballast: String
    receive do | Do { what, reply } => do
        if what == "fill" do // new
            shelf = Shelf { fixed: item(1, 1), renewed: item(2, 2), items: [item(3, 3)] } // new
            chosen = item(4, 4) // new
            for key in 5..<7 do by_key[key] = item(key, key) end // new
            if change == "set" do set.insert(item(7, 1)); set.insert(item(7, 2)) end // new
            ballast = "x".repeat(2000) // new
        end // new
        if what == "change" do
            match change do
                | "raise" => raise(&mut shelf.fixed)
                | "push" => shelf.items.push(item(3, 0))
                | "toggle" => chosen = if chosen == null do item(4, 0) else null end
                | "renew" => renew(&mut shelf.renewed)
                | "replace" => chosen = item(9, 0)
                | "refill" => shelf.items = [item(9, 0)]
                | "move" => by_key[9] = shelf.items.remove(0)
                | _ => do let one = by_key[5]; by_key[5] = by_key[6]; by_key[6] = one end
            end
        end
        reply.send($"{shelf.fixed} {shelf.renewed} {shelf.items} {chosen} {by_key} {set.len}")
    end end
end
@persist(.interval(1.hours))
grain Lazy implements Msg do
    var chosen: ?Item
    receive do | Do { what, reply } => do
        chosen = item(what.len, 1) when what != "show"
        reply.send($"{chosen}")
    end end
end
@revision(2) // new
grain Purse(@secret token: String) implements Msg do
    @secret var coins: i64 // old
    var cents: i64 // new
    migrate from 1 to 2 do // new
        let coins: i64 = old.coins // new
        assert(coins != 13, $"unlucky {coins}") // new
        cents = coins * 100 // new
    end // new
    receive do | Do { reply } => do
        coins = 13; reply.send("stored") // old
        reply.send($"{cents}") // new
    end end
end
grain Note[T](purse: GrainRef[Msg]) implements Msg do // old
    var texts: [?T] // old
    receive do | Do { reply } => do texts.push(null); reply.send("") end end // old
end // old
func main() do
    for name in args()[1..] do
        let target = match name do
            | "lazy" => Lazy()
            | "purse" => Purse("sesame")
            | "note" => Note[i64](Purse("sesame")) // old
            | _ => Cart(name)
        end
        println(target.ask(.Do { what: args()[0] }) ?? "refused")
    end
end
TEXT
mkdir old new
sed '\,// new$,d' source >old/shop.jan
sed '\,// old$,d' source >new/shop.jan
call() { # VERSION WHAT GRAIN...
    run run "$1/shop.jan" -- "${@:2}"
    sed -Ei 's/Item \{ id: (.), mark: (.) \}/\1\/\2/g' output
}

unsafe=(renew replace refill move swap set lazy)
call new fill "${unsafe[@]}"
expect_code 0
filled=$(<output)
call old change "${unsafe[@]}"
expect_code 0 '`chosen` holds a value with fields that only another version' '`set[1]` has a key'
[ "$(uniq output)" = refused ] || fail "an unsafe change was accepted: $(<output)"
call new show "${unsafe[@]}"
expect_output "$filled"

# The second write of each grain stores only its changes.
call new fill raise push toggle
call old change raise raise push push toggle toggle
call new show raise push toggle
expect_output '3/1 2/2 [3/3] Some(4/4) {5: 5/5, 6: 6/6} 0
1/1 2/2 [3/3, 3/0, 3/0] Some(4/4) {5: 5/5, 6: 6/6} 0
1/1 2/2 [3/3] Some(4/0) {5: 5/5, 6: 6/6} 0'

run schema diff old/shop.jan new/shop.jan --accept no-rollback
sed -ni 's/^note: shop.\(.*\): the old version \(keeps it, but\|cannot read\) .*/\1/p' output
expect_output "$(printf '%s\n' Cart.{shelf.renewed,shelf.items[],chosen,by_key[].1,set[]}.mark \
    Cart.set Lazy.chosen.mark)"

call old fill purse note
call new show purse
expect_code 0 'unlucky <secret>'
run state get shop.Purse sesame --reveal
expect_output 'coins: 13'
run state set shop.Purse sesame coins 14
expect_code 0
call new show purse
expect_output 1400
run state ls 'shop.Note[i64]'
expect_output '<secret>'

# The old version passes no value on that would lose a field.
sed '\,// new$,d' "$here/unknown_fields.txt" >old/bags.jan
sed '\,// old$,d' "$here/unknown_fields.txt" >new/bags.jan
bags() { run run --store bags.db "$1/bags.jan" -- "${@:2}"; }
refused=(ask take wait send local keyed post enlist publish later hidden edit erase peek keyed_peek
    read keyed_read)
allowed=(fresh remove default)
bags new fill "${refused[@]}" "${allowed[@]}"
expect_code 0
bags old act "${refused[@]}" "${allowed[@]}"
expect_code 0 '`items` holds a value with fields that only another version' \
    'fails with UnknownField' 'cannot pass that value on' \
    'cannot move that value out' 'cannot remove that value before'
expect_output "$(printf '%s: refused\n' "${refused[@]}")
$(printf '%s: \n' "${allowed[@]}")"
bags new show "${allowed[@]}"
expect_output $'1/7 2/7\n1/7\n1/7'
bags old go
expect_output Stuck
bags new show "${refused[@]}"
[ "$(uniq output)" = '1/7 2/7' ] || fail "a refused turn has changed its grain: $(<output)"
bags new show sink
expect_output '9/0 2/0'

finish
