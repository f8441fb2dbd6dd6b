#include "semantics/incremental/rechecker.hpp"

#include "semantics/incremental/bodies.hpp"
#include "semantics/program/components.hpp"
#include "semantics/workflow/step_helpers.hpp"

namespace janus::semantics {

namespace {

/// Returns whether what a user sees of the body depends on when that user is checked, or whether a
/// user can affect the body.
bool is_tied_to_users(CheckedBody const* body)
{
    Function const* const function = body->function;
    return body->users_need_full_check ||
           (function && body->declared &&
            (function->is_kept_plain || function->mutates_self != body->found.mutates_self));
}

/// Returns whether code of the actor writes into a constant, which all its code then sees.
bool has_changed_constant(Actor const& actor)
{
    auto const is_changed = [](Local const* local) { return !local->mutable_ && local->assigned; };
    return std::ranges::any_of(actor.parameters, is_changed) ||
           std::ranges::any_of(actor.state_locals, is_changed);
}

bool can_be_checked_alone(CheckedBody const* body)
{
    return !body->needs_full_check && !is_tied_to_users(body) &&
           std::ranges::none_of(body->found.uses, is_tied_to_users) &&
           !(body->actor() && has_changed_constant(*body->actor()));
}

/// Returns whether a diagnostic of the body explains itself with other code among `spans`.
bool mentions_any(CheckedBody const& body, std::vector<Span> const& spans)
{
    for (Diagnostic const& problem : body.found.later_problems) {
        for (diagnostics::Place const& place : problem.places) {
            if (!body.covers(place.span) &&
                std::ranges::any_of(spans, [&](Span one) { return one.contains(place.span); })) {
                return true;
            }
        }
    }
    return false;
}

/// Returns whether the type of the message in some `on_returned` may depend on which functions a
/// workflow calls, and on their type arguments.
bool has_returned_helper_posts(Environment const& environment)
{
    return std::ranges::any_of(
               environment.program.actors,
               [](Actor const& actor) { return actor.workflow && actor.returned; }) &&
           std::ranges::any_of(environment.bodies, is_posting_helper);
}

/// Returns whether the body posts as a helper, or calls such a function directly or indirectly.
bool reaches_posting_helper(CheckedBody const* body, std::unordered_set<CheckedBody const*>& seen)
{
    return seen.insert(body).second &&
           (is_posting_helper(*body) ||
            std::ranges::any_of(body->found.uses, [&](CheckedBody const* used) {
                return reaches_posting_helper(used, seen);
            }));
}

bool affects_returned_posts(Environment const& environment, std::vector<CheckedBody*> const& bodies)
{
    std::unordered_set<CheckedBody const*> seen;
    return has_returned_helper_posts(environment) &&
           std::ranges::any_of(
               bodies, [&](CheckedBody const* body) { return reaches_posting_helper(body, seen); });
}

} // namespace

std::optional<std::vector<CheckedBody*>> Rechecker::run(std::vector<CheckedBody*> edited,
                                                        std::vector<Span> replaced)
{
    checked_.clear();
    if (!run_rounds(std::move(edited))) {
        return std::nullopt;
    }
    for (CheckedBody const* const body : checked_) {
        replaced.push_back(body->extent);
    }
    std::vector<CheckedBody*> outdated;
    for (CheckedBody& body : environment_.bodies) {
        if (mentions_any(body, replaced)) {
            outdated.push_back(&body);
        }
    }
    if (!run_rounds(std::move(outdated))) {
        return std::nullopt;
    }
    std::ranges::sort(checked_, {}, &CheckedBody::number);
    checked_.erase(std::ranges::unique(checked_).begin(), checked_.end());
    return checked_;
}

bool Rechecker::run_rounds(std::vector<CheckedBody*> bodies)
{
    // A body can take part in several rounds, so a full check may be the faster way.
    constexpr std::size_t min_limit = 1000;
    std::size_t const limit = std::max(environment_.bodies.size(), min_limit);
    while (!bodies.empty()) {
        Round round;
        if (checked_.size() + bodies.size() > limit || !check_with_cycles(bodies, round) ||
            !inference_.run_again(bodies) || environment_.needs_full_check ||
            !std::ranges::all_of(bodies, can_be_checked_alone)) {
            return false;
        }
        checked_.insert(checked_.end(), bodies.begin(), bodies.end());
        std::optional<std::vector<CheckedBody*>> next = affected_by(round);
        if (!next) {
            return false;
        }
        bodies = std::move(*next);
    }
    return true;
}

/// Checks the bodies together with their cycles. The new code may close a further cycle, in which
/// case the check is repeated.
bool Rechecker::check_with_cycles(std::vector<CheckedBody*>& bodies, Round& round)
{
    if (components_.size() != environment_.bodies.size()) {
        find_cycles();
    }
    add_cycles(bodies);
    do {
        if (!std::ranges::all_of(bodies, can_be_checked_alone)) {
            return false;
        }
        std::vector<std::vector<CheckedBody*>> uses;
        for (CheckedBody* const body : bodies) {
            round.try_emplace(
                body, Before{body->function ? inference_.summary_of(*body->function) : Summary{},
                             body->found.posted, body->found.posts});
            uses.push_back(body->found.uses);
        }
        if (affects_returned_posts(environment_, bodies) ||
            !check_bodies_again(environment_, bodies) ||
            affects_returned_posts(environment_, bodies)) {
            return false;
        }
        if (!std::ranges::equal(bodies, uses, {}, [](CheckedBody const* body) -> auto const& {
                return body->found.uses;
            })) {
            find_cycles();
        }
    } while (add_cycles(bodies));
    return true;
}

/// Returns the bodies of the next round, or nothing if a change concerns the whole program.
std::optional<std::vector<CheckedBody*>> Rechecker::affected_by(Round const& round)
{
    std::vector<bool> has_changed(environment_.bodies.size());
    bool has_any_changed = false;
    for (auto const& [body, before] : round) {
        // Posts decide whether a grain is stored, and which messages can be returned to it.
        if (body->found.posts != before.posts ||
            (body->found.posted != before.posted && body->actor() && body->actor()->returned)) {
            return std::nullopt;
        }
        if (!body->function) {
            continue;
        }
        Summary const now = inference_.summary_of(*body->function);
        if (body->function->implements && now.mutates_self != before.summary.mutates_self) {
            return std::nullopt; // see generics/changing_calls.hpp
        }
        if (now.exposes_code || now != before.summary) {
            has_changed[body->number] = has_any_changed = true;
        }
    }
    std::vector<CheckedBody*> users;
    if (!has_any_changed) {
        return users;
    }
    auto const is_changed = [&](CheckedBody const* used) -> bool {
        return has_changed[used->number];
    };
    for (CheckedBody& body : environment_.bodies) {
        if (std::ranges::any_of(body.found.uses, is_changed) && !round.contains(&body)) {
            users.push_back(&body);
        }
    }
    return users;
}

void Rechecker::find_cycles()
{
    Edges edges(environment_.bodies.size());
    for (CheckedBody const& body : environment_.bodies) {
        edges[body.number].reserve(body.found.uses.size());
        for (CheckedBody const* const used : body.found.uses) {
            edges[body.number].push_back(used->number);
        }
    }
    components_ = components(edges);
}

bool Rechecker::add_cycles(std::vector<CheckedBody*>& bodies) const
{
    std::vector<bool> is_wanted(components_.size());
    for (CheckedBody const* const body : bodies) {
        is_wanted[components_[body->number]] = true;
    }
    std::size_t const count = bodies.size();
    bodies.clear();
    for (std::size_t number = 0; number < components_.size(); ++number) {
        if (is_wanted[components_[number]]) {
            bodies.push_back(&environment_.bodies[number]);
        }
    }
    return bodies.size() != count;
}

} // namespace janus::semantics
