//! The requests that the server answers. The function of each translates its parameters, calls a
//! feature of `ide`, and translates the result. It may throw RequestError or UnknownDocument.
#pragma once

#include "lsp/session.hpp"

namespace janus::lsp {

struct Request {
    /// What the server must ensure before it responds.
    enum class Needs : std::uint8_t {
        open_texts,    ///< The request comes while the user types, and must not wait for the disk.
        current_disk,  ///< The result may lead into files that are not open.
        unchanged_text ///< Also, the result changes the text, so it must not be outdated.
    };

    std::string_view method;
    Json (*respond)(Session& session, Json const& params) = nullptr;
    Needs needs{};
};

/// Returns the request with this method, or null.
[[nodiscard]] Request const* find_request(std::string_view method);
/// Returns the result of `initialize`.
[[nodiscard]] Object describe_server(Client const& client);

} // namespace janus::lsp
