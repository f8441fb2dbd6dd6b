// Tests that a denied request has no effect, and that one caller's requests in a mailbox displace
// nothing.

#include "site.hpp"

namespace api_test {

/// A room that soon becomes idle and expires, and whose initial state varies.
struct Tent : Room {
    using Room::Room;
};
/// A Tent that only its activation can authorise.
struct Yurt : Room {
    using Room::Room;
};

/// A room whose whole state is in its session.
struct Lobby : Room {
    using Room::Room;

    template <class Archive> void janus_session(Archive& archive) { serialize(archive, 0); }
};

/// A room that takes `number` milliseconds for each message, and replies with their count.
template <janus::MailboxPolicy, std::uint32_t> struct Desk : Room {
    using Room::Room;

    janus::Behaviour run(janus::Mailbox<RoomMsg>& inbox)
    {
        for (;;) {
            RoomMsg message = co_await inbox.receive();
            auto& request = janus::as<RoomMsg::Do>(message);
            auto pause = janus::sleep(milliseconds(request.number));
            co_await pause;
            request.reply.send(++room_counts.handlers);
        }
    }
};

struct TentTraits : RoomTraits {
    static constexpr std::int64_t idle_timeout_ms = 10'000;
    static constexpr std::int64_t expiry_ms = 80'000;
    static constexpr bool initial_state_varies = true;
    static constexpr bool hibernates = true;
};

} // namespace api_test

template <> struct janus::actor_traits<api_test::Tent> : api_test::TentTraits {
    static constexpr std::string_view name = "api_test.Tent";
    static constexpr std::string_view api_name = "Tent";
};
template <> struct janus::actor_traits<api_test::Yurt> : api_test::TentTraits {
    static constexpr std::string_view name = "api_test.Yurt";
    static constexpr std::string_view api_name = "Yurt";
    static constexpr bool authorizes_after_activation = true;
};
template <> struct janus::actor_traits<api_test::Lobby> : api_test::RoomTraits {
    static constexpr std::string_view name = "api_test.Lobby";
    static constexpr std::string_view api_name = "Lobby";
    static constexpr bool durable = false;
};
template <janus::MailboxPolicy policy, std::uint32_t capacity>
struct janus::actor_traits<api_test::Desk<policy, capacity>> : api_test::RoomTraits {
    static constexpr std::string_view name = capacity > 4                       ? "LongDesk"
                                             : policy == MailboxPolicy::suspend ? "SuspendingDesk"
                                             : policy == MailboxPolicy::reject  ? "RejectingDesk"
                                                                                : "DroppingDesk";
    static constexpr std::string_view api_name = name;
    static constexpr MailboxOptions mailbox{.capacity = capacity, .policy = policy};
};

namespace api_test {

namespace {

using SuspendingDesk = Desk<janus::MailboxPolicy::suspend, 4>;
using RejectingDesk = Desk<janus::MailboxPolicy::reject, 4>;
using DroppingDesk = Desk<janus::MailboxPolicy::drop_oldest, 4>;
using LongDesk = Desk<janus::MailboxPolicy::drop_oldest, 10'000>;

enum class FrontEndOn : std::uint8_t { only_node, member, client };

/// Adds a server for the grains of this file, which `Site` addresses as the node `door`.
class Camp : public Site {
public:
    static constexpr std::size_t door = 50;

    explicit Camp(
        FrontEndOn place, Adjust const& adjust = [](auto&) {})
        : Site(place == FrontEndOn::only_node ? 1 : 2, {}, adjust)
    {
        if (place == FrontEndOn::client) {
            client_ = world.start_client({0, 1});
            pass(seconds(2));
        }
        janus::detail::start_function(world.node(client_.value_or(0)).runtime(), run_door(), true);
        pass(milliseconds(10));
    }
    ~Camp()
    {
        if (client_) {
            world.crash(*client_);
            world.run_for(seconds(10));
        }
    }

