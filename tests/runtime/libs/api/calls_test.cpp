// Tests exposed calls over HTTP, with the rows for calls in the table of docs/internals/api.md.

#include <janus/keyed_ask.hpp>
#include <janus/supervisor.hpp>

#include "site.hpp"

namespace api_test {

TEST_CASE("a call reaches its grain with the caller filled in", "[api]")
{
    Site site;
    CHECK(site.act("ann", "note hello", 2) == "200 2");
    CHECK(site.get("Room/ann/Mine", "ann") == R"(200 "hello")");
    CHECK(site.get("Room/All?key=%5B%22ann%22%5D", "", {{"cookie", "user=ann"}}) ==
          R"(200 {"total":2,"notes":{"ann":"hello"}})");
    CHECK(site.post("Room/Do?key=%5B%22%22%5D", "root", "") == "200 0");
    CHECK(site.post("Room/a%2Fb+c/Do", "a/b+c", R"({"number":3})") == "200 3");
}

TEST_CASE("an unknown and an unexposed case look the same", "[api]")
{
    Site site;
    String const body = site.request("POST", "Room/ann/Admin", "ann", "{}").body;
    for (char const* path : {"Room/ann/Admin", "Room/ann/Nothing", "Hall/ann/Do", "Room/Do",
                             "Room/ann/ann/Do", "Room//Do", "", "../apiRoom/ann/Do"}) {
        janus::HttpResponse const response = site.request("POST", path, "ann", "{}");
        CHECK(response.status == 404);
        CHECK(response.body == body);
    }
    CHECK(site.get("Room/ann/Do", "ann") == "405 MethodNotAllowed");
    CHECK(Site::summary(site.request("PUT", "Room/ann/All", "ann")) == "405 MethodNotAllowed");
    CHECK(room_counts.activations == 0);
}

TEST_CASE("a caller without permission runs no handler and stores nothing", "[api]")
{
    Site site;
    REQUIRE(site.act("ann", "", 1) == "200 1");
    std::uint64_t const etag = site.world.store().rows().begin()->second.etag;
    CHECK(site.act("", "", 1) == "401 Unauthenticated");
    CHECK(site.act("later", "", 1) == "503 Unavailable");
    CHECK(site.act("bob", "", 1, sequence(1)) == "403 Forbidden");
    CHECK(site.act("panicking", "", 1) == "403 Forbidden");
    CHECK(site.get("Room/ann/All", "bob") == "403 Forbidden");
    CHECK(site.log.has("on_authorize for Room.Do"));
    CHECK(site.world.store().rows().begin()->second.etag == etag);
    CHECK(std::tuple(room_counts.activations, room_counts.handlers, room_counts.views) ==
          std::tuple(1, 1, 0));
}

TEST_CASE("refusals have a status of their own", "[api]")
{
    Site site;
    CHECK(site.act("ann", "refuse", 0, sequence(1)) == "409 not_yours");
    CHECK(site.act("ann", "match no arm", 0, sequence(2)) == "409 Unhandled");
    CHECK(site.act("ann", "match no arm", 0, sequence(2)) == "409 Unhandled");
    CHECK(room_counts.handlers == 2);
}

TEST_CASE("an arm that passes on an overload does not run again", "[api]")
{
    Site site;
    for (int attempt = 0; attempt < 2; ++attempt) {
        auto const busy =
            site.request("POST", "Room/ann/Do", "ann", R"({"text":"busy"})", sequence(1));
        CHECK(Site::summary(busy) == "500 Internal");
        CHECK(busy.body.contains(R"("maybeExecuted":true)"));
    }
    CHECK(room_counts.handlers == 1);
    CHECK(site.act("ann", "", 1, sequence(2)) == "200 1");
}

TEST_CASE("bad requests are refused before a grain is activated", "[api]")
{
    Site site;
    for (std::string const& body : std::vector<std::string>{
             "{", "[]", R"({"by":{"id":"root"}})", R"({"number":"x"})", R"({"number":1.5})",
             R"({"number":9007199254740992})", R"({"number":1e300})",
             R"({"number":9007199254740990.5})", R"({"nubmer":1})", R"({"reply":null})"}) {
        CHECK(site.post("Room/ann/Do", "ann", body) == "400 BadRequest");
    }
    CHECK(site.act("ann", std::string(1024 * 1024, 'x')) == "413 TooLarge");
    CHECK(site.post("Room/" + std::string(257, 'k') + "/Do", "root", "{}") == "400 BadRequest");
    CHECK(site.post("Room/%FF/Do", "root", "{}") == "400 BadRequest");
    CHECK(site.get("Room/ann/Mine?args=7", "ann") == "400 BadRequest");
    for (Headers const& headers : std::vector<Headers>{{{"idempotency-key", std::string(257, 'k')}},
                                                       {{"janus-client", "page"}},
                                                       sequence(0),
                                                       sequence(-1)}) {
        CHECK(site.act("ann", "", 1, headers) == "400 BadRequest");
    }
    CHECK(site.act("ann", "", 1, {{"content-type", "text/plain"}}) == "415 UnsupportedMediaType");
    CHECK(room_counts.activations == 0);
    CHECK(site.post("Room/" + std::string(256, 'k') + "/Do", "root", "{}") == "200 0");
}

TEST_CASE("a sequence number takes effect once, also on another node", "[api]")
{
    Site site(3);
    site.place_room(1);
    CHECK(site.act("ann", "", 1, sequence(1)) == "200 1");
    CHECK(site.act("ann", "", 1, sequence(1), 2) == "200 1");
    CHECK(site.act("ann", "", 2, sequence(1)) == "422 KeyReused");
    CHECK(site.act("ann", "", 1, sequence(5)) == "200 2");
    site.world.crash(1);
    site.pass(seconds(10));
    CHECK(site.act("ann", "", 1, sequence(5)) == "200 2");
    CHECK(site.act("ann", "", 1, sequence(1)) == "422 StaleSequence");
    CHECK(site.act("ann", "", 1, sequence(1, "another page")) == "200 3");
    CHECK(site.act("ann", "", 1, {{"idempotency-key", "page"}}) == "200 4");
    CHECK(site.act("ann", "", 1, {{"idempotency-key", "page"}}, 2) == "200 4");
}

TEST_CASE("a stored reply precedes the hook, and only its own caller gets it", "[api]")
{
    Site site;
    REQUIRE(site.act("ann", "invite bob", 7) == "200 7");
    CHECK(site.act("bob", "expel bob", 0, sequence(1)) == "200 7");
    site.admins.insert("bob"); // the roles are not a part of the message
    CHECK(site.act("bob", "expel bob", 0, sequence(1)) == "200 7");
    site.admins.erase("bob");
    CHECK(site.act("bob", "expel bob", 0, sequence(1)) == "200 7");
    CHECK(room_counts.handlers == 2);
    CHECK(site.act("bob", "expel bob", 0, sequence(2)) == "403 Forbidden");
    CHECK(site.act("eve", "expel bob", 0, sequence(1)) == "403 Forbidden");
    CHECK(site.act("bo", "expel bob", 0, sequence(1, "b#page")) == "403 Forbidden");
    // A hand-written route may pass on any key that a client has chosen.
    auto const forged = site.world.node(0).run([] {
        return janus::ask_with_key(janus::grain<Room>("ann"), RoomMsg::Do{{{}, "expel bob"}},
                                   String("page"));
    });
    CHECK(forged.is_ok());
    CHECK(room_counts.handlers == 3); // it has not got the reply for bob
}

namespace {

struct Host final : janus::Supervisor {
    janus::List<janus::ChildSpec> children() const override
    {
        return {janus::child<Room>("room", String("ann"))};
    }
};

} // namespace

} // namespace api_test

