//! Checks edited bodies again, and then the bodies that an edit has affected.
//!
//! The work proceeds in rounds. The first round takes the edited bodies. Each later round takes the
//! users of the functions whose `Summary` has changed in the round before, so most edits need one
//! round. Functions that use each other in a cycle always join a round together, because their
//! summaries are one fixed point.
#pragma once

#include "semantics/incremental/inference.hpp"

namespace janus::semantics {

class Rechecker {
public:
    Rechecker(Environment& environment, EffectInference& inference)
        : environment_(environment), inference_(inference)
    {}

    /// Returns all bodies that were checked, each once. `replaced` lists the spans that the edited
    /// bodies had before. Returns nothing if only a check of the whole program can give the right
    /// result, after which the environment is useless.
    [[nodiscard]] std::optional<std::vector<CheckedBody*>> run(std::vector<CheckedBody*> edited,
                                                               std::vector<Span> replaced);

private:
    /// What was known about a body before its round.
    struct Before {
        Summary summary;
        std::vector<TypeRef> posted;
        bool posts = false;
    };
    using Round = std::unordered_map<CheckedBody*, Before>;

    [[nodiscard]] bool run_rounds(std::vector<CheckedBody*> bodies);
    [[nodiscard]] bool check_with_cycles(std::vector<CheckedBody*>& bodies, Round& round);
    [[nodiscard]] std::optional<std::vector<CheckedBody*>> affected_by(Round const& round);
    void find_cycles();
    /// Adds the bodies that form a cycle with one of `bodies`. Returns whether there were any.
    bool add_cycles(std::vector<CheckedBody*>& bodies) const;

    Environment& environment_;
    EffectInference& inference_;
    std::vector<std::size_t> components_; // by the number of a body; empty until it is needed
    std::vector<CheckedBody*> checked_;
};

} // namespace janus::semantics
