"""`janusc test --upgrade-from` reads a store that is in use, and causes no outside effect."""

from pathlib import Path

from postgresql import Server
from processes import Process, expect, expect_equal, expect_output, expect_refusal

# The diaries are large enough to be stored as changes, and one has a key that is too long for
# PostgreSQL's index. No test reaches the day 300, so only the real store shows the defect.
PROGRAM = """
message DiaryMsg { Write }
grain Diary(owner: String) implements DiaryMsg do
    var days: [String]
    on_reminder do
        fs.write("effect.txt", "fired")?
        assert(sql.database("effect.txt").execute("CREATE TABLE fired (id)").is_err)
    end
    receive do
        | Write => do
            days.push($"day {days.len}")
            self.remind("print", after: 24.hours)
        end
    end
end
func main() -> !void do
    for _ in 0..<300 do Diary("x".repeat(3000)).ask(.Write)? end
    for number in 0..<600 do Diary($"{number}").ask(.Write)? end
    eprintln("written")
    cluster.run()
end
test "one day" do Diary("ann").ask(.Write)? end
"""
Path("old").mkdir()
Path("old/diary.jan").write_text(PROGRAM)
check = 'on_activate do assert(days.len < 300, "too many days") end\n    on_reminder'
Path("diary.jan").write_text(PROGRAM.replace("on_reminder", check))
rehearse = ["janusc", "test", "--upgrade-from", "old", "--seeds", 1, "diary.jan"]
expect_output("the upgrade and the rollback passed", *rehearse)

server = Server().create().start()
expect_refusal("is not a Janus store", *rehearse, "--store", server.url())
expect_equal(server.sql("SELECT to_regclass('janus_grains')"), "")
server.sql("CREATE ROLE reader LOGIN IN ROLE pg_read_all_data")

for store, for_reading in [("diary.db", "diary.db"), (server.url(), server.url(user="reader"))]:
    program = Process(["janusc", "run", "--store", store, "old/diary.jan"], "program.log")
    program.await_log("written")
    report = expect_output("too many days", *rehearse, "--store", for_reading, code=1)
    expect("grains: 601, pending posts: 0, reminders: 601" in report, report)
    program.kill()
expect(not list(Path().glob("**/effect.txt")), "a reminder has written a real file")
