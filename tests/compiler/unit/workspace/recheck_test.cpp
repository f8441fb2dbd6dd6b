// Counts the work that an edit causes.

#include "edited_project.hpp"

using janus::driver::UpdateCounts;
using janus::test::EditedProject;

TEST_CASE("workspace: editing a body parses one file and checks only that body")
{
    struct BodyEdit {
        char const* file;
        char const* before;
        char const* after;
    };
    EditedProject project;
    for (auto const& [file, before, after] : {
             BodyEdit{"main.jan", "n * n", "n * n + 1"},                        // a function
             BodyEdit{"main.jan", "n * n + 1", "n * (n + "},                    // with an error
             BodyEdit{"main.jan", "square(3) == 9", "square(4) == 16"},         // a test
             BodyEdit{"shapes.jan", "self.x + self.y", "self.y + self.x + 10"}, // a method
             BodyEdit{"shapes.jan", "self.x * self.y", "self.y * self.x"},      // in an impl
             BodyEdit{"tools.jan", "$\"{value}\"", "$\"[{value}]\""},           // generic
             BodyEdit{"bank.jan", "record(amount)\n", "record(amount + 1)\n"},  // an arm
             BodyEdit{"bank.jan", "println(shown(", "if count >\n            println(shown("},
             BodyEdit{"bank.jan", "if count >\n            println(", "println("},
             BodyEdit{"bank.jan", "reply.send(count)", "reply.send(count."},
             BodyEdit{"bank.jan", "record(rate())", "record(rate() - 1)"}, // a hook
             BodyEdit{"bank.jan", "count > 100", "count > 1000"},          // of an actor
         }) {
        INFO(after);
        UpdateCounts const counts = project.replace(file, before, after);
        CHECK_FALSE(counts.is_full_check);
        CHECK(counts.parsed_files == 1);
        CHECK(counts.checked_bodies == 1);
    }
    CHECK(project.report() == project.fresh_report());
}

TEST_CASE("workspace: a comment moves the diagnostics, and no body is checked")
{
    EditedProject project;
    project.replace("main.jan", "total + inferred(limit)", "total + inferred(limt)");
    std::string const before = project.report();
    UpdateCounts const counts =
        project.replace("main.jan", "func square", "/// Squares.\nfunc square");
    CHECK(counts.checked_bodies == 0);
    CHECK(project.report() != before);
    CHECK(project.report() == project.fresh_report());
    project.workspace.reload("elsewhere.jan");
    CHECK(project.workspace.update().parsed_files == 0);
}

TEST_CASE("workspace: a function that begins to wait has only its users checked again")
{
    EditedProject project;
    UpdateCounts const counts =
        project.replace("bank.jan", "return count > 100", "slow_rate()\nreturn true");
    CHECK_FALSE(counts.is_full_check);
    CHECK(counts.checked_bodies <= 3);
    CHECK(project.codes() == "S0012"); // The guard that calls the function cannot wait.
    CHECK(project.report() == project.fresh_report());
    project.replace("bank.jan", "slow_rate()\nreturn true", "return true");
    CHECK(project.codes().empty());
}

TEST_CASE("workspace: a new signature has everything checked, but only its file parsed")
{
    EditedProject project;
    UpdateCounts const counts = project.replace("bank.jan", "func rate()", "func rate(day: i64)");
    CHECK(counts.is_full_check);
    CHECK(counts.parsed_files == 1);
    CHECK(project.report() == project.fresh_report());
}

TEST_CASE("workspace: the first literal of an undeclared struct gets the warning")
{
    EditedProject project;
    project.replace("main.jan", "    visit()\n", "    println(Extra { n: 1 }.n)\n");
    project.replace("main.jan", "return n * n", "return Extra { n: n }.n");
    CHECK(project.codes() == "W0004");
    CHECK(project.report() == project.fresh_report());
}

TEST_CASE("workspace: only the first undefined names are searched for, and all shown ones are")
{
    std::string misspelt;
    for (int count = 0; count < 150; ++count) {
        misspelt += "    println(totl)\n";
    }
    EditedProject project;
    // The type is checked before the bodies, and is reported after them.
    project.set("main.jan", "func first(total: i64) do\n" + misspelt +
                                "end\nfunc second(count: i64) do println(cont) end\n"
                                "func third(text: Strng) do end\n");
    CHECK(project.report().find("did you mean `total`?") != std::string::npos);
    CHECK_FALSE(project.replace("main.jan", "totl", "tutal").is_full_check);
    CHECK(project.report() == project.fresh_report());

    project.replace("main.jan", "tutal", "totl");
    CHECK(project.replace("main.jan", misspelt, "").is_full_check);
    CHECK(project.report().find("did you mean `count`?") != std::string::npos);
    CHECK(project.report() == project.fresh_report());
}

TEST_CASE("workspace: an import is found once its file exists")
{
    EditedProject project;
    project.replace("tools.jan", "error ParseError", "import extra\nerror ParseError");
    CHECK(project.codes() == "S4001");
    project.disk.add("extra.jan", "func extra_one() -> i64 do return 1 end\n");
    project.workspace.reload("extra.jan");
    project.workspace.update();
    CHECK(project.codes() == "W0002");
}
