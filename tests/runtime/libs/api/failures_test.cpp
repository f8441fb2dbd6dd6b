// Tests that a failure reaches the client as what it is, and the operator through the log and the
// metrics.

#include "api/failure.hpp"
#include "site.hpp"

namespace api_test {

TEST_CASE("a grain that cannot be activated is reported as such", "[api]")
{
    Site site(2);
    site.place_room(GENERATE(0U, 1U));
    site.act("ann", "panic");
    room_counts.activation_panics = true;
    auto const response = site.request("POST", "Room/ann/Do", "ann", "{}", sequence(1));
    CHECK(Site::summary(response) == "500 ActivationFailed");
    CHECK(response.body.contains(R"("maybeExecuted":false)"));
    CHECK(site.get("Room/ann/All", "ann") == "500 ActivationFailed");
    room_counts.activation_panics = false;
    site.pass(seconds(30));
    CHECK(site.act("ann", "", 1, sequence(1)) == "200 1");
}

TEST_CASE("the failure for a value that is taken names its field", "[api]")
{
    using namespace janus::detail;
    ApiReply reply;
    reply.outcome = ApiOutcome::replied;
    reply.reply = TurnOutcome::refused({janus::AskError::UniqueViolation{String("name")}});
    try {
        value_in(reply, ApiCase{});
        FAIL("the reply has no value");
    } catch (ApiFailure const& failure) {
        CHECK(failure.message.contains("`name`"));
        CHECK(failure.fields == String(R"({"field":"name"})"));
    }
}

TEST_CASE("a damaged state is not reported as an outage", "[api]")
{
    Site site(2);
    site.place_room(GENERATE(0U, 1U));
    REQUIRE(site.act("ann", "", 1) == "200 1");
    site.world.store().cut(0);
    site.world.store().cut(1);
    CHECK(site.act("ann", "", 1, sequence(1)) == "503 Unavailable");
    site.world.heal();
    site.pass(seconds(30));
    site.world.node(0).grain<Room>("ann").kill();
    site.settle();
    site.world.store().rows().begin()->second.bytes += "damage";
    CHECK(site.act("ann", "", 1, sequence(2)) == "500 StorageFailed");
    View const& view = site.open("ann").subscribe(whole_room);
    site.pass(seconds(3));
    CHECK(view.stale_reason == "StorageFailed");
}

TEST_CASE("a call that times out while it waits for the store names the store", "[api]")
{
    Site site;
    REQUIRE(site.act("ann", "", 1) == "200 1");
    site.world.store().cut(0);
    auto const response = site.request("POST", "Room/ann/Do", "ann", R"({"number":1})");
    CHECK(Site::summary(response) == "503 Unavailable");
    CHECK(response.body.contains("the store is failing"));
    CHECK(response.body.contains(R"("maybeExecuted":true)"));
    site.world.heal();
    site.pass(seconds(30));
}

TEST_CASE("refusals are counted, and logged at a limited rate", "[api]")
{
    Site site(1, {.rate = 1, .max_subscriptions = 0});
    janus::detail::Metrics& metrics = site.world.node(0).runtime().metrics;
    metrics.enable({});
    int refusals = 0;
    while (refusals < 50) {
        refusals += site.act("ann", "") == "429 TooManyRequests" ? 1 : 0;
    }
    CHECK(String(metrics.text())
              .contains("\njanus_api_refusals_total{error=\"TooManyRequests\"} 50\n"));
    CHECK(std::ranges::count_if(site.log.lines(), [](String const& line) {
              return line.contains("429 TooManyRequests");
          }) == 1);
    site.open("bob").subscribe(whole_room);
    site.settle();
    CHECK(site.log.has("0 subscriptions"));
    site.pass(seconds(11));
    while (site.act("ann", "") != "429 TooManyRequests") {
    }
    CHECK(site.log.has("49 more"));
}

TEST_CASE("large requests and refreshes count against the rate", "[api]")
{
    Site site(1, {.rate = 10, .max_subscriptions = 1});
    CHECK(site.act("ann", std::string(700'000, 'x')) == "200 0");
    CHECK(site.act("ann", std::string(700'000, 'x')) == "200 0");
    CHECK(site.act("ann", "") == "429 TooManyRequests");
    site.pass(seconds(2));
    Browser& ann = site.open("ann");
    View const& view = ann.subscribe(whole_room);
    for (int number = 1; number <= 100; ++number) {
        ann.send(fmt::format(R"(["refresh",{},{}])", view.id, number));
    }
    site.pass(seconds(2));
    CHECK(view.fresh < 50);
    site.pass(seconds(10));
    CHECK(std::tuple(view.status, view.fresh) == std::tuple("live", 100));
}

} // namespace api_test
