#!/usr/bin/env bash
# Checks that the random values which an upgrade adds to existing rows are stored when a grain shows
# them, that they survive a rollback, and that constant ones cause no write.
set -uo pipefail
# shellcheck source=expect.sh
. "$(dirname "$0")/expect.sh"

# Each line that ends with `// new` exists only in the new version.
cat >source <<'TEXT'
message RowMsg { Touch, Show(Reply[String]) }
struct Item {
    count: i64,
    id: String = uuid.v4(), // new
}
grain Added implements RowMsg do
    var count := 0
    var id := uuid.v4() // new
    receive do
        | Touch => count += 1
        | Show(reply) => reply.send(id) // new
    end
end
grain Nested implements RowMsg do
    var items: [Item]
    receive do
        | Touch => items.push(Item { count: 1 })
        | Show(reply) => reply.send(items[0].id) // new
    end
end
@revision(2) // new
grain Migrated implements RowMsg do
    var count := 0
    var id := ""
    migrate from 1 to 2 do id = uuid.v4() end // new
    receive do
        | Touch => count += 1
        | Show(reply) => reply.send(id) // new
    end
end
@revision(2) // new
grain Constant implements RowMsg do
    var count := 0
    var id := "none" // new
    migrate from 1 to 2 do count = 2 * old.count end // new
    receive do
        | Touch => count += 1
        | Show(reply) => reply.send(id) // new
    end
end
func main() -> !void do
    for row in [Added(), Nested(), Migrated(), Constant()] do
        if args() == ["touch"] do row.ask(.Touch)? else println(row.ask(.Show)?) end
    end
    exit(0) // No deactivation follows, as after a crash.
end
TEXT
mkdir old new
sed '\,// new$,d' source >old/rows.jan
cp source new/rows.jan

version() { # FOLDER WORD
    run run --store rows.db "$1/rows.jan" -- "$2"
    expect_code 0
}

version old touch
version new show
shown=$(cat output)
version new show
expect_output "$shown"
version old touch
version new show
expect_output "$shown"

run state dump --store rows.db
grep -q '"type": *"rows.Migrated".*"revision": *2' output || fail "a random result was not stored"
grep -q '"type": *"rows.Constant".*"revision": *1' output || fail "a constant result was stored"

finish
