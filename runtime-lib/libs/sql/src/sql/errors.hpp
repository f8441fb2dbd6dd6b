#pragma once
// Makes the errors of this component, which throws them until a public function returns one.

#include <fmt/format.h>

#include <janus/detail/sql/sql_error.hpp>

namespace janus::detail {

template <class Case, class... Arguments>
SqlError sql_error(fmt::format_string<Arguments...> format, Arguments&&... arguments)
{
    return {Case{fmt::format(format, std::forward<Arguments>(arguments)...)}};
}

/// Returns the same case, with `context` and a colon before its message.
SqlError in_sql_context(std::string_view context, SqlError error);

} // namespace janus::detail
