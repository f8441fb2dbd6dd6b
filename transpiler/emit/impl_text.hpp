//! Prints a specialisation of `janus::Impl`.
#pragma once

#include "lowering/cpp_unit.hpp"

#include <string>

namespace janus::emit {

/// Returns the definition, which belongs outside of every namespace.
std::string impl_text(lowering::cpp::Impl const& impl);

} // namespace janus::emit
