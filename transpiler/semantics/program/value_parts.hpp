//! The parts that a value of a type is made of, with the type arguments of generic types filled in.
//! Rules that must hold for a whole value, such as having a zero value, search these parts.
#pragma once

#include "semantics/program/program.hpp"

#include <functional>
#include <optional>
#include <string>
#include <variant>

namespace janus::semantics {

/// A value or one of its parts.
struct ValuePart {
    TypeRef type = nullptr;
    Field const* field = nullptr; // null unless the part is a field of a struct or of a case
};

struct AcceptPart {};  // the rule holds for the part, whatever the part contains
struct InspectPart {}; // the rule holds for the part if it holds for all that the part contains
struct RejectPart {
    std::string reason;
};
using PartVerdict = std::variant<AcceptPart, InspectPart, RejectPart>;

/// Applies `rule` to `type` and, depth first, to its parts. Returns the first rejection, preceded
/// by the fields that lead to it: "field `run` of `Job`: …". Returns null if there is none, and for
/// a type that grows without end, which `reject_growing_types` reports.
std::optional<std::string> find_rejected_part(TypeTable& types, TypeRef type,
                                              std::function<PartVerdict(ValuePart)> const& rule);

/// Returns whether `type` is a struct of the prelude with one of these names.
bool is_library_type(TypeRef type, std::initializer_list<std::string_view> names);

/// Returns whether a value of `type` refers to a resource of the running process, such as a task or
/// a file.
bool is_handle(TypeRef type);

} // namespace janus::semantics