    std::string call(std::string const& grain, std::string const& caller, String body = "{}",
                     Headers headers = {})
    {
        return post(grain + "/Do", caller, std::move(body), std::move(headers), door);
    }
    /// Makes each kind of request as Eve.
    void expect_denials(std::string const& type, std::string const& key)
    {
        std::string const grain = type + '/' + key;
        CHECK(call(grain, "eve") == "403 Forbidden");
        if (type == "Room" || type == "Tent" || type == "Yurt") {
            CHECK(call(grain, "eve", "{}", sequence(1'000)) == "403 Forbidden");
        }
        CHECK(summary(request("GET", grain + "/All", "eve", {}, {}, door)) == "403 Forbidden");
        Browser& eve = open("eve", door);
        send_calls(eve, type, key, 5);
        View const& view = eve.subscribe(fmt::format(R"("{}",["{}"],"All",{{}})", type, key));
        // Each of the six requests may ask the store in turn, which is sometimes slow.
        settle();
        settle();
        CHECK(view.status == "Forbidden");
        CHECK(count_frames(eve, ",403,") == 5);
    }
    void send_calls(Browser& browser, std::string_view type, std::string_view key, int count,
                    int duration_ms = 0)
    {
        for (int call = 0; call < count; ++call) {
            browser.send(fmt::format(R"(["call",{},"{}",["{}"],"Do",{{"number":{}}}])", ++last_id_,
                                     type, key, duration_ms));
        }
    }
    static std::ptrdiff_t count_frames(Browser const& browser, std::string_view part)
    {
        return std::ranges::count_if(browser.others, [&](std::string const& frame) {
            return frame.find(part) != std::string::npos;
        });
    }

    template <class T> void deactivate()
    {
        world.node(0).run([] { janus::deactivate(janus::grain<T>("ann")); });
        settle();
    }
    /// Returns the rows of the type that have a state, as their keys with their versions.
    std::map<std::string, std::uint64_t> stored(std::string_view type)
    {
        std::map<std::string, std::uint64_t> found;
        for (auto const& [key, row] : world.store().rows()) {
            if (key.type == type && row.has_fields()) {
                found[key.key] = row.etag;
            }
        }
        return found;
    }
    template <class T> bool is_remembered(String const& key)
    {
        auto const knows = [&](std::size_t node) {
            return janus::detail::host_of(world.node(node).runtime())
                .inspect(janus::detail::grain_type<T>(),
                         *janus::detail::encode_key(std::tuple(key)),
                         [](auto const* name) { return name != nullptr; });
        };
        return std::ranges::any_of(world.living(), knows) || (client_ && knows(*client_));
    }

private:
    static janus::Task<janus::Result<Caller, janus::Error>> by_token(janus::HttpRequest request)
    {
        Caller caller{*request.bearer()};
        if (caller.id == "root") {
            caller.roles.push("admin");
        }
        co_return caller;
    }
    static janus::Behaviour run_door()
    {
        janus::HttpHandler const handler = [](janus::HttpRequest request) {
            return janus::http_api<Room, Game, Tent, Yurt, Lobby, SuspendingDesk, RejectingDesk,
                                   DroppingDesk, LongDesk>(std::move(request), &by_token,
                                                           {.rate = 100'000});
        };
        auto serving = janus::http_serve(port_of(door), handler);
        (void)co_await serving;
    }

    std::optional<std::size_t> client_;
    int last_id_ = 1'000; // above the ids of views
};

auto any_front_end()
{
    return Catch::Generators::values(
        {FrontEndOn::only_node, FrontEndOn::member, FrontEndOn::client});
}

RoomMsg::Do work_for(std::int64_t duration_ms)
{
    RoomMsg::Do message;
    message.number = duration_ms;
    return message;
}

// Eve's requests arrive both before and after the program's messages, which fill the mailbox.
template <class T> void check_displacement(FrontEndOn place)
{
    Camp camp(place);
    std::string const type(janus::actor_traits<T>::api_name);
    Browser& eve = camp.open("eve", Camp::door);
    Browser& ann = camp.open("ann", Camp::door);
    camp.world.node(0).run([] { janus::grain<T>("ann").send(work_for(3'000)); });
    camp.settle();
    camp.send_calls(eve, type, "ann", 3);
    camp.settle();
    for (int message = 0; message < 4; ++message) {
        CHECK(camp.world.node(0).run([] { return janus::grain<T>("ann").try_send(work_for(0)); }));
    }
    camp.send_calls(ann, type, "ann", 1);
    camp.settle();
    camp.send_calls(eve, type, "ann", 47);
    camp.settle();
    camp.send_calls(ann, type, "ann", 1);
    camp.pass(seconds(3));
    CHECK(room_counts.handlers == 1 + 4 + 2);
    CHECK(Camp::count_frames(ann, R"(["reply",)") == 2);
    CHECK(Camp::count_frames(eve, ",403,") == 4);
    CHECK(Camp::count_frames(eve, R"(MailboxFull","maybeExecuted":false)") == 46);
}

} // namespace

TEST_CASE("a denied request leaves no trace of a grain that does not exist", "[api]")
{
    Camp camp(GENERATE(any_front_end()));
    REQUIRE(camp.call("Room/ann", "ann", R"({"text":"invite bob"})") == "200 0");
    std::size_t const rows = camp.world.store().rows().size();
    for (int key = 0; key < 40; ++key) {
        CHECK(camp.call(fmt::format("Room/{}", key), "eve") == "403 Forbidden");
    }
    camp.expect_denials("Tent", "nobody");
    camp.expect_denials("Game", "nobody");
    CHECK(room_counts.activations == 1);
    CHECK(camp.world.store().rows().size() == rows);
    CHECK(!camp.is_remembered<Tent>("nobody"));
    CHECK(!camp.is_remembered<Game>("nobody"));
    CHECK(camp.call("Room/eve", "eve") == "200 0");
}

TEST_CASE("a guest reaches a grain that only the nodes of a client know", "[api]")
{
    Camp camp(FrontEndOn::client);
    REQUIRE(camp.act("ann", "invite bob") == "200 0");
    REQUIRE(camp.post("Game/ann/Do", "ann", R"({"text":"invite bob"})") == "200 0");
    camp.deactivate<Room>();
    CHECK(camp.call("Room/ann", "bob") == "200 0");
    CHECK(camp.call("Game/ann", "bob") == "200 0");
}

TEST_CASE("a denied request runs no hook of an inactive grain, and fires no monitor", "[api]")
{
    std::vector<std::string> notes;
    Camp camp(GENERATE(any_front_end()));
    REQUIRE(camp.call("Room/ann", "ann", R"({"text":"invite bob"})") == "200 0");
    REQUIRE(camp.call("Game/ann", "ann") == "200 0");
    camp.deactivate<Room>();
    camp.deactivate<Game>();
    auto const watcher = camp.world.node(0).spawn<world_test::Port>(&notes);
    camp.world.node(0).run([&] {
        using Watched = janus::ActorRef<wire_sample::PortMsg>;
        watcher.send(wire_sample::PortMsg::Meet{Watched(janus::grain<Room>("ann").address()), {}});
    });
    camp.pass(seconds(1));
    notes.clear(); // in a cluster, a new monitor may report the last deactivation
    auto const rows = camp.stored("api_test.Room");

    camp.expect_denials("Room", "ann");
    camp.expect_denials("Game", "ann");
    camp.pass(seconds(5));
    CHECK(room_counts.activations == 2);
    CHECK(room_counts.deactivations == 2);
    CHECK(camp.stored("api_test.Room") == rows);
    CHECK(notes.empty());

    // The state is still loaded for Eve when Bob calls.
    CHECK(camp.call("Room/ann", "eve") == "403 Forbidden");
    CHECK(camp.call("Room/ann", "bob", R"({"number":2})") == "200 2");
    CHECK(room_counts.activations == 3);
}

TEST_CASE("an inactive grain repeats the reply to a caller who has lost its permission", "[api]")
{
    Camp camp(FrontEndOn::only_node);
    String const leave = R"({"text":"expel bob","number":1})";
    REQUIRE(camp.call("Room/ann", "ann", R"({"text":"invite bob"})") == "200 0");
    REQUIRE(camp.call("Room/ann", "bob", leave, sequence(1)) == "200 1");
    camp.deactivate<Room>();
    CHECK(camp.call("Room/ann", "bob", leave, sequence(2)) == "403 Forbidden");
    CHECK(room_counts.activations == 1);
    CHECK(camp.call("Room/ann", "bob", leave, sequence(1)) == "200 1");
}

TEST_CASE("a caller who has lost its permission runs no hook by using its key again", "[api]")
{
    Camp camp(GENERATE(any_front_end()));
    String const leave = R"({"text":"expel bob","number":1})";
    Headers const key{{"idempotency-key", "k"}};
    REQUIRE(camp.call("Room/ann", "ann", R"({"text":"invite bob"})") == "200 0");
    REQUIRE(camp.call("Room/ann", "bob", "{}", key) == "200 0");
    REQUIRE(camp.call("Room/ann", "bob", leave, sequence(2)) == "200 1");
    camp.deactivate<Room>();
    CHECK(camp.call("Room/ann", "bob", leave, sequence(2)) == "200 1");
    CHECK(camp.call("Room/ann", "bob", "{}", sequence(2)) == "422 KeyReused");
    CHECK(camp.call("Room/ann", "bob", "{}", sequence(1)) == "422 StaleSequence");
    CHECK(camp.call("Room/ann", "bob", leave, key) == "422 KeyReused");
    camp.pass(janus::minutes(16));
    CHECK(camp.call("Room/ann", "bob", leave, sequence(2)) == "403 Forbidden");
    CHECK(room_counts.activations == 1);
}

TEST_CASE("the session of an inactive grain decides who is denied", "[api]")
{
    Camp camp(GENERATE(any_front_end()));
    REQUIRE(camp.call("Lobby/ann", "ann", R"({"text":"invite bob","number":1})") == "200 1");
    camp.deactivate<Lobby>();
    camp.expect_denials("Lobby", "ann");
    camp.expect_denials("Lobby", "nobody");
    CHECK(room_counts.activations == 1);
    CHECK(!camp.is_remembered<Lobby>("nobody"));
    camp.pass(janus::minutes(20)); // the nodes give up the grain's row
    CHECK(camp.call("Lobby/ann", "bob", R"({"number":1})") == "200 2");
}

TEST_CASE("a grain that migrates while it denies a request stays inactive", "[api]")
{
    Camp camp(FrontEndOn::member);
    auto const migrate_to = [&](String const& node) {
        return camp.world.node(0)
            .run([&] { return janus::cluster::migrate(janus::grain<Room>("ann"), node); })
            .is_ok();
    };
    REQUIRE(camp.call("Room/ann", "ann", R"({"number":1})") == "200 1");
    REQUIRE(migrate_to(janus::detail::World::name_of(0)));
    camp.deactivate<Room>();
    int const activations = room_counts.activations;
    CHECK(camp.call("Room/ann", "eve") == "403 Forbidden");
    REQUIRE(migrate_to(janus::detail::World::name_of(1)));
    camp.expect_denials("Room", "ann");
    CHECK(room_counts.activations == activations);
    CHECK(camp.call("Room/ann", "ann", R"({"number":1})") == "200 2");
}

TEST_CASE("a grain that hibernates denies requests, and becomes idle in time", "[api]")
{
    // This fault makes a node behave as if it had thousands of grains.
    Camp camp(FrontEndOn::only_node, [](auto& settings) {
        settings.faults = Camp::settings(1, "wake").faults;
        settings.faults.always = true;
    });
    auto& host = janus::detail::host_of(camp.world.node(0).runtime());
    REQUIRE(camp.call("Tent/ann", "ann", R"({"number":1})") == "200 1");
    for (int round = 0; round < 3; ++round) {
        camp.pass(seconds(2));
        CHECK(host.hibernating().size() == 1);
        camp.expect_denials("Tent", "ann");
    }
    camp.pass(seconds(4));
    CHECK(room_counts.activations == 1);
    CHECK(room_counts.deactivations == 1);
}

TEST_CASE("denied requests postpone neither the idle timeout nor the expiry", "[api]")
{
    Camp camp(GENERATE(any_front_end()));
    REQUIRE(camp.call("Tent/ann", "ann", R"({"number":1})") == "200 1");
    for (int round = 0; round < 25; ++round) {
        camp.expect_denials("Tent", "ann");
        camp.pass(seconds(4));
        if (round == 10) {
            CHECK(room_counts.activations == 1);
            CHECK(room_counts.deactivations == 1);
        }
    }
    CHECK(room_counts.activations == 2); // the second one is for the expiry
    CHECK(camp.stored("api_test.Tent").empty());
}

TEST_CASE("a denial does not store initial values that vary", "[api]")
{
    Camp camp(FrontEndOn::only_node);
    camp.expect_denials("Yurt", "ann");
    camp.pass(seconds(20));
    CHECK(room_counts.deactivations == 1);
    CHECK(camp.stored("api_test.Yurt").empty());
}

TEST_CASE("denied requests take no place in a mailbox from other messages", "[api]")
{
    FrontEndOn const place = GENERATE(any_front_end());
    check_displacement<SuspendingDesk>(place);
    check_displacement<RejectingDesk>(place);
    check_displacement<DroppingDesk>(place);
}

TEST_CASE("the caller who overloads a grain is refused, and not the others", "[api]")
{
    Camp camp(FrontEndOn::only_node);
    Browser& ann = camp.open("ann", Camp::door);
    Browser& root = camp.open("root", Camp::door);
    for (int tenth = 0; tenth < 300; ++tenth) {
        camp.send_calls(root, "LongDesk", "ann", 10, 50);
        if (tenth >= 100 && tenth % 10 == 0) {
            camp.send_calls(ann, "LongDesk", "ann", 1);
        }
        camp.pass(milliseconds(100));
    }
    camp.pass(seconds(6));
    CHECK(Camp::count_frames(ann, R"(["reply",)") == 20);
    CHECK(Camp::count_frames(root, R"(Overloaded","maybeExecuted":false)") > 1'000);
}

} // namespace api_test
