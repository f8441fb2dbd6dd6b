// Tests, in virtual time, how long an actor may keep waiting after it is asked to stop.

#include <catch2.hpp>

#include <algorithm>

#include "probe.hpp"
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

// Takes `time` to stop, and then asks `journal`. Each `variety` is another type.
template <int variety> class Saver {
public:
    Saver(std::vector<std::string>* notes_, janus::Duration time_,
          janus::ActorRef<probe::ProbeMsg> journal_ = {})
        : notes(notes_), time(time_), journal(std::move(journal_))
    {}

    janus::Task<> on_stop(janus::ExitReason)
    {
        auto sleeping = janus::sleep(time);
        co_await sleeping;
        auto asking = journal.ask(probe::ProbeMsg::Take{});
        janus::Result<std::int64_t> const reply = co_await asking;
        notes->push_back(reply.is_ok() ? "saved" : "finished");
    }
    janus::Behaviour run(janus::Mailbox<PullMsg>& inbox)
    {
        for (;;) {
            co_await inbox.next();
        }
    }

private:
    std::vector<std::string>* const notes;
    janus::Duration const time;
    janus::ActorRef<probe::ProbeMsg> const journal;
};

// A tree whose ten children take four seconds each to stop.
class Savers final : public janus::Supervisor {
public:
    explicit Savers(std::vector<std::string>* notes_) : notes(notes_) {}
    janus::List<janus::ChildSpec> children() const override;

private:
    std::vector<std::string>* const notes;
};

} // namespace stop_timeout_test

template <int variety> struct janus::actor_traits<stop_timeout_test::Saver<variety>> {
    using message = stop_timeout_test::PullMsg;
    static constexpr std::string_view name = std::string_view("ABCDEFGH").substr(variety, 1);
};
template <> struct janus::actor_traits<stop_timeout_test::Savers> {
    static constexpr std::string_view name = "stop_timeout_test.Savers";
};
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

janus::List<janus::ChildSpec> stop_timeout_test::Savers::children() const
{
    janus::List<janus::ChildSpec> all;
    for (int i = 0; i < 10; ++i) {
        all.push(
            janus::child<Saver<0>>(janus::String(std::to_string(i)), notes, janus::seconds(4)));
    }
    return all;
}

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
using stop_timeout_test::Saver;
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

TEST_CASE("actors of one type stop together, before the older type that they use", "[stopping]")
{
    StopTimeoutNotes notes;
    World world;
    for (int i = 0; i < 1'000; ++i) {
        auto const journal = world.system.spawn<probe::Probe>();
        world.system.spawn<Saver<0>>(&notes, janus::milliseconds(50), journal);
    }
    world.system.stop();
    CHECK(count_notes(notes, "saved") == 1'000);
    CHECK(world.now() <= 1'100);
    CHECK_FALSE(world.log.has("shutdown:"));
}

TEST_CASE("actors of many slow types all finish their hooks within --drain", "[stopping]")
{
    StopTimeoutNotes notes;
    World world;
    [&]<int... variety>(std::integer_sequence<int, variety...>) {
        (world.system.spawn<Saver<variety>>(&notes, janus::seconds(4)), ...);
    }(std::make_integer_sequence<int, 8>());
    world.system.stop();
    CHECK(count_notes(notes, "finished") == 8);
    CHECK(world.now() <= world.system.options().cluster.drain.millis());
}

TEST_CASE("a tree keeps its order until --drain is over, and the log names the rest", "[stopping]")
{
    StopTimeoutNotes notes;
    World world;
    world.system.start<stop_timeout_test::Savers>(&notes);
    world.system.spawn<Saver<1>>(&notes, janus::milliseconds(500));
    world.system.stop();
    CHECK(world.now() <= world.system.options().cluster.drain.millis());
    CHECK(count_notes(notes, "finished") == 5);
    REQUIRE(world.log.lines().size() >= 1);
    std::string const& line = world.log.lines().back();
    CHECK(line.starts_with("shutdown: A <"));
    CHECK(std::ranges::count(line, '<') == 6);
}
