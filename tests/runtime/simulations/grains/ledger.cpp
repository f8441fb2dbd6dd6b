#include "ledger.hpp"

#include <cstdio>

#include <fmt/format.h>

namespace grain_workload {

namespace {

// Effects have effects of their own down to this depth, so that the work of a run is finite.
constexpr int max_depth = 2;

char const* name_of(Way way)
{
    constexpr std::array names{"ask",      "keyed call", "send", "post",
                               "reminder", "timer",      "task", "hook"};
    return names[static_cast<std::size_t>(way)];
}

bool has_left_turn(Job const& job)
{
    return !std::ranges::all_of(job.turns, &Turn::is_abandoned) ||
           std::ranges::any_of(job.asked, [](Job const* asked) { return has_left_turn(*asked); });
}

} // namespace

std::string describe(Job const& job)
{
    return fmt::format("{} {} for grain {}{}", name_of(job.way), job.id, job.grain,
                       job.cause != nullptr ? fmt::format(" from turn {}", job.cause->id) : "");
}

bool Lineage::roll_back_to(std::int64_t found)
{
    if (std::ranges::count(entries_, found, &Entry::value) == 0) {
        return false;
    }
    for (; value() != found; entries_.pop_back()) {
        entries_.back().turn->*fate_ = Fate::undone;
    }
    bool is_ambiguous = false;
    for (; loaded_ + 1 < entries_.size(); ++loaded_) {
        is_ambiguous = is_ambiguous || entries_[loaded_].value == found;
        if (Fate& fate = entries_[loaded_ + 1].turn->*fate_; is_ambiguous && fate == Fate::kept) {
            fate = Fate::unknown;
        }
    }
    loaded_ = entries_.size() - 1;
    return true;
}

void Lineage::forget()
{
    for (std::size_t i = loaded_ + 1; i < entries_.size(); ++i) {
        entries_[i].turn->*fate_ = Fate::unknown;
    }
    *this = Lineage(fate_);
}

bool Lineage::has_had(std::int64_t found, std::int64_t since) const
{
    return std::ranges::any_of(entries_, [&](Entry const& entry) {
        return entry.value == found && (entry.turn != nullptr ? entry.turn->id : 0) >= since;
    });
}

std::int64_t Ledger::below(std::int64_t limit)
{
    return static_cast<std::int64_t>(janus::detail::mixed(random_.next()) >> 1) % limit;
}

Job& Ledger::add(Job job)
{
    job.id = std::ssize(jobs_) + 1;
    job.depth = job.cause != nullptr ? job.cause->job->depth + 1 : job.depth;
    return jobs_.emplace_back(std::move(job));
}

Job& Ledger::draw_job(Way way, std::int64_t grain, Turn* cause)
{
    Job& made = add({.grain = grain, .way = way, .cause = cause});
    made.action = made.depth < max_depth ? Action::random : Action::none;
    if (cause == nullptr && grain < first_lazy_grain && chance(Feature::posts, 12)) {
        made.action = Action::fans_out;
    }
    bool const is_repeated = way == Way::post || way == Way::reminder || way == Way::key;
    if (is_repeated && grain < first_lazy_grain && poison == nullptr &&
        chance(Feature::poison, 4)) {
        poison = &made;
        made.ending = Ending::ends_process;
    } else if (chance(Feature::panics, 10)) {
        made.ending = way != Way::reminder && below(3) == 0 ? Ending::panics : Ending::panics_once;
    } else if (chance(Feature::refusals, 4)) {
        made.ending = (way == Way::key || way == Way::ask) && below(2) == 0 ? Ending::is_busy_once
                                                                            : Ending::refuses;
    }
    if (chance(Feature::erasure, 8)) {
        made.reset = below(2) == 0 ? Reset::erases : Reset::only_erases;
    }
    return made;
}

Turn& Ledger::add_turn(Job& job, std::int64_t grain)
{
    Turn& made = turns_.emplace_back(Turn{std::ssize(turns_) + 1, grain, &job, now()});
    made.is_durable = plan.persist_of(grain) == janus::Persist::turn;
    job.turns.push_back(&made);
    return made;
}

void Ledger::confirm(Turn& turn, std::string evidence)
{
    turn.evidence = std::move(evidence);
    if (!turn.is_abandoned) {
        std::int64_t& last = record(turn.grain).last_confirmed;
        last = std::max(last, turn.id);
    }
}

void Ledger::trace(std::string_view line)
{
    if (is_verbose_) {
        fmt::print("{:7} ms  {}\n", now().millis(), line);
        std::fflush(stdout); // the process may be about to abort
    }
}

void Ledger::expect(bool holds, Rule rule, std::string_view problem, std::string_view detail)
{
    constexpr std::array rules{"a turn is all or nothing",
                               "there is one way into a grain",
                               "a key identifies a request by its meaning",
                               "only the runtime says 'not executed'",
                               "a message that kills its process is quarantined",
                               "bookkeeping is not use",
                               "what is erased goes away",
                               "stored work takes effect once",
                               "a workflow does what its function would do",
                               "a client sees only committed state that it may see",
                               "every pair of parts meets every event",
                               "the simulator's invariants hold"};
    if (!holds) {
        std::string const title =
            fmt::format("[{}] {}", rules[static_cast<std::size_t>(rule)], problem);
        trace(fmt::format("VIOLATION {}: {}", title, detail));
        violations_.try_emplace(title, detail);
    }
}

void Ledger::check_safety()
{
    for (Turn const& one : turns_) {
        if (one.evidence.empty()) {
            continue;
        }
        std::string const detail =
            fmt::format("{}; turn {} handled {}", one.evidence, one.id, describe(*one.job));
        expect(!one.is_abandoned, Rule::atomicity, "a turn that was rolled back has had an effect",
               detail);
        expect(!one.is_durable || one.stored != Fate::undone, Rule::atomicity,
               "a turn has had an effect, but has lost its stored fields", detail);
        expect(one.replicated != Fate::undone, Rule::atomicity,
               "a turn has had an effect, but has lost its replicated fields", detail);
    }
    for (Job const& one : jobs_) {
        if (one.calls != 0 && one.denied_calls == one.calls) {
            expect(!has_left_turn(one), Rule::execution, "such a call has had an effect",
                   describe(one));
        }
        Turn const* previous = nullptr;
        for (Turn const* const next : one.turns) {
            bool const counts = next->stored == Fate::kept || !next->evidence.empty();
            if (!counts || next->is_abandoned || !next->is_durable) {
                continue;
            }
            if (previous != nullptr && one.way == Way::key) {
                expect(next->time - previous->time >= key_retention, Rule::keys,
                       "a key has committed two turns", describe(one));
            } else if (previous != nullptr && plan.persist_of(one.grain) == janus::Persist::turn) {
                expect(false, Rule::delivery, "a job has committed two turns", describe(one));
            }
            previous = next;
        }
    }
}

void Ledger::check_completeness()
{
    bool const keeps_sends = !plan.is_lossy() && plan.policy == janus::MailboxPolicy::suspend;
    int missing_posts = 0;
    for (Job const& one : jobs_) {
        if (one.cause == nullptr || one.cause->is_abandoned) {
            continue;
        }
        bool const is_committed =
            one.cause->stored == Fate::kept || !one.cause->evidence.empty() || !plan.is_lossy();
        bool const is_done = std::ranges::any_of(one.turns, [](Turn const* turn) {
            return !turn->is_abandoned && turn->stored != Fate::undone;
        });
        if (one.way == Way::post && is_committed && !is_done) {
            expect(++missing_posts <= dead_posts, Rule::delivery,
                   "a post was neither handled nor returned", describe(one));
        } else if (one.way == Way::send && keeps_sends) {
            expect(one.attempts == 1, Rule::admission, "a send was not handled once",
                   describe(one));
        }
    }
}

std::string Ledger::report() const
{
    std::string lines;
    for (auto const& [title, detail] : violations_) {
        lines += fmt::format("seed {}: {}: {}\n", plan.seed, title, detail);
    }
    return lines;
}

} // namespace grain_workload
