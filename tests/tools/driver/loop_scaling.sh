#!/usr/bin/env bash
# One round of each everyday loop must not take more work among many rounds than among few.
# Valgrind counts the instructions, which do not depend on the machine's load.
set -uo pipefail
# shellcheck source=expect.sh
. "$(dirname "$0")/expect.sh"
command -v valgrind >/dev/null && ! has_sanitizer "" || exit 77

cat >loops.jan <<'TEXT'
struct Report { text: String, parts: [String] }

message Msg { Add(String), Size(Reply[i64]) }

actor Journal implements Msg do
    var text := ""
    var by_key: HashMap[i64, String]
    receive do
        | Add(word) => do
            text = $"{text}{word},"
            by_key.update(1, "", |old| $"{old}{word},")
          end
        | Size(reply) => reply.send(text.len)
    end
end

func extended(text: String, word: String) -> String do $"{text}{word}," end

func append(how: String, count: i64, word: String) -> !i64 do
    var text := ""
    var report := Report { text: "", parts: [""] }
    var by_key: HashMap[i64, String]
    let journal = spawn Journal()
    for i in 0..<count do
        match how do
            | "variable" => do text = $"{text}{word}{i:x}," end
            | "reading_it" => do text = $"{text}{word}{text.len}" ++ "," end
            | "field" => do report.text = $"{report.text}{word}," end
            | "element" => do report.parts[0] = $"{report.parts[0]}{word}," end
            | "entry" => do by_key[1] = $"{by_key.get(1) ?? ""}{word}," end
            | "function" => do text = extended(text, word) end
            | _ => journal.send(.Add(word))
        end
    end
    let size = journal.ask(.Size, timeout: 900000)?
    size + text.len + report.text.len + report.parts[0].len + by_key.len
end

func take_apart(how: String, count: i64, word: String) -> i64 do
    var text := $"{word},".repeat(count)
    var list := text.split(",")
    for _ in 0..<count do
        match how do
            | "remove_first" => list.push(list.remove(0))
            | "rest_of_list" => do list = list[1..] end
            | "substring" => do text = text.substring(word.len + 1, text.len) end
            | "strip_prefix" => do text = text.strip_prefix($"{word},").unwrap() end
            | _ => do text = text.split_once(",").unwrap().1 end
        end
    end
    text.len + list.len
end

func tasks(how: String, count: i64) -> !void do
    let channel = Channel[i64].new(0)
    match how do
        | "limit" => do
            nursery(limit: 8) do
                for i in 0..<count do spawn extended("", $"{i}") end
            end
          end
        | "senders" => do
            nursery do
                for i in 0..<count do spawn channel.send(i) end
                for _ in 0..<count do _ = channel.recv() end
            end
          end
        | _ => do
            let all = (0..<count).map(|_| spawn Journal())
            for one in all do monitor(one, |_, _| ()) end
            for one in all do demonitor(one) end
          end
    end
end

func transfer(how: String, count: i64, word: String) -> !void do
    if how == "file" do
        using file = open("lines", "w")? do
            for _ in 0..<count do file.write($"{word}\n")? end
        end
        let file = open("lines")?
        while let Some(_) = file.read_line()? do () end
        return
    end
    let server = http.listen(0, "127.0.0.1")?
    nursery do
        spawn server.serve(|request| http.stream(|body| do
            for _ in 0..<request.body.len / word.len do body.write(word)? end
        end, "text/plain"))
        let url = $"http://127.0.0.1:{server.port}/"
        assert(http.post(url, word.repeat(count), timeout: 900000)?.body.len == count * word.len)
        server.stop()
    end
end

func main() -> !void do
    let (kind, how, count) = (args()[0], args()[1], args()[2].to_int()?)
    let word = "w".repeat(200)
    match kind do
        | "append" => println(append(how, count, word)?)
        | "fold" => println((0..<count).fold("", |text, _| $"{text}{word},").len)
        | "take_apart" => println(take_apart(how, count, word))
        | "tasks" => tasks(how, count)?
        | _ => transfer(how, count, word)?
    end
end
TEXT
limit=300
run build -o loops loops.jan
expect_code 0
# Valgrind 3.19 cannot read the debug information of recent versions of clang.
strip loops

instructions() {
    valgrind --tool=cachegrind --cache-sim=no --cachegrind-out-file=counts -q \
        ./loops --workers 1 "$@" >/dev/null 2>error && sed -n 's/^summary: //p' counts
}

# check KIND LOOP...
check() {
    local kind=$1 loop none small large
    shift
    for loop; do
        if ! { none=$(instructions "$kind" "$loop" 1) &&
            small=$(instructions "$kind" "$loop" 501) &&
            large=$(instructions "$kind" "$loop" 5001); }; then
            fail "$kind $loop: $(cat error)"
            continue
        fi
        small=$(((small - none) / 500)) large=$(((large - none) / 5000))
        echo "$kind $loop: $small instructions for a round among 500, and $large among 5,000"
        # The constant allows for the timers, whose work depends on the time that a run takes.
        ((large <= 2 * small + 1000)) || fail "the cost of a round grows with their number"
    done
}

check append variable reading_it field element entry function state
check fold list
check take_apart remove_first rest_of_list substring strip_prefix split_once
check tasks limit senders monitors
check transfer file http

finish
