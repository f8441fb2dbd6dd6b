// Tests, in virtual time, which waiting handlers are reported.

#include <catch2.hpp>

#include "actor/stuck_handlers.hpp"
#include "message/runtime.hpp"
#include "probe.hpp"
#include "virtual_world.hpp"

namespace blocked_handlers_test {

using probe::ProbeMsg;

struct Fixture {
    virtual_world::World world;
    janus::ActorRef<ProbeMsg> const actor = world.system.spawn<probe::Probe>();

    void send_waits(int count, janus::Duration time)
    {
        for (int i = 0; i < count; ++i) {
            actor.send(ProbeMsg::Wait{time.millis(), {}});
        }
    }
    // Does what the thread of a real node does, and sends `each` messages before each scan.
    void pass(janus::Duration time, int each)
    {
        for (std::int64_t const end = world.now() + time.millis(); world.now() < end;) {
            send_waits(each, janus::Duration());
            janus::detail::scan_for_blocked_handlers(world.system.runtime());
            world.run([]() -> janus::Task<> {
                auto sleeping = janus::sleep(janus::detail::HandlerAges::scan_interval);
                co_await sleeping;
            });
        }
    }
    std::string warning()
    {
        return world.system.runtime().handler_ages.blocked_warning(
            janus::milliseconds(world.now()));
    }
    std::ptrdiff_t reports() const
    {
        return std::ranges::count_if(world.log.lines(), [](std::string const& line) {
            return line.starts_with("blocked: Probe <");
        });
    }
};

TEST_CASE_METHOD(Fixture, "a handler that waits while its mailbox grows is reported once",
                 "[actor]")
{
    send_waits(1, janus::seconds(100));
    pass(janus::seconds(60), 1);
    CHECK(warning() == "");
    pass(janus::seconds(30), 1);
    CHECK(warning().find("handling ProbeMsg.Wait") != std::string::npos);
    pass(janus::seconds(30), 1);
    CHECK(warning() == "");
    CHECK(reports() == 1);
}

TEST_CASE_METHOD(Fixture, "a mailbox that does not grow is reported only if it is full", "[actor]")
{
    bool const is_full = GENERATE(false, true);
    send_waits(1, janus::seconds(100));
    pass(janus::seconds(5), 0);
    send_waits(is_full ? 10'100 : 10, janus::Duration());
    pass(janus::seconds(90), 0);
    CHECK(reports() == (is_full ? 1 : 0));
}

TEST_CASE_METHOD(Fixture, "a slow actor that takes further messages is not reported", "[actor]")
{
    send_waits(10, janus::seconds(32));
    pass(janus::seconds(200), 1);
    CHECK(reports() == 0);
}

} // namespace blocked_handlers_test
