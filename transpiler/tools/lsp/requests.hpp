//! The requests that the server answers. Each function translates its parameters, calls a feature
//! of `ide`, and translates the result. It may throw RequestError or UnknownDocument.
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

// typing.cpp
Json completion(Session& session, Json const& params);
Json signature_help(Session& session, Json const& params);

// navigation.cpp
Json definition(Session& session, Json const& params);
Json declaration(Session& session, Json const& params);
Json implementation(Session& session, Json const& params);
Json references(Session& session, Json const& params);
Json document_highlight(Session& session, Json const& params);

// symbols.cpp
Json document_symbols(Session& session, Json const& params);
Json workspace_symbols(Session& session, Json const& params);

// editing.cpp
Json code_actions(Session& session, Json const& params);
Json prepare_rename(Session& session, Json const& params);
Json rename(Session& session, Json const& params);
Json formatting(Session& session, Json const& params);

// display.cpp
Json hover(Session& session, Json const& params);
Json inlay_hints(Session& session, Json const& params);
Json semantic_tokens(Session& session, Json const& params);
Json code_lenses(Session& session, Json const& params);

} // namespace janus::lsp
