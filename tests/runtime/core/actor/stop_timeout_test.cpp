// Tests, in virtual time, how long an actor may keep waiting after it is asked to stop.

#include <catch2.hpp>

#include <algorithm>

#include "virtual_world.hpp"

using virtual_world::World;

namespace stop_timeout_test {

struct PullMsg {
    struct Pull { // asks for a reply that never comes
        template <class Archive> void serialize(Archive&, unsigned) {}
    };
    struct Rest { // sleeps for a day
        template <class Archive> void serialize(Archive&, unsigned) {}
    };
    struct Take { // the actor keeps the `Reply` but never uses it
        janus::Reply<std::int64_t> reply;
        template <class Archive> void serialize(Archive& archive, unsigned)
        {
            archive& boost::serialization::make_nvp("reply", reply);
        }
    };
    enum class Case : std::uint8_t { Pull, Rest, Take };
    janus::Variant<Pull, Rest, Take> value;
};

constexpr std::int64_t day = 86'400; // seconds

class Puller {
public:
    explicit Puller(std::vector<std::string>* notes_, janus::ActorRef<PullMsg> queue_ = {})
        : notes(notes_), queue(std::move(queue_))
    {}

    void on_stop(janus::ExitReason const&) { notes->push_back("stopped"); }
    janus::Behaviour run(janus::Mailbox<PullMsg>& inbox);

private:
    std::vector<std::string>* const notes;
    janus::ActorRef<PullMsg> const queue;
    std::vector<janus::Reply<std::int64_t>> waiting;
};

} // namespace stop_timeout_test

template <> struct janus::type_info<stop_timeout_test::PullMsg> {
    static constexpr std::string_view name = "PullMsg";
    static constexpr std::array<std::string_view, 3> cases{"Pull", "Rest", "Take"};
};
template <> struct janus::reply_field<stop_timeout_test::PullMsg::Take> {
    static constexpr auto pointer = &stop_timeout_test::PullMsg::Take::reply;
};
template <> struct janus::actor_traits<stop_timeout_test::Puller> {
    using message = stop_timeout_test::PullMsg;
    static constexpr std::string_view name = "stop_timeout_test.Puller";
};

janus::Behaviour stop_timeout_test::Puller::run(janus::Mailbox<PullMsg>& inbox)
{
    for (;;) {
        PullMsg& message = co_await inbox.next();
        switch (janus::which(message)) {
        case PullMsg::Case::Pull: {
            auto asking = queue.ask(PullMsg::Take{}, janus::seconds(day));
            janus::Result<std::int64_t> answer = co_await asking;
            notes->push_back(answer.is_ok() ? "answered" : answer.error().name().to_std());
            break;
        }
        case PullMsg::Case::Rest: {
            auto sleeping = janus::sleep(janus::seconds(day));
            co_await sleeping;
            break;
        }
        case PullMsg::Case::Take:
            waiting.push_back(janus::as<PullMsg::Take>(message).reply);
            break;
        }
    }
}

namespace {

using stop_timeout_test::Puller;
using stop_timeout_test::PullMsg;
using StopTimeoutNotes = std::vector<std::string>;

template <class What> janus::Task<> keep_waiting(int actors, StopTimeoutNotes* notes)
{
    janus::ActorRef<PullMsg> queue = janus::spawn<Puller>(notes);
    for (int i = 0; i < actors; ++i) {
        janus::spawn<Puller>(notes, queue).send(What{});
    }
    auto moment = janus::sleep(janus::milliseconds(1));
    co_await moment;
}

// Returns how many virtual milliseconds the system takes to stop.
template <class What> std::int64_t time_to_end(int actors, StopTimeoutNotes& notes)
{
    World world;
    world.run([&] { return keep_waiting<What>(actors, &notes); });
    std::int64_t const before = world.now();
    world.system.stop();
    return world.now() - before;
}

std::ptrdiff_t count_notes(StopTimeoutNotes const& notes, std::string_view note)
{
    return std::count(notes.begin(), notes.end(), note);
}

} // namespace

TEST_CASE("actors that are only waiting for replies do not delay shutdown", "[stopping]")
{
    StopTimeoutNotes notes;
    std::int64_t const took = time_to_end<PullMsg::Pull>(100, notes);
    CHECK(took <= 1'000);
    CHECK(count_notes(notes, "Cancelled") == 100);
    CHECK(count_notes(notes, "stopped") == 101);
}

TEST_CASE("many sleeping actors share one stop timeout", "[stopping]")
{
    StopTimeoutNotes notes;
    std::int64_t const took = time_to_end<PullMsg::Rest>(100, notes);
    CHECK(took >= 5'000);
    CHECK(took <= 6'000);
}
