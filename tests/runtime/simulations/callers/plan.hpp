#pragma once
// A Plan is everything that a seed decides before its run begins.

#include <span>
#include <string>
#include <vector>

#include <janus/api.hpp>
#include <janus/grain.hpp>

namespace caller_workload {

class Offender;

/// One way in which a caller goes to a limit of the manual and beyond it.
struct Misbehaviour {
    /// The share of the seeds that have a misbehaviour falls with its cost.
    enum Weight : int { very_costly = 3, costly = 15, cheap = 100 };
    enum class Time : std::uint8_t { any, only_virtual };

    std::string_view name;
    void (*act)(Offender&);
    Weight weight = cheap;
    Time time = Time::any; ///< A misbehaviour that waits for long would slow a real run down.
};

/// Returns the table of all misbehaviours.
std::span<Misbehaviour const> all_misbehaviours();

enum class Medium : std::uint8_t { simulator, sockets };

struct Plan {
    /// Any run of this many consecutive seeds has each mailbox policy with each storage mode.
    static constexpr std::uint64_t combinations = 15;

    /// If `only` is not null, it replaces the misbehaviours that the seed would draw.
    Plan(std::uint64_t plan_seed, Medium plan_medium, Misbehaviour const* only);

    bool has(std::string_view misbehaviour) const;
    bool is_simulated() const { return medium == Medium::simulator; }
    std::string to_text() const;

    std::uint64_t seed;
    Medium medium;
    std::vector<Misbehaviour const*> misbehaviours;
    std::size_t nodes = 1;
    bool uses_sqlite = false;
    janus::Persist persist = janus::Persist::turn;
    janus::MailboxOptions mailbox;
    /// The hook counts as reading what `on_activate` writes, which therefore has no effects.
    bool authorizes_after_activation = false;
    janus::HttpApiOptions options;
};

} // namespace caller_workload
