//! The notifications with which the editor reports changes to documents and folders.
#pragma once

#include "lsp/publisher.hpp"

namespace janus::lsp {

/// Applies a notification, and ignores one that is unknown or concerns an unknown document. Throws
/// RequestError if its parameters are invalid, and then changes no document.
void apply_notification(std::string_view method, Json const& params, Session& session,
                        Publisher& publisher);

} // namespace janus::lsp
