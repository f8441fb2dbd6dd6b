#!/usr/bin/env bash
# Eight times as many receivers, or senders, must not take much more than eight times the work.
# Valgrind counts the instructions of a simulation, which do not depend on the machine's load.
set -uo pipefail
# shellcheck source=expect.sh
. "$(dirname "$0")/expect.sh"
limit=400
command -v valgrind >/dev/null || exit 77

cat >news.jan <<'TEXT'
message NewsMsg { Publish { readers: i64 }, Vote, Votes(Reply[i64]) }
message ReaderMsg { Issue, Vote }

grain News implements NewsMsg do
    var votes: i64
    receive do
        | Publish { readers } => for number in 0..<readers do Reader(number).post(.Issue) end
        | Vote => votes += 1
        | Votes(reply) => reply.send(votes)
    end
end

grain Reader(number: i64) implements ReaderMsg do
    var issues: i64
    receive do
        | Issue => do
            sleep(number)
            issues += 1
        end
        | Vote => News().post(.Vote)
    end
end

func main() -> !void do
    let readers = args()[1].to_int()?
    if args()[0] == "fan-out" do
        News().ask(.Publish { readers: readers })?
        sleep(10000)
        assert(Reader.all(limit: 100000)?.len == readers)
    else
        for number in 0..<readers do Reader(number).send(.Vote) end
        sleep(10000)
        assert(News().ask(.Votes)? == readers)
    end
end
TEXT
run build --sim -o news news.jan
expect_code 0
# Valgrind 3.19 cannot read the debug information of recent versions of clang.
strip news

instructions() {
    valgrind --tool=cachegrind --cache-sim=no --cachegrind-out-file=counts -q \
        ./news --sim --seed 1 -- "$@" >&2 && sed -n 's/^summary: //p' counts
}

for shape in fan-out fan-in; do
    small=$(instructions $shape 400) && large=$(instructions $shape 3200) || exit 1
    echo "$shape: $small and $large instructions"
    ((large <= 11 * small)) || fail "$shape does not scale"
done

finish
