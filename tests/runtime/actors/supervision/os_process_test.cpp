// Tests operating system processes as supervised children. The tests use real threads, because
// processes cannot run in virtual time. Each test waits for the process's output or exit.

#include <catch2.hpp>

#include <csignal>
#include <filesystem>

#include <janus/actor.hpp>
#include <janus/os_process.hpp>
#include <unistd.h>

#include "../actor/two_workers.hpp"
#include "../actor/virtual_world.hpp"
#include "platform/platform.hpp"

namespace {

using janus::OsOutput;
using janus::OsProcess;

class Shells final : public janus::Supervisor {
public:
    Shells(std::string script_, janus::Restart policy_, janus::Duration shutdown_)
        : script(std::move(script_)), policy(policy_), shutdown(shutdown_)
    {}
    janus::List<janus::ChildSpec> children() const override
    {
        return {janus::os_process("shell", "/bin/sh", {"-c", janus::String(script)})
                    .restart(policy)
                    .shutdown(shutdown)};
    }

private:
    std::string const script;
    janus::Restart const policy;
    janus::Duration const shutdown;
};

// The protocol of `Listener`, which collects the output of a process. It replies to `Text` when the
// process has ended or has written a whole line.
struct ListenMsg {
    struct Text {
        janus::Reply<janus::String> reply;
        template <class Archive> void serialize(Archive& archive, unsigned)
        {
            archive& boost::serialization::make_nvp("reply", reply);
        }
    };
    enum class Case : std::uint8_t { Text };
    janus::Variant<Text> value;
};

class Listener {
public:
    janus::Behaviour run(janus::Mailbox<janus::OneOf<OsOutput, ListenMsg>>& inbox);

private:
    void answer()
    {
        if (complete && reply) {
            reply.send(janus::String(text));
        }
    }

    std::string text;
    bool complete = false;
    janus::Reply<janus::String> reply;
};

} // namespace

template <> struct janus::type_info<ListenMsg> {
    static constexpr std::string_view name = "ListenMsg";
    static constexpr std::array<std::string_view, 1> cases{"Text"};
};
template <> struct janus::reply_field<ListenMsg::Text> {
    static constexpr auto pointer = &ListenMsg::Text::reply;
};
template <> struct janus::actor_traits<Shells> {
    static constexpr std::string_view name = "test.Shells";
};
template <> struct janus::actor_traits<Listener> {
    using message = janus::OneOf<OsOutput, ListenMsg>;
    static constexpr std::string_view name = "test.Listener";
};

namespace {

janus::Behaviour Listener::run(janus::Mailbox<janus::OneOf<OsOutput, ListenMsg>>& inbox)
{
    for (;;) {
        janus::OneOf<OsOutput, ListenMsg> message = co_await inbox.receive();
        if (auto* const wanted = janus::get_if<ListenMsg>(&message.value)) {
            reply = std::move(janus::as<ListenMsg::Text>(*wanted).reply);
        } else {
            auto const& output = janus::as<OsOutput>(message);
            if (auto const* const written = janus::get_if<OsOutput::Output>(&output.value)) {
                text += written->data.view();
                complete = complete || text.ends_with('\n');
            } else if (auto const* const said = janus::get_if<OsOutput::Errors>(&output.value)) {
                text += "[" + std::string(said->data.view()) + "]";
            } else {
                text += "ended " + std::to_string(janus::as<OsOutput::Ended>(output).code);
                complete = true;
            }
        }
        answer();
    }
}

struct Host {
    virtual_world::KeptLog log;
    janus::ActorSystem system{two_workers(), janus::Seams{nullptr, nullptr, &log, nullptr}};

    janus::SupervisorRef start(std::string script, janus::Restart policy,
                               janus::Duration shutdown = janus::seconds(60))
    {
        return system.start<Shells>(std::move(script), policy, shutdown);
    }
    // Sends `input` to the process, and returns its output once it has ended or finished a line.
    std::string listen(janus::SupervisorRef const& shells, std::string_view input,
                       bool closes = false)
    {
        auto listener = system.spawn<Listener>();
        auto shell = shells.child<OsProcess>("shell");
        shell.send(OsProcess::Subscribe{listener});
        shell.send(OsProcess::Write{janus::Bytes(input)});
        if (closes) {
            shell.send(OsProcess::CloseInput{});
        }
        janus::Result<janus::String> text =
            listener.ask_blocking(ListenMsg::Text{}, janus::seconds(60));
        return text.is_ok() ? text->to_std() : text.error().name().to_std();
    }
};

} // namespace

TEST_CASE("a process gets its input and its output is published", "[os_process]")
{
    Host host;
    janus::SupervisorRef const shells = host.start("cat; exit 0", janus::Restart::temporary);
    // The process may end before the listener is asked.
    std::string const heard = host.listen(shells, "to and fro\n", true);
    REQUIRE((heard == "to and fro\n" || heard == "to and fro\nended 0"));
}

