#pragma once
// What the client and the server share for sending: the checks and the serialization of headers,
// chunks, and response bodies that are written in parts.

#include <janus/http.hpp>

#include "net/outbox.hpp"

namespace janus::detail {

// What follows the head of a response instead of a buffered body: a stream or a socket.
struct StreamedBody {
    HttpProducer produce = {};
    std::optional<std::uint64_t> length = {}; // length of the stream, if it is known
    bool is_error = false;                    // it was made as the body of an error

    // These members describe a socket. `framing` is empty for a stream.
    std::function<std::unique_ptr<Framing>(bool is_chunked)> framing = {};
    SocketSettings settings = {};
    NetAccept accept = {};

    // A small file is not streamed. This copy shows whether `body` still holds that file.
    std::optional<String> whole_file = {};
};

/// The header that marks a response with a stream. Unlike the stream, it survives when the response
/// is encoded or rebuilt from its fields. It is never sent.
inline constexpr std::string_view stream_mark = "janus-stream";
/// Makes the stream or the socket the body of the response, and sets the mark.
void attach_stream(HttpResponse& response, StreamedBody body);

// Returns whether all names are valid and no value has a line break, which could inject a header.
// Only `set-cookie` may have line feeds, which separate its cookies.
bool are_valid_headers(HashMap<String, String> const& headers);
/// Returns whether the text has no carriage return, line feed or NUL.
bool is_one_line(std::string_view text);
// Returns whether a comma-separated header contains the token, ignoring case.
bool has_token(Option<String> const& header, std::string_view token);
// Returns a response that explains an error to the client in plain text.
HttpResponse error_response(std::int64_t status, std::string const& why);

// Appends the headers except Content-Length and Transfer-Encoding, which depend on the body.
void append_headers(std::string& out, HashMap<String, String> const& headers);
// Appends one chunk of the chunked transfer coding. An empty part ends the body.
void append_chunk(std::string& out, std::string_view part);

// Sets `is_used` until the result is destroyed. Throws NetFailure if another task has set it.
[[nodiscard]] AtExit claim_exclusive_use(std::atomic<bool>& is_used);

// Writes the body of one response to its connection.
class BodyWriter {
public:
    /// `timeout` limits the wait for each piece of a write, in milliseconds.
    BodyWriter(std::shared_ptr<Connection> const& connection, bool is_chunked, std::int64_t timeout)
        : connection_(connection), is_chunked_(is_chunked), timeout_(timeout)
    {}

    // Writes a part and waits until it has been sent. Throws NetFailure.
    static Task<> write(std::shared_ptr<BodyWriter> self, String part);
    // Ends the body. Returns false if a write has failed or is still running.
    bool end();

    std::atomic<bool> has_failed{false};

private:
    std::weak_ptr<Connection> const connection_;
    bool const is_chunked_;
    std::int64_t const timeout_;
    std::atomic<bool> is_used_{false};
};

} // namespace janus::detail
