#pragma once
// Names actors and grains in the log. Any thread may call these functions. The source file also
// implements janus/log.hpp.

#include <string>
#include <string_view>

#include <janus/detail/message/address.hpp>

namespace janus::detail {

/// Returns `Account("ann")` for a grain, with secrets masked and a long key cut short. Returns
/// `Till <4>` for any other actor, where `type` is the stored name of the actor's type.
std::string name_for_log(Address actor, std::string_view type);
/// Returns the same, with the type of the actor that is in the cell now.
std::string name_for_log(Address actor);
/// Returns `a task of Till <4>`, where `owner` is the actor for which the task acts.
std::string task_name_for_log(Address owner);

} // namespace janus::detail