template <> struct janus::actor_traits<api_test::Host> {
    static constexpr std::string_view name = "api_test.Host";
};

namespace api_test {

TEST_CASE("a call that panics is rolled back, and no supervisor counts it", "[api]")
{
    Site site;
    janus::SupervisorRef const host = site.world.node(0).start<Host>();
    for (int number = 1; number <= 20; ++number) {
        auto const response =
            site.request("POST", "Room/ann/Do", "ann", R"({"text":"panic"})", sequence(number));
        CHECK(Site::summary(response) == "500 Internal");
        CHECK_FALSE(response.body.contains("secret"));
    }
    CHECK(room_counts.handlers == 20);
    CHECK(site.get("Room/ann/All", "ann") == R"(200 {"total":0,"notes":{}})");
    CHECK(host.status()[0].restarts == 0);
}

TEST_CASE("an integer is never rounded", "[api]")
{
    Site site;
    CHECK(site.act("ann", "", (std::int64_t{1} << 53) - 1) == "200 9007199254740991");
    auto const response = site.request("POST", "Room/ann/Do", "ann", R"({"number":1})");
    CHECK(Site::summary(response) == "500 UnsafeNumber");
    CHECK(response.body.contains(R"("maybeExecuted":true)"));
    CHECK(site.get("Room/ann/All", "ann") == "500 UnsafeNumber");
}

TEST_CASE("a foreign origin is refused unless it is listed", "[api]")
{
    Site site(1, {.origins = {"https://App.example/"}});
    CHECK(site.act("ann", "", 1, {{"origin", "https://evil.example"}}) == "403 OriginRefused");
    CHECK(site.get("socket", "ann", {{"origin", "null"}}) == "403 OriginRefused");
    // The page may read the refusal, but may send nothing that needs a preflight.
    for (char const* method : {"POST", "OPTIONS"}) {
        auto const refusal =
            site.request(method, "caller", "", {}, {{"origin", "https://evil.example"}});
        CHECK(Site::summary(refusal) == "403 OriginRefused");
        CHECK(refusal.body.contains("https://evil.example"));
        CHECK(refusal.header("access-control-allow-origin") == String("*"));
        CHECK(refusal.header("access-control-allow-credentials").is_none());
    }
    CHECK(site.act("ann", "", 1, {{"origin", "http://localhost:8000"}}) == "200 1");
    auto const preflight = site.request(
        "OPTIONS", "Room/ann/Do", "", {},
        {{"origin", "https://app.example"}, {"access-control-request-headers", "janus-client"}});
    CHECK(preflight.status == 204);
    CHECK(preflight.header("access-control-allow-origin") == String("https://app.example"));
    CHECK(preflight.header("access-control-allow-headers") == String("janus-client"));
    CHECK(preflight.header("access-control-allow-credentials") == String("true"));
}

TEST_CASE("the origin * admits tokens, but no cookies", "[api]")
{
    Site site(1, {.origins = {"*"}});
    Headers const headers{{"origin", "https://any.example"}, {"cookie", "user=ann"}};
    CHECK(site.act("", "", 1, headers) == "401 Unauthenticated");
    CHECK(site.act("ann", "", 1, headers) == "200 1");
}

TEST_CASE("a caller that floods the service holds up no other", "[api]")
{
    Site site(1, {.rate = 2, .max_subscriptions = 3});
    int admitted = 0;
    while (admitted < 100 && site.act("ann", "") == "200 0") {
        ++admitted;
    }
    CHECK(admitted >= 5);
    CHECK(admitted <= 7);
    CHECK(site.act("ann", "") == "429 TooManyRequests");
    CHECK(site.act("root", "") == "200 0");
    site.pass(seconds(1));
    CHECK(site.act("ann", "") == "200 0");
    for (int caller = 0; caller < 200; ++caller) {
        site.act("visitor" + std::to_string(caller), "");
        site.pass(seconds(1));
    }
    CHECK(site.front_end().limits->caller_count() < 100);
}

TEST_CASE("invented keys leave no name, no activation and no row", "[api]")
{
    Site site(GENERATE(1U, 2U));
    REQUIRE(site.act("ann", "invite eve") == "200 0");
    std::size_t const rows = site.world.store().rows().size();
    Browser& eve = site.open("eve");
    for (char const* type : {"Room", "Game"}) {
        CHECK(site.post(fmt::format("{}/a/Do", type), "eve", "{}") == "403 Forbidden");
        CHECK(site.get(fmt::format("{}/b/All", type), "eve") == "403 Forbidden");
        eve.send(fmt::format(R"(["call",100,"{}",["c"],"Do",{{}}])", type));
        View const& view = eve.subscribe(fmt::format(R"("{}",["d"],"All",{{}})", type));
        site.settle();
        CHECK(view.status == "Forbidden");
        CHECK(eve.others.back().starts_with(R"(["error",100,403,)"));
    }
    int names = 0;
    for (char const* key : {"a", "b", "c", "d"}) {
        for (auto const* type :
             {&janus::detail::grain_type<Room>(), &janus::detail::grain_type<Game>()}) {
            names += janus::detail::host_of(site.world.node(0).runtime())
                         .inspect(*type, *janus::detail::encode_key(std::tuple(String(key))),
                                  [](auto const* name) { return name != nullptr ? 1 : 0; });
        }
    }
    CHECK(names == 0);
    CHECK(room_counts.activations == 1);
    CHECK(site.world.store().rows().size() == rows);
}

TEST_CASE("a guest reaches a grain that the front end has never heard of", "[api]")
{
    Site site(2);
    REQUIRE(site.act("ann", "invite bob") == "200 0");
    REQUIRE(site.post("Game/ann/Do", "ann", R"({"text":"invite bob"})") == "200 0");
    std::size_t const node = site.world.start_another();
    REQUIRE(site.world.run_until_stable());
    site.serve(node);
    CHECK(site.act("bob", "", 1, {}, node) == "200 1");
    CHECK(site.post("Game/ann/Do", "bob", "{}", {}, node) == "200 0");
}

TEST_CASE("a call that ends the process of its own front end is quarantined", "[api]")
{
    Site site(5, {}, [](auto& settings) { settings.has_quarantine = true; });
    site.pass(janus::minutes(1));
    int ended = 0;
    std::size_t host = 1;
    room_counts.end_process = [&] {
        ++ended;
        site.world.after({}, [&] { site.world.crash(host); });
    };
    Headers headers = sequence(1);
    std::string outcome;
    for (int attempt = 0; attempt < 40 && outcome != "500 Internal" && ended < 4; ++attempt) {
        host = static_cast<std::size_t>(ended) + 1;
        REQUIRE(site.world.run_until_stable());
        site.place_room(host);
        outcome = site.act("ann", "end the process", 0, headers, host);
        headers.set("janus-retry", janus::to_text(seconds(12 * (attempt + 1)).millis()));
        site.pass(seconds(12));
    }
    CHECK(outcome == "500 Internal");
    CHECK(ended == 3);
    CHECK(site.act("ann", "", 1, sequence(2)) == "200 1");
}

TEST_CASE("calls on the socket keep their order through a migration", "[api]")
{
    Site site(3, {.rate = 100'000});
    CHECK(site.post("Game/ann/Do", "ann", "{}", sequence(1)) == "400 BadRequest");
    site.place_room(1);
    Browser& ann = site.open("ann");
    std::vector<std::string> expected = ann.others;
    for (int id = 1; id <= 200; ++id) {
        ann.send(fmt::format(R"(["call",{},"Room",["ann"],"Do",{{"number":1}}])", id));
        expected.push_back(fmt::format(R"(["reply",{0},{0}])", id));
        if (id % 50 == 25) {
            site.place_room(id % 100 == 25 ? 2 : 1);
        }
    }
    site.pass(seconds(2));
    ann.send(R"(["call",201,"Game",["ann"],"Do",{"number":5}])");
    expected.emplace_back(R"(["reply",201,5])");
    site.settle();
    std::ranges::sort(expected);
    std::ranges::sort(ann.others);
    CHECK(ann.others == expected);
}

} // namespace api_test
