//! Prints the program's comments on the declarations in a module's header. They go into the source
//! file, because a build system recompiles every user of a header that changes in any way.
#pragma once

#include "lowering/cpp_unit.hpp"

#include <string>

namespace janus::emit {

/// Returns a block of comments that begins with a blank line, or nothing if there are none.
std::string header_comments_text(lowering::cpp::Unit const& unit);

} // namespace janus::emit
