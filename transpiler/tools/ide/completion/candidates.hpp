//! The names that may be written at a position. Completion lists these candidates, and hover and
//! signature help describe one of them.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>
#include <variant>

#include "ide/cursor.hpp"
#include "ide/targets.hpp"

namespace janus::ide {

struct Builtin;

/// An annotation, with the words that its arguments may have after a dot.
struct AnnotationWords {
    std::string_view name;
    std::string_view words = {}; ///< Separated by spaces.
};

[[nodiscard]] std::span<AnnotationWords const> annotations();

/// A name that may be written at some position, with what it stands for.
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
/// Adds a plain word for each part of a list that is separated by spaces.
void add_words(std::string_view words, Kind kind, Candidates& candidates);

/// Returns the locals, declarations, modules and keywords at the cursor that may match the query.
/// A name that shadows another comes first.
[[nodiscard]] Candidates names_in_scope(Cursor const& at, std::string_view query);

/// Returns what may follow the token `dot`, which is in the cursor's file.
[[nodiscard]] Candidates members_after(Cursor const& at, Tokens const& tokens, std::uint32_t dot);

/// Adds the cases with which a value of this type can be written, including those inside an option,
/// a result or a choice of protocols.
void add_cases(semantics::TypeRef type, Candidates& candidates);

/// Returns the actor whose declaration has its `actor` or `grain` at this token, or null.
[[nodiscard]] semantics::Actor const* actor_declared_at(Cursor const& at, Tokens const& tokens,
                                                        std::uint32_t keyword);

/// Returns what the word at this token stands for, followed by its other overloads.
[[nodiscard]] Candidates meanings_of(Cursor const& at, Tokens const& tokens, std::uint32_t word);

} // namespace janus::ide
