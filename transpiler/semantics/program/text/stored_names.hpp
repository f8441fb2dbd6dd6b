//! The names by which stores and other nodes know the types and fields of a program.
#pragma once

#include "semantics/program/program.hpp"

#include <string>
#include <vector>

namespace janus::semantics {

/// Returns the name with the path of its module, as in `shop/cart.Item`.
std::string declared_name(Entity const& entity);

/// Returns the stored name of a field or a case.
template <class Member> std::string_view stored_name_of(Member const& member)
{
    return member.stored_as.empty() ? member.name : member.stored_as;
}

/// Returns the present and the former names by which nodes identify a message type.
std::vector<std::string> wire_names_of(Variants const& message);

/// Returns the name that identifies an error type of the program inside an `Error` or an
/// `AskError`.
std::string stored_name_of_error(Variants const& error);

/// Returns the name under which `old.name` is looked up in a schema migration of the grain.
std::string_view stored_name_of_old_field(Actor const& grain, std::string_view name);

} // namespace janus::semantics
