#!/usr/bin/env bash
# Checks reminders with `at` and `cron`: when they fire, how invalid schedules are reported, and
# what happens to a stored one when its time zone changes or disappears.
set -uo pipefail
# shellcheck source=expect.sh
. "$(dirname "$0")/expect.sh"
PATH=$PATH:/usr/sbin

run test --sim --seeds 3 --nodes 2 --time 9600h "$here/schedules.jan"
expect_code 0

cat >job.jan <<'TEXT'
message JobMsg { Arm { cron: String, zone: String }, Touch }

let events = Channel[String].new(8)

grain Job implements JobMsg do
    on_reminder(name, scheduled_at) do
        exit(3) when args() == ["interrupt"]
        events.send($"{scheduled_at.millis}").unwrap()
    end
    on_crash(error) do assert(events.try_send($"{error}")) end
    receive do
        | Arm { cron, zone } => self.remind("job", cron: cron, zone: zone)
        | Touch => do end
    end
end

func main() -> !void do
    cluster.ready()  // Most modes never reach `cluster.run()`.
    match args()[0] do
        | "check" => do
            for cron in fs.read("expressions")?.lines() do
                if let Err(e) = time.next_cron(now(), cron) do println(e.message()) end
            end
        end
        | "arm" => Job().ask(.Arm { cron: args()[1], zone: args()[2] })?
        | "touch" => Job().ask(.Touch)?
        | "interrupt" => do
            Job().send(.Touch)
            cluster.run()
        end
        | _ => println(events.recv()?)
    end
end
TEXT

# The transpiler and the runtime refuse the same expressions, in the same words.
printf '%s\n' '* * * * *' '@DAILY' '0-59/59 0,23 1-31 JAN-dec 0-7' '0 0 29 2 *' '0 0 30 2 mon' \
    '0 0 * * fri-sun' ' 0  0 * * */7 ' '5/15 * * * mon/2' >expressions
printf '%s\n' '' '* * * *' '0 0 0 * * *' '@reboot' '60 * * * *' '* 24 * * *' '* * 0 * *' \
    '* * 32 * *' '* * * 13 *' '* * * * 8' '*/0 * * * *' '*/61 * * * *' '50/15 * * * *' \
    '5-1 * * * *' '1, * * * *' '-1 * * * *' '0--0 * * * *' '1-2-3 * * * *' '* * L * *' \
    '* * ? * *' '* * * mon *' '* * * * monday' '99999999999 * * * *' '0 0 30 2 *' \
    '0 0 31 4,6 */2' | tee -a expressions >invalid
while IFS= read -r cron; do
    echo "grain Job do on_reminder(name) do self.remind(name, cron: \"$cron\") end end" >literal.jan
    run check literal.jan
    sed -n 's/.*error\[S2001\]: //p' error
done <expressions >transpiler_errors
run run job.jan -- check
sed 's/; .*//' output | diff - transpiler_errors || fail "the two parsers disagree"
cut -d "'" -f 2 output | diff - invalid || fail "other expressions are refused"

run run job.jan -- arm '0 25 * * *' UTC
expect_code 1 "reminder 'job' cannot be set" "the hour cannot be '25'" job.jan:12
run run job.jan -- arm @daily Europe/Munich
expect_code 1 "there is no time zone 'Europe/Munich'" tzdata

# with_offset OFFSET COMMAND: runs the job while the zone Test/Zone has this offset.
with_offset() {
    echo "Zone Test/Zone $1 - ZZZ" | zic -d zones -
    shift
    TZDIR=$work/zones run run --store jobs.db job.jan -- "$@"
}
expect_due() {
    run state dump --store jobs.db
    grep -q "\"next_reminder\": *${1}000" output || fail "the reminder is not due at $1"
}

# A stored reminder keeps its local time when the rules of its zone change.
due=$((($(date +%s) / 60 + 120) * 60))
with_offset 0 arm "$(date -u -d @$due '+%M %H * * *')" Test/Zone
expect_due $due
with_offset -1 touch
expect_due $((due + 3600))
with_offset 3 interrupt
expect_code 3
expect_due $((due - 3 * 3600))
run state get --store jobs.db job.Job
grep -q '^@schedules: .*Test/Zone' output || fail "janusc state does not show the schedule"

# Without its zone, the reminder does not fire and stays stored.
run run --store jobs.db job.jan -- wait
expect_code 0 "reminder 'job' cannot fire: there is no time zone 'Test/Zone'"
with_offset 3 wait
expect_output $((due - 3 * 3600))000
expect_due $((due + 21 * 3600))

finish
