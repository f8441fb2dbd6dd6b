//! The values of the Language Server Protocol: JSON, the errors of JSON-RPC, positions, URIs and
//! the capabilities of the client.
#pragma once

#include <cstdint>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>

#include <boost/json/array.hpp>
#include <boost/json/object.hpp>
#include <boost/json/value.hpp>

#include "source/source_file.hpp"

namespace janus::lsp {

// The functions that read JSON accept any value, because a client may omit or misspell any part.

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

// -- Positions, whose lines and columns start at 0

/// The unit in which the editor counts columns.
enum class Encoding { utf8, utf16 };

/// The positions in one text. Only a line feed ends a line, as in the compiler's messages.
class Positions {
public:
    /// The file must outlive this object.
    Positions(source::SourceFile const& file, Encoding encoding) : file_(file), encoding_(encoding)
    {}

    /// Returns the offset of a position. A position outside of its line or of the text means the
    /// end of that line or text. Throws RequestError if the value is not a position.
    [[nodiscard]] std::uint32_t offset(Json const& position) const;
    /// Returns the span of a range, which is empty if the range ends before it starts.
    [[nodiscard]] source::Span span(Json const& range) const;

    [[nodiscard]] std::uint32_t line(std::uint32_t offset) const;
    [[nodiscard]] std::uint32_t column(std::uint32_t offset) const;
    [[nodiscard]] Object position(std::uint32_t offset) const;
    [[nodiscard]] Object range(source::Span span) const;

private:
    source::SourceFile const& file_;
    Encoding encoding_;
};

/// Returns how many columns the text takes.
[[nodiscard]] std::uint32_t column_count(std::string_view text, Encoding encoding);

// -- `file:` URIs (RFC 8089), which are converted without looking at the file system

/// Returns the absolute path that a URI names, or nothing if it does not name a local file.
[[nodiscard]] std::optional<std::string> path_of_uri(std::string_view uri);
/// Returns the URI of an absolute path.
[[nodiscard]] std::string uri_of_path(std::string_view path);
/// Escapes every byte except the slash and the unreserved characters of RFC 3986.
[[nodiscard]] std::string percent_encoded(std::string_view text);

/// What the editor has offered in its `initialize` request.
struct Client {
    Client() = default;
    explicit Client(Json const& capabilities);

    Encoding encoding = Encoding::utf16;
    bool has_snippets = false;
    bool has_markdown = false;
    bool has_nested_symbols = false;
    bool has_parameter_offsets = false;
    bool has_versioned_edits = false;
};

} // namespace janus::lsp
