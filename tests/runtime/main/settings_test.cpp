// Tests settings and secret fields in hand-written C++. tests/tools/driver/settings.sh covers the
// types, the sources and the error messages.

#include <catch2.hpp>

#include <janus/codec.hpp>
#include <janus/detail/codec/stored_field.hpp>
#include <janus/settings.hpp>
#include <janus/system.hpp>
#include <janus/values/text/print.hpp>

#include "../wire/wire/two_nodes.hpp"
#include "forked_program.hpp"
#include "wire/value_codec.hpp"

namespace settings_test {

using Catch::Matchers::ContainsSubstring;

struct Limits {
    std::uint16_t max_users = 10;
    std::string greeting = "hello";
};

std::uint16_t read_max_users()
{
    return janus::settings<Limits>().max_users;
}

void print_limits()
{
    janus::println(read_max_users(), " ", janus::settings<Limits>().greeting);
}

// The declaration is made in the child process, because it would add options to all other tests.
forked_program::Finished run_with(char const* first_name, std::vector<std::string> arguments)
{
    return forked_program::run(std::move(arguments), &print_limits, [first_name] {
        janus::DeclaredSettings<Limits> const declared{
            {first_name, &Limits::max_users, "the number of users"},
            {"greeting", &Limits::greeting, "", {.is_required = true}}};
    });
}

TEST_CASE("a C++ program reads its own settings from the command line", "[options]")
{
    CHECK(run_with("max_users", {"--greeting", "hi"}).out == "10 hi\n");
    CHECK(run_with("max_users", {"--greeting=", "--max-users=3"}).out == "3 \n");
    CHECK_THAT(run_with("max_users", {}).err, ContainsSubstring("'greeting' is required"));
}

TEST_CASE("a setting with the name of an option is refused at the start", "[options]")
{
    for (char const* const name : {"workers", "seed", "help", "project", "greeting"}) {
        forked_program::Finished const finished = run_with(name, {});
        CHECK(finished.code == 2);
        CHECK_THAT(finished.err, ContainsSubstring("has the name of another option"));
    }
}

TEST_CASE("each node of a process has its own settings", "[options]")
{
    janus::Options options;
    options.workers = 1;
    janus::ActorSystem with_defaults(options);
    options.settings.set(Limits{.max_users = 3});
    janus::ActorSystem with_three(options);
    CHECK(with_defaults.run(&read_max_users) == 10);
    CHECK(with_three.run(&read_max_users) == 3);
    CHECK_THROWS_AS(read_max_users(), janus::Panic);
}

template <bool is_marked> struct Login {
    janus::String password = "hunter2";
    std::int64_t pin = 1234;

    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        if constexpr (is_marked) {
            archive& janus::secret_field("password", password);
            archive& janus::secret_field("pin", pin, "#7");
        } else {
            archive& boost::serialization::make_nvp("password", password);
            archive& janus::stored_field("pin", pin, "#7");
        }
    }
};

template <class T> std::string bytes_on_the_wire(T const& value)
{
    two_nodes::Pair nodes;
    janus::detail::ValueWriter writer(nodes.a);
    writer.write("#1", value);
    return writer.take_bytes();
}

TEST_CASE("a secret field changes the text of a value, but none of its encodings")
{
    CHECK(janus::to_text(Login<true>()) == " { password: <secret>, pin: <secret> }");
    CHECK(*janus::encode(Login<true>()) == *janus::encode(Login<false>()));
    CHECK(bytes_on_the_wire(Login<true>()) == bytes_on_the_wire(Login<false>()));
}

} // namespace settings_test
