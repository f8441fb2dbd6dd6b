// Tests which share of a budget loses at the limit.

#include <catch2.hpp>

#include <list>

#include "net/connection.hpp"

namespace shared_budget_test {

using janus::detail::client_at;
using janus::detail::SharedBudget;

struct Holder {
    Holder(std::shared_ptr<SharedBudget> budget, std::string const& host)
        : share(std::move(budget), client_at(host + ":1"))
    {
        share.allow_eviction([this] { ++evictions; }, &idle_since);
    }

    int evictions = 0;
    SharedBudget::IdleSince idle_since{janus::detail::no_deadline};
    SharedBudget::Share share;
};

struct Holders {
    static constexpr std::int64_t now_ms = 100'000;

    // Returns the clients that lose, after "refused" if the new share is not granted.
    std::string add(std::string const& host, std::size_t amount = 1)
    {
        all.remove_if([this](Holder const& one) { return releases && one.evictions != 0; });
        auto const outcome = all.emplace_back(budget, host).share.try_resize(amount, limit, now_ms);
        std::string text = outcome.is_granted ? "" : "refused ";
        for (auto const loser : outcome.losers) {
            text += loser.text();
        }
        if (!outcome.is_granted) {
            all.pop_back();
        }
        return text;
    }

    std::size_t limit;
    std::shared_ptr<SharedBudget> budget = std::make_shared<SharedBudget>();
    std::list<Holder> all = {};
    bool releases = true;
};

TEST_CASE("a budget takes from its largest client until the shares are equal", "[net]")
{
    Holders holders{4};
    for (int i = 0; i < 4; ++i) {
        CHECK(holders.add("10.0.0.1") == "");
    }
    CHECK(holders.add("10.0.0.1") == "refused 10.0.0.1");
    CHECK(holders.add("10.0.0.2") == "10.0.0.1");
    CHECK(holders.add("10.0.0.2") == "10.0.0.1");
    CHECK(holders.add("10.0.0.2") == "refused 10.0.0.2");
    CHECK(holders.add("[::ffff:10.0.0.1]") == "refused 10.0.0.1");
}

TEST_CASE("an IPv6 site gains nothing from its many addresses", "[net]")
{
    Holders holders{10};
    CHECK(holders.add("[2001:db8:2::1]", 2) == "");
    for (int i = 0; i < 8; ++i) {
        CHECK(holders.add(fmt::format("[2001:db8:1:{}::1]", i)) == "");
    }
    CHECK(holders.add("[2001:db8:1:9::1]") == "refused 2001:db8:1:9::/64");
    CHECK(holders.add("[2001:db8:2::1]").starts_with("2001:db8:1:"));

    Holders neighbours{3};
    for (int i = 1; i <= 3; ++i) {
        CHECK(neighbours.add(fmt::format("[2001:db8:1:1::{}]", i)) == "");
    }
    CHECK(neighbours.add("[2001:db8:1:2::1]") == "2001:db8:1:1::/64");
}

TEST_CASE("a small client loses only what it has not used for long", "[net]")
{
    Holders holders{4};
    for (char const* const host : {"10.0.0.2", "10.0.0.1", "10.0.0.1", "10.0.0.1"}) {
        holders.add(host);
    }
    holders.all.front().idle_since = Holders::now_ms - 5'000;
    CHECK(holders.add("10.0.0.1") == "refused 10.0.0.1");
    Holder& idle = holders.all.back();
    idle.idle_since = Holders::now_ms - 100;
    CHECK(holders.add("10.0.0.1") == "10.0.0.1");
    CHECK(idle.evictions == 1);
    holders.all.front().idle_since = Holders::now_ms - 11'000;
    CHECK(holders.add("10.0.0.1") == "10.0.0.2");
}

TEST_CASE("shares that cannot be freed lock no client out, up to twice the limit", "[net]")
{
    Holders holders{100};
    holders.releases = false;
    holders.add("10.0.0.1", 100);
    if (GENERATE(true, false)) {
        REQUIRE(holders.all.back().share.try_pin());
        CHECK(holders.add("10.0.0.1") == "refused 10.0.0.1");
        CHECK(holders.add("10.0.0.2", 50) == "");
    } else {
        CHECK(holders.add("10.0.0.2", 50) == "10.0.0.1");
        CHECK(!holders.all.front().share.try_pin());
    }
    CHECK(holders.add("10.0.0.3", 50) == "");
    CHECK(holders.add("10.0.0.4") == "refused 10.0.0.4");
}

TEST_CASE("a sample of the shares finds the largest client", "[net]")
{
    Holders holders{1'000, std::make_shared<SharedBudget>(256)};
    holders.releases = false;
    for (int i = 0; i < 1'000; ++i) {
        holders.add(i < 800 ? fmt::format("10.1.{}.{}", i / 200, i % 200) : "10.0.0.1");
    }
    for (int i = 0; i < 50; ++i) {
        CHECK(holders.add(fmt::format("10.2.0.{}", i)) == "10.0.0.1");
    }
}

} // namespace shared_budget_test
