// Tests what a workspace reuses after an edit, and what it reports.

#include "edited_project.hpp"

using janus::test::EditedProject;

TEST_CASE("workspace: an edit parses only its file, and affects the diagnostics of all files")
{
    EditedProject project;
    project.set("tools.jan", "func one() -> i64 do 1 end\n");
    project.set("main.jan", "import tools\nfunc main() do println(one()) end\n");
    CHECK(project.codes().empty());
    CHECK(project.replace("tools.jan", "one()", "one(n: i64)") == 1);
    CHECK(project.report().starts_with("main.jan:2:"));
    CHECK(project.report() == project.fresh_report());
    project.workspace.reload("elsewhere.jan");
    CHECK(project.workspace.update() == 0);
}

TEST_CASE("workspace: a syntax error stays in its file when the order of the imports changes")
{
    EditedProject project;
    project.set("tools.jan", "func one() -> i64 do (1 end\n");
    project.set("shapes.jan", "func two() -> i64 do 2 end\n");
    project.set("main.jan",
                "import tools\nimport shapes\nfunc main() do println(one(), two()) end\n");
    project.replace("main.jan", "import tools\nimport shapes", "import shapes\nimport tools");
    CHECK(project.report().starts_with("tools.jan:1:"));
    CHECK(project.report() == project.fresh_report());
}

TEST_CASE("workspace: a function that begins to wait breaks the guard that calls it")
{
    EditedProject project;
    project.replace("bank.jan", "return count > 100", "slow_rate()\nreturn true");
    CHECK(project.codes() == "S0012");
    project.replace("bank.jan", "slow_rate()\nreturn true", "return true");
    CHECK(project.codes().empty());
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
    project.replace("main.jan", misspelt, "");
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
