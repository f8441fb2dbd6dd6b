// Tests how faults are selected, planned, written as text and shrunk.

#include <catch2.hpp>

#include "sim/faults/fault_plan.hpp"

namespace fault_plan_test {

using namespace janus::detail;

static FaultPlan planned(FaultKinds const& kinds, std::uint64_t seed)
{
    return {kinds, plan_faults(kinds, seed)};
}

TEST_CASE("`all` selects every kind of fault, and `no-` leaves one out", "[sim]")
{
    for (FaultKind const& kind : fault_table()) {
        CHECK(FaultKinds::named("all").has(kind.name));
        CHECK(FaultKinds::named("mild").has(kind.name) == (kind.severity == FaultKind::mild));
        CHECK(FaultKinds::named("no-crash,all").has(kind.name) == (kind.name != "crash"));
    }
    CHECK(FaultKinds::problem_with("all,no-crash") == "");
    CHECK(FaultKinds::problem_with("no-crash") != "");
    CHECK(FaultKinds::problem_with("all,no-such") != "");
}

TEST_CASE("a kind of fault that is selected alone is armed for every seed", "[sim]")
{
    for (std::uint64_t seed = 1; seed <= 20; ++seed) {
        CHECK(FaultKinds::named("crash").chosen_by(seed).has("crash"));
    }
}

TEST_CASE("the faults of one kind do not depend on the other kinds", "[sim]")
{
    FaultPlan all = planned(FaultKinds::named("all"), 7);
    std::erase_if(all.schedule, [](auto const& fault) { return fault.kind->name != "drain"; });
    all.kinds = FaultKinds::named("drain");
    CHECK(all.to_text() == planned(all.kinds, 7).to_text());
}

TEST_CASE("a rare site of the HTTP handlers gets as many crashes as a frequent one", "[sim]")
{
    CHECK(aim_handler_crashes(1, {}).empty());
    int rare_crashes = 0;
    for (std::uint64_t seed = 1; seed <= 100; ++seed) {
        FaultPlan const plan{FaultKinds::named("crash"),
                             aim_handler_crashes(seed, {{7, 1}, {8, 10'000}})};
        std::string const text = plan.to_text();
        CHECK(FaultPlan::parse(text).value().to_text() == text);
        rare_crashes += text.find("crash@handler7:1") != std::string::npos ? 1 : 0;
    }
    CHECK(rare_crashes >= 50);
    CHECK(!FaultPlan::parse("drain@handler7:1"));
}

TEST_CASE("most aimed faults fall where the program is busy", "[sim]")
{
    FaultSchedule const aimed = aim_faults(FaultKinds::named("all"), 3, {janus::seconds(500)});
    auto const close = std::ranges::count_if(aimed, [](ScheduledFault const& fault) {
        return janus::abs(fault.time - janus::seconds(500)) < janus::milliseconds(100);
    });
    CHECK(close > std::ssize(aimed) / 2);
}

TEST_CASE("a fault plan survives being written as text", "[sim]")
{
    std::string const text = planned(FaultKinds::named("all"), 1).to_text();
    CHECK(FaultPlan::parse(text).value().to_text() == text);
    for (char const* const wrong : {"", "all", "crash@", "crash@1s:1", "crash@1ms:", "crash@1ms:1x",
                                    "yield@1ms:1", "crash@99999999999999999ms:1"}) {
        CHECK_FALSE(FaultPlan::parse(wrong));
    }
}

TEST_CASE("shrinking keeps exactly the faults that a failure needs", "[sim]")
{
    FaultPlan plan = planned(FaultKinds::named("all"), 5);
    plan.schedule.insert(plan.schedule.begin() + 3, {{}, find_fault_kind("crash"), 11'111});
    plan.schedule.push_back({{}, find_fault_kind("drain"), 22'222});
    auto const fails = [](FaultPlan const& tried) {
        return tried.kinds.has("store") &&
               std::ranges::count_if(tried.schedule,
                                     [](auto const& fault) { return fault.seed > 11'000; }) == 2;
    };
    CHECK(shrink(plan, {fails, planned}).to_text() == "store,crash@0ms:11111,drain@0ms:22222");
}

TEST_CASE("shrinking omits a kind of fault that only shifts the time of another", "[sim]")
{
    FaultPlan const plan = FaultPlan::parse("store,crash@900ms:1").value();
    auto const fails = [](FaultPlan const& tried) {
        return std::ranges::any_of(tried.schedule, [&](ScheduledFault const& fault) {
            return fault.time == janus::milliseconds(tried.kinds.has("store") ? 900 : 5);
        });
    };
    auto const replan = [](FaultKinds const& kinds, std::uint64_t number) {
        auto const time = janus::milliseconds(static_cast<std::int64_t>(number));
        return FaultPlan{kinds, {{time, find_fault_kind("crash"), 1}}};
    };
    CHECK(shrink(plan, {fails, replan}).to_text() == "crash@5ms:1");
}

} // namespace fault_plan_test
