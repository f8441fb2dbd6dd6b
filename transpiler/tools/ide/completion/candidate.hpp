//! A name that may be written at some position. Completion lists the candidates, and hover and
//! signature help look up the one that is written there.
#pragma once

#include "ide/completion/builtins.hpp"
#include "ide/signature.hpp"

namespace janus::ide {

struct Candidate {
    std::string name;
    Kind kind{};
    /// A plain word, such as a keyword, stands for nothing.
    std::variant<std::monostate, semantics::Target, Builtin const*> meaning = {};
    semantics::TypeRef owner = nullptr; ///< The type of which the candidate is a member, or null.
    bool takes_receiver = false; ///< The value before the dot is the function's first argument.

    /// Returns the declaration as a `T`, or null.
    template <class T> [[nodiscard]] T const* as() const
    {
        auto const* const target = std::get_if<semantics::Target>(&meaning);
        return target ? target_as<T>(*target) : nullptr;
    }

    [[nodiscard]] Signature signature(driver::Workspace& program) const;
    [[nodiscard]] std::string documentation(driver::Workspace& program) const;
    /// Returns whether the name is followed by arguments in parentheses.
    [[nodiscard]] bool is_called() const;
    /// Returns whether a call may suspend its caller.
    [[nodiscard]] bool waits() const;
};

using Candidates = std::vector<Candidate>;

[[nodiscard]] Candidate candidate_for(semantics::Target const& target,
                                      semantics::TypeRef owner = nullptr);
/// Adds the built-in functions that may follow `after`.
void add_builtins(Builtin::After after, Candidates& candidates);
/// Adds a candidate for a symbol under this name, or one for each overload.
void add_symbol(std::string_view name, semantics::Symbol const& symbol, Candidates& candidates);
/// Adds a plain word for each part of a list that is separated by spaces.
void add_words(std::string_view words, Kind kind, Candidates& candidates);

} // namespace janus::ide
