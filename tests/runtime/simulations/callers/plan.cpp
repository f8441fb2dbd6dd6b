#include "plan.hpp"

#include <fmt/format.h>

#include "sim/seeded_random.hpp"

namespace caller_workload {

namespace {

using janus::detail::SeededRandom;

// These are in the order of their enums.
constexpr std::array persist_names{"turn", "interval", "none"};
constexpr std::array policy_names{"suspend", "reject", "drop_new", "drop_oldest", "unbounded"};
static_assert(persist_names.size() * policy_names.size() == Plan::combinations);

Misbehaviour const* draw_misbehaviour(SeededRandom& random, Medium medium)
{
    std::span<Misbehaviour const> const all = all_misbehaviours();
    for (;;) {
        Misbehaviour const& drawn = all[random.below(all.size())];
        if (std::cmp_less(random.below(Misbehaviour::cheap), int{drawn.weight}) &&
            (medium == Medium::simulator || drawn.time == Misbehaviour::Time::any)) {
            return &drawn;
        }
    }
}

} // namespace

Plan::Plan(std::uint64_t plan_seed, Medium plan_medium, Misbehaviour const* only)
    : seed(plan_seed), medium(plan_medium)
{
    SeededRandom random(janus::detail::mixed(seed));
    auto const between = [&](std::int64_t low, std::int64_t high) {
        return low +
               static_cast<std::int64_t>(random.below(static_cast<std::uint64_t>(high - low + 1)));
    };
    persist = static_cast<janus::Persist>(seed % persist_names.size());
    mailbox.policy = static_cast<janus::MailboxPolicy>(seed % policy_names.size());
    mailbox.capacity = static_cast<std::uint32_t>(between(4, 12));
    nodes = random.below(4) == 0 ? static_cast<std::size_t>(between(2, 3)) : 1;
    uses_sqlite = (random.below(2) == 0 || nodes > 1) && !is_simulated();
    authorizes_after_activation = random.below(6) == 0;
    options.max_subscriptions = between(8, 12);
    std::int64_t const low_rate = between(15, 25);
    std::int64_t const low_view_memory = between(150'000, 300'000);

    // A costly misbehaviour runs alone, because the lower limits for others would prolong it.
    misbehaviours = {only != nullptr ? only : draw_misbehaviour(random, medium)};
    if (only == nullptr && misbehaviours[0]->weight == Misbehaviour::cheap) {
        for (std::int64_t left = between(0, 2); left > 0; --left) {
            if (auto const* const next = draw_misbehaviour(random, medium);
                next->weight == Misbehaviour::cheap) {
                misbehaviours.push_back(next);
            }
        }
    }
    options.rate = has("rate") ? low_rate : 10'000;
    options.max_subscriptions = has("view_memory") ? 24 : options.max_subscriptions;
    options.view_memory = has("view_memory") ? low_view_memory : options.view_memory;
}

bool Plan::has(std::string_view misbehaviour) const
{
    return std::ranges::count(misbehaviours, misbehaviour, &Misbehaviour::name) != 0;
}

std::string Plan::to_text() const
{
    std::string names;
    for (Misbehaviour const* const misbehaviour : misbehaviours) {
        names += fmt::format(" {}", misbehaviour->name);
    }
    return fmt::format("seed {} ({} {}, {}, .{}, .{}{};{})", seed, nodes,
                       nodes == 1 ? "node" : "nodes",
                       is_simulated() ? "simulated"
                       : uses_sqlite  ? "SQLite"
                                      : "memory",
                       persist_names.at(static_cast<std::size_t>(persist)),
                       policy_names.at(static_cast<std::size_t>(mailbox.policy)),
                       authorizes_after_activation ? ", authorizes after activation" : "", names);
}

} // namespace caller_workload