TEST_CASE("an exit status is the reason of the end", "[os_process]")
{
    Host host;
    janus::SupervisorRef const shells =
        host.start("read line; echo oops >&2; exit 3", janus::Restart::temporary);
    REQUIRE(host.listen(shells, "go\n") == "[oops\n]ended 3");
    janus::List<janus::ChildStatus> status = shells.status();
    while (status[0].last_exit.is_none()) {
        status = shells.status();
    }
    REQUIRE(status[0].last_exit->to_text() == "error(exit_status_3)");
    REQUIRE(status[0].lifecycle == "tombstone");
}

TEST_CASE("an exit status that is lost is a failure", "[os_process]")
{
    auto const previous = std::signal(SIGCHLD, SIG_IGN);
    Host host;
    janus::SupervisorRef const shells = host.start("read line; exit 3", janus::Restart::temporary);
    CHECK(host.listen(shells, "go\n") == "ended -1");
    std::signal(SIGCHLD, previous);
    while (shells.status()[0].last_exit.is_none()) {
    }
    CHECK(shells.status()[0].last_exit->to_text() == "error(exit_status_unknown)");
}

TEST_CASE("a process that ended is started again", "[os_process]")
{
    Host host;
    janus::SupervisorRef const shells =
        host.start("read line; test -n \"$line\" && exit 0; read more", janus::Restart::permanent);
    REQUIRE(host.listen(shells, "first\n") == "ended 0");
    while (shells.status()[0].restarts == 0) {
    }
    REQUIRE(host.listen(shells, "second\n") == "ended 0");
}

TEST_CASE("a process that ignores SIGTERM is killed when its time is over", "[os_process]")
{
    Host host;
    janus::SupervisorRef const shells =
        host.start("trap '' TERM; read line; echo ready; exec sleep 600", janus::Restart::permanent,
                   janus::milliseconds(50));
    REQUIRE(host.listen(shells, "go\n") == "ready\n");
    host.system.stop();
    REQUIRE_FALSE(shells.is_alive());
}

TEST_CASE("no descendant outlives a supervised process", "[os_process]")
{
    Host host;
    bool const ignores_signal = GENERATE(false, true);
    bool const ends_by_itself = GENERATE(false, true);
    CAPTURE(ignores_signal, ends_by_itself);
    // The descendant prints the number of the group when it has set its trap.
    janus::SupervisorRef const shells = host.start(
        std::string("read line; (") + (ignores_signal ? "trap '' TERM; " : "") +
            "echo $$; exec sleep 600) & read line",
        janus::Restart::temporary, ignores_signal ? janus::milliseconds(50) : janus::seconds(600));
    int const group = std::stoi(host.listen(shells, "go\n"));
    REQUIRE(janus::detail::platform::is_group_running(group));
    if (ends_by_itself) {
        REQUIRE(host.listen(shells, "end\n") == "ended 0");
    } else {
        host.system.stop();
    }
    CHECK_FALSE(janus::detail::platform::is_group_running(group));
}

TEST_CASE("a descendant gets its time to stop after its wrapper has ended", "[os_process]")
{
    Host host;
    std::string const file =
        std::filesystem::temp_directory_path() / ("janus_stopped_" + std::to_string(::getpid()));
    // The descendant's handler does some work, long after the wrapper's end.
    janus::SupervisorRef const shells =
        host.start("read line; (trap 'i=0; while [ $i -lt 20000 ]; do i=$((i+1)); done; : >" +
                       file + "; exit' TERM; echo ready; while :; do :; done) & wait",
                   janus::Restart::temporary);
    REQUIRE(host.listen(shells, "go\n") == "ready\n");
    host.system.stop();
    CHECK(std::filesystem::remove(file));
}

TEST_CASE("a program that does not exist has failed to start", "[os_process]")
{
    Host host;
    class Missing final : public janus::Supervisor {
        janus::List<janus::ChildSpec> children() const override
        {
            return {janus::os_process("x", "/nowhere/at/all")};
        }
    };
    auto const start = [] {
        return janus::detail::start_and_wait(std::make_unique<Missing>(), "test.Missing");
    };
    REQUIRE_THROWS_WITH(host.system.run(start), "SupervisorFailed");
    REQUIRE(host.log.has("cannot_start"));
    REQUIRE(host.system.exit_code() == 1);
}

TEST_CASE("a process does not run in the simulator", "[os_process]")
{
    virtual_world::World world;
    REQUIRE_THROWS_WITH(
        world.system.start<Shells>("exit 0", janus::Restart::permanent, janus::seconds(1)),
        "SupervisorFailed");
    REQUIRE(world.log.has("not_simulable"));
}
