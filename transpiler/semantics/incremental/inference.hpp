//! Runs the passes that infer what functions do: whether they wait, what they change and what their
//! closures capture. These passes change the checked code, so each body passes through them exactly
//! once after each check. Their results for all other bodies stay valid.
#pragma once

#include "semantics/analyse/aliasing/shared_changes.hpp"
#include "semantics/check/waiting_variants.hpp"
#include "semantics/generics/changing_calls.hpp"

#include <span>

namespace janus::semantics {

/// Everything that the code which uses a function can learn about its body.
struct Summary {
    TypeRef result = nullptr;
    bool mutates_self = false;
    bool suspends = false;
    bool only_yields = false;
    bool can_yield = false;
    Accesses accesses;
    std::vector<bool> kept_parameters;
    std::set<ChangedPlace> changes;
    /// Whether other declarations read this one's code. Two such summaries never count as equal.
    bool exposes_code = false;

    friend bool operator==(Summary const&, Summary const&) = default;
};

class EffectInference {
public:
    explicit EffectInference(Environment& environment)
        : environment_(environment), variants_(environment)
    {}

    /// Runs the passes for the whole program. Call it once, before the other functions.
    void run();
    /// Runs the passes for bodies that have been checked again. Returns false if a result that
    /// concerns the whole program has changed, after which the environment is useless.
    [[nodiscard]] bool run_again(std::span<CheckedBody* const> bodies);

    [[nodiscard]] Summary summary_of(Function const& function) const;
    [[nodiscard]] ChangingCalls const& changing_calls() const { return *changing_calls_; }
    [[nodiscard]] FunctionChanges const& function_changes() const { return changes_; }

private:
    void find_accesses(Selection const& selection);

    Environment& environment_;
    WaitingVariants variants_;
    std::optional<ChangingCalls> changing_calls_;
    FunctionChanges changes_;
};

} // namespace janus::semantics
