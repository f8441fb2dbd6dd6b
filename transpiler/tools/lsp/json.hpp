//! The JSON values of the Language Server Protocol, and the errors of JSON-RPC. The functions that
//! read a value accept any value, because a client may leave out or misspell every part of it.
#pragma once

#include <boost/json/array.hpp>
#include <boost/json/object.hpp>
#include <boost/json/value.hpp>
#include <cstdint>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>

namespace janus::lsp {

using Json = boost::json::value;
using Object = boost::json::object;
using Array = boost::json::array;

enum class ErrorCode {
    parse_error = -32700,
    invalid_request = -32600,
    method_not_found = -32601,
    invalid_params = -32602,
    internal_error = -32603,
    server_not_initialized = -32002,
    request_cancelled = -32800,
    content_modified = -32801,
    request_failed = -32803,
};

/// Ends a request with an error response. The editor shows the message to the user.
struct RequestError : std::runtime_error {
    RequestError(ErrorCode error, std::string const& message)
        : std::runtime_error(message), code(error)
    {}

    ErrorCode code;
};

/// Parses a message. Returns nothing if it is not JSON.
[[nodiscard]] std::optional<Json> parse_json(std::string text);
/// Returns the value as JSON in valid UTF-8.
[[nodiscard]] std::string json_text(Json const& value);

/// Returns the member at a path such as "textDocument.uri", or null if there is none.
[[nodiscard]] Json const& member(Json const& value, std::string_view path);
/// Returns the elements of the array at `path`, or none if there is no array.
[[nodiscard]] Array const& array_at(Json const& value, std::string_view path);
/// Returns whether the value at `path` is `true`.
[[nodiscard]] bool is_true_at(Json const& value, std::string_view path);
/// Returns the string at `path`. Throws RequestError if there is none.
[[nodiscard]] std::string_view string_at(Json const& value, std::string_view path);
/// Returns the number at `path`, clamped to the range of the result. Throws RequestError if there
/// is none.
[[nodiscard]] std::uint32_t number_at(Json const& value, std::string_view path);

} // namespace janus::lsp
