#!/usr/bin/env bash
# Checks that stored reminders fire after a restart, even if their grain receives no message.
set -uo pipefail
# shellcheck source=expect.sh
. "$(dirname "$0")/expect.sh"

cat >job.jan <<'TEXT'
message JobMsg { Arm, Done(Reply[i64]) }

let fired = Channel[String].new(8)

grain Job implements JobMsg do
    var done: i64 := 0
    on_reminder(name) do
        if args() == ["interrupt"] do
            Stateless().ask(.Done)? // This commits the state in the middle of the hook.
            exit(3)
        end
        done += 1
        fired.send(name).unwrap()
    end
    receive do
        | Arm => self.remind("job", after: 1000)
        | Done(reply) => reply.send(done)
    end
end

// This grain stores nothing except its reminder.
grain Stateless implements JobMsg do
    on_reminder(name) do
        fail Error.not_now() when args() == ["interrupt"]
        fired.send(name).unwrap()
    end
    receive do
        | Arm => self.remind("stateless", after: 1000)
        | Done(reply) => reply.send(0)
    end
end

func main() -> !void do
    cluster.ready()  // Most modes never reach `cluster.run()`.
    match args()[0] do
        | "arm" => do
            Job().ask(.Arm)?
            Stateless().ask(.Arm)?
            exit(0)
        end
        | "interrupt" => cluster.run()
        | _ => do
            println([fired.recv()?, fired.recv()?].sorted(), " ", Job().ask(.Done)?)
        end
    end
end
TEXT

for cluster in "" "--cluster jobs"; do
    rm -f jobs.db*
    run run --store jobs.db job.jan -- arm
    expect_code 0
    run run --store jobs.db job.jan -- interrupt
    expect_code 3
    # shellcheck disable=SC2086
    run run --store jobs.db job.jan -- $cluster wait
    expect_output '["job", "stateless"] 1'
    run state dump --store jobs.db
    expect_code 0
    grep -q '"next_reminder": *[1-9]' output && fail "a completed reminder is still stored"
done

finish
