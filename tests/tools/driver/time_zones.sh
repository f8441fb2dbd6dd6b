#!/usr/bin/env bash
# Compares every time zone with zdump at each change of the clocks from 2020 to 2041. It compiles
# the database in both forms, because systems ship either: a fat file lists the changes until 2037,
# whereas a slim file leaves most of them to a closing rule, which some libraries misread.
set -uo pipefail
# shellcheck source=expect.sh
. "$(dirname "$0")/expect.sh"
PATH=$PATH:/usr/sbin
source_file=${TZDIR:-/usr/share/zoneinfo}/tzdata.zi

cat >compare.jan <<'TEXT'
// Each line has a zone, the time at which its clocks jump, and the offsets before and after that.
func check(zone: String, jump: i64, before: i64, after: i64) -> !bool do
    let next = |start: i64, local: i64| do
        let cron = time.format(Timestamp.from_seconds(local), "%M %H %d %m *")
        return time.next_cron(Timestamp.from_seconds(start), cron, zone)
    end
    let first_new_minute = jump + max(after - before, 0) + before
    let start = jump - 2 * 86400
    return next(start, jump - 60 + before)?.seconds == jump - 60
        and next(start, jump + before)?.seconds == jump + max(before - after, 0)
        and next(start, first_new_minute + 60)?.seconds == jump + max(before - after, 0) + 60
end

func main() -> !void do
    var count := 0
    for line in fs.read("jumps")?.lines() do
        let words = line.split(" ")
        let numbers = [1, 2, 3].map(|i| words[i].to_int() ?? 0)
        println("differs: ", line) unless check(words[0], numbers[0], numbers[1], numbers[2])?
        count += 1
    end
    println(count > 1000)
end
TEXT

for form in fat slim; do
    zic -b $form -d $form "$source_file" || fail "zic cannot compile $source_file"
done
# For each jump, zdump prints the last second before it and the first second after it.
awk '$1 == "Z" { print $2 }' "$source_file" | TZDIR=$work/fat xargs zdump -V -c 2020,2042 >dump
awk 'NR % 2 == 0 { print $3, $4, $5, $6 }' dump | date -u -f - +%s >seconds
sed 's/ .*gmtoff=/ /' dump | paste -d ' ' - - seconds |
    awk '$2 != $4 { print $1, $5, $2, $4 }' >jumps

for form in fat slim; do
    TZDIR=$work/$form run run compare.jan
    expect_code 0
    expect_output true
done

finish
