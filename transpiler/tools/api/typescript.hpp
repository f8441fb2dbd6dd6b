//! Writes the client for a description, as one module without imports.
#pragma once

#include "api/description.hpp"

namespace janus::api {

/// Returns the client as TypeScript.
std::string typescript_text(Description const& description);

/// Returns the same client without its types, which a browser can load as it is.
std::string javascript_text(Description const& description);

} // namespace janus::api
