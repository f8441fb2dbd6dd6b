#!/usr/bin/env bash
# Tests a store that is truncated, a mount point, on a network file system, or on a full or
# read-only disk.
set -uo pipefail
if [[ -z ${own_mounts:-} ]] && unshare -rm true 2>/dev/null; then
    own_mounts=yes exec unshare -rm bash "$0" "$@"
fi
. "$(dirname "$0")/expect.sh"
export JANUS_CACHE_DIR=$work/cache

cat >heap.jan <<'TEXT'
message HeapMsg { Add(Reply[i64]), Fill }
grain Heap(number: i64) implements HeapMsg do
    var lines: [String]
    receive do
        | Add(reply) => do
            lines.push("x".repeat(10000))
            reply.send(lines.len)
        end
        | Fill => lines.push("x".repeat(10000))
    end
end
func main() -> !void do
    if args() == ["overflow"] do
        var stored := 0
        while Heap(0).ask(.Add).is_ok do stored += 1 end
        fs.remove("disk/ballast")?
        cluster.idle() // the write whose caller has timed out is repeated until it succeeds
        println(Heap(0).ask(.Add)? - stored)
    else if args() == ["flood"] do
        for _ in 0..<500 do Heap(1).send(.Fill) end
    else
        for number in 0..<50 do Heap(number).ask(.Add)? end
    end
end
TEXT
run run heap.jan --store whole.db
expect_code 0

head -c 100000 whole.db >short.db
run run heap.jan --store short.db
expect_code 2 "the file is damaged" "Restore it from a backup"
head -c 100000 whole.db | cmp - short.db || fail "the damaged file was changed"

g++ -shared -fPIC -o nfs.so -x c++ - <<'TEXT'
#include <sys/vfs.h>
int statfs(char const*, struct statfs* facts) noexcept { facts->f_type = 0x6969; return 0; }
TEXT
LD_PRELOAD=$work/nfs.so run state ls --store whole.db
expect_code 2 "network file system" "local disk"

mkdir disk
if [[ -z ${own_mounts:-} ]] || ! mount -t tmpfs -o size=3m none disk; then
    echo "no disk of its own may be mounted here, so none is filled"
    finish
fi
# The mounted file has the same device as its folder.
touch mounted.db
mount --bind whole.db mounted.db
run run heap.jan --store mounted.db
expect_code 2 "mount point" "Mount the folder"
umount mounted.db

head -c 2500000 /dev/zero >disk/ballast
run run heap.jan --store disk/heap.db -- overflow
expect_code 0 "the disk is full" "Free some space" "the store works again"
expect_output 2

run run heap.jan --store disk/heap.db -- --drain 1s flood
expect_code 1 "the program ends while the store is away" "Heap(1)"

mount -o remount,ro,bind disk
run run heap.jan --store disk/heap.db
expect_code 2 "disk/heap.db" "Read-only file system"
umount disk

finish
