//! Makes the diagnostics that the passes over a program report.
#pragma once

#include "diagnostics/diagnostics.hpp"

#include <fmt/format.h>
#include <utility>

namespace janus::semantics {

using diagnostics::Code;
using diagnostics::Diagnostic;
using diagnostics::Diagnostics;
using diagnostics::quoted;

/// Returns a diagnostic whose message is formatted as by `fmt::format`.
template <class... Values>
Diagnostic diagnostic(Code code, source::Span span, fmt::format_string<Values...> message,
                      Values&&... values)
{
    return {code, span, fmt::format(message, std::forward<Values>(values)...)};
}

} // namespace janus::semantics
