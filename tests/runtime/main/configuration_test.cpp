// Tests janus.toml and --print-config, and checks that no password is ever printed.

#include <catch2.hpp>

#include <filesystem>
#include <fstream>

#include "../grains/sample_grains.hpp"
#include "../stores/temporary_folder.hpp"
#include "forked_program.hpp"

namespace configuration_test {

using Catch::Matchers::ContainsSubstring;
using forked_program::Finished;
using Words = std::vector<std::string>;

void do_nothing() {}

// A program opens its store only if it has a type of grain, which this function registers.
auto sample_account()
{
    return janus::grain<sample::Account>(janus::String("ann"));
}

// A working folder with a janus.toml.
class Project {
public:
    explicit Project(std::string const& config) { std::ofstream(file("janus.toml")) << config; }

    std::string file(std::string const& name) const { return folder_.file(name); }

    Finished run(Words arguments = {}, char const* log_level_variable = "") const
    {
        return forked_program::run(std::move(arguments), &do_nothing, [&] {
            std::filesystem::current_path(file(""));
            ::unsetenv("JANUS_STORE");
            ::setenv("JANUS_DEFAULT_STORE", "memory", 1);
            ::setenv("JANUS_LOG_LEVEL", log_level_variable, 1);
        });
    }

    // Returns the message of a run that must be refused.
    std::string refusal(Words arguments = {}) const
    {
        Finished const finished = run(std::move(arguments));
        CHECK(finished.code == 2);
        return finished.out + finished.err;
    }

private:
    TemporaryFolder folder_;
};

// Removes the comments that name the sources from the output of --print-config.
std::string settings(Finished const& printed)
{
    REQUIRE(printed.code == 0);
    std::string text;
    for (std::string_view const line : janus::String(printed.out).split("\n")) {
        std::string_view const setting = line.substr(0, line.rfind(" # "));
        text.append(setting.substr(0, setting.find_last_not_of(' ') + 1)).append("\n");
    }
    return text;
}

TEST_CASE("a # in a string of janus.toml is part of the store's name", "[options]")
{
    Project const project("store = \"shop#1.db\" # a comment\n");
    CHECK(project.run().code == 0);
    CHECK(std::filesystem::exists(project.file("shop#1.db")));
}

TEST_CASE("janus.toml is TOML, and --print-config reads back to the same values", "[options]")
{
    Project const project(R"(
        "cluster" = 'C:\a # "b"'
        node = """
one\ttwo \
            \u00e9\U0001F600\u007f\u0000
"""
        zone = "[a, b]"
        tls = ""
        workers = 0x1_0
        observe = true
        shutdown = "1500ms"
        offers = [
            "a", # the first
            'b c',
        ]
    )");
    Finished const printed = project.run({"--print-config"});
    for (char const* const line :
         {R"(cluster = "C:\\a # \"b\"")", R"(node = "one\ttwo é😀\u007f\u0000\n")",
          R"(zone = "[a, b]")", R"(tls = "")", "workers = 16", "observe = true", "serve = false",
          R"(shutdown = "1500ms")", R"(offers = ["a", "b c"])", R"(log_level = "info")"}) {
        CHECK_THAT(settings(printed), ContainsSubstring(std::string(line) + '\n'));
    }
    CHECK(settings(Project(printed.out).run({"--print-config"})) == settings(printed));
}

TEST_CASE("a program starts with the defaults that --print-config wrote", "[options]")
{
    CHECK(Project(Project("").run({"--print-config"}).out).run().code == 0);
}

TEST_CASE("the command line outranks the environment, which outranks the file", "[options]")
{
    Project const project("log_level = 'warn'\noffers = 'a,b'");
    CHECK_THAT(settings(project.run({"--print-config"})),
               ContainsSubstring("\"warn\"") && ContainsSubstring(R"(["a", "b"])"));
    CHECK_THAT(settings(project.run({"--print-config"}, "off")), ContainsSubstring("\"off\""));
    CHECK_THAT(
        settings(project.run({"--offers", "c", "--log-level=error", "--print-config"}, "off")),
        ContainsSubstring("\"error\"") && ContainsSubstring(R"(["c"])"));
}

TEST_CASE("a mistake in janus.toml is reported with its file and line", "[options]")
{
    for (auto const& [line, message] : std::initializer_list<std::pair<std::string, std::string>>{
             {"store = shop.db", "not valid TOML"},
             {"observe = false", "not valid TOML"},
             {"stor = 'a'", "'stor' is not an option"},
             {"canonical = true", "'canonical' is not an option; remove it"},
             {"clients = []", "'clients' is not an option; move it under [project]"},
             {"[server]\nstore = 'a'", "'server' is not an option; remove this table"},
             {"[projet]", "did you mean 'project'?"},
             {"store = 5", "'store' must be a string"},
             {"store = ['a', 'b']", "'store' must be a string"},
             {"store.path = 'a'", "'store' must be a string"},
             {"workers = 2.5", "'workers' must be an integer"},
             {"serve = 'yes'", "'serve' must be true or false"},
             {"offers = ['a', 1]", "'offers' must be an array of strings"},
             {"workers = -1", "from 1 to 1024"},
             {"log_level = 'loud'", "'loud'"}}) {
        CHECK_THAT(Project("observe = true\n" + line).refusal(),
                   ContainsSubstring("janus.toml:2:") && ContainsSubstring(message));
    }
}

TEST_CASE("a program skips [project], unless an option has slipped into it", "[options]")
{
    CHECK(Project("[project]\nentry = 'a.jan'").run().code == 0);
    CHECK_THAT(
        Project("[project]\nstore = 'a.db'").refusal(),
        ContainsSubstring("janus.toml:2: 'store' is an option; move it above the first table"));
}

TEST_CASE("a program does not fall back to another store than the one named", "[options]")
{
    CHECK_THAT(Project("store = ''").refusal(),
               ContainsSubstring("janus.toml:1: --store: is empty"));
    CHECK_THAT(Project(R"(store = "a\u0000b")").refusal(), ContainsSubstring("NUL"));
    Project const project("");
    CHECK_THAT(project.refusal({"--store=", "--observe"}), ContainsSubstring("--store: is empty"));
    CHECK_THAT(project.refusal({"--config", "absent.toml"}),
               ContainsSubstring("cannot read 'absent.toml'"));
    CHECK_THAT(project.refusal({"--config", "."}), ContainsSubstring("cannot read '.'"));
    std::filesystem::remove(project.file("janus.toml"));
    std::filesystem::create_symlink("nowhere", project.file("janus.toml"));
    CHECK_THAT(project.refusal(), ContainsSubstring("cannot read 'janus.toml'"));
}

TEST_CASE("the value of a flag is not read as a number", "[options]")
{
    Project project("");
    CHECK_THAT(project.refusal({"--observe=1,0"}), ContainsSubstring("write true or false"));
    CHECK_THAT(settings(project.run({"--observe=On", "--print-config"})),
               ContainsSubstring("observe = true"));
}

// The passwords consist of Q and Z, because no message contains these letters otherwise.
TEST_CASE("mistakes in the configuration do not show a password", "[options]")
{
    auto const shows_no_password = Catch::Matchers::Predicate<std::string>(
        [](std::string const& text) { return text.find_first_of("QZ") == text.npos; });
    for (char const* const config :
         {R"(store = "postgresql://ann:Q\Z@db")", R"(store = "postgresql://ann:Q"Z@db")",
          R"(store = "postgresql://ann:Q\uZ@db")", R"("postgresql://ann:QZ@db" = 1)",
          "store = 'postgresql://ann:Q'Z@db'", "log_level = 'postgresql://ann:QZ@db'"}) {
        CHECK_THAT(Project(config).refusal(),
                   ContainsSubstring("janus.toml:1:") && shows_no_password);
    }
    for (std::string const option : {"--stor=", "--workers=", "--observe=", "--config=", "-s"}) {
        CHECK_THAT(Project("").refusal({option + "postgresql://ann:QZ@db"}), shows_no_password);
    }
}

TEST_CASE("the printed configuration names the same database, without its passwords", "[options]")
{
    auto const printed = [](std::string const& store) {
        return settings(Project("").run({"--store", store, "--print-config"}));
    };
    CHECK_THAT(printed("postgresql://ann:a#b@/shop?password=c&host=/run"),
               ContainsSubstring("store = \"postgresql://ann@/shop?host=/run\"\n"));
    CHECK_THAT(printed("host=db password=a"), ContainsSubstring("store = \"invalid://\"\n"));
}

} // namespace configuration_test
