#pragma once
// The bytes of requests and answers.

#include <janus/http.hpp>

#include "net/outbox.hpp"

namespace janus::detail {

// What follows the head of an answer in place of its body: a stream, or a socket.
struct StreamedBody {
    HttpProducer produce = {};
    std::optional<std::uint64_t> length = {}; // of the stream, if it is known

    std::function<std::unique_ptr<Framing>(bool is_chunked)> framing = {}; // empty: a stream
    SocketSettings settings = {};
    NetAccept accept = {};
};

// No header could smuggle in another one.
bool are_valid_headers(HashMap<String, String> const& headers);
bool is_one_line(std::string_view text);
// In a list with commas, in any case.
bool has_token(Option<String> const& header, std::string_view token);
// A reason for the client, as plain text.
HttpResponse error_response(std::int64_t status, std::string const& why);

// Without those that say where the body ends: that follows from the body.
void append_headers(std::string& out, HashMap<String, String> const& headers);
// The last one if it is empty.
void append_chunk(std::string& out, std::string_view part);

// Keeps a second task out of something that waits. Throws NetFailure.
[[nodiscard]] AtExit claim_exclusive_use(std::atomic<bool>& is_used);

class BodyWriter {
public:
    BodyWriter(std::shared_ptr<Connection> const& connection, bool is_chunked, std::int64_t timeout)
        : connection_(connection), is_chunked_(is_chunked), timeout_(timeout)
    {}

    // Throws NetFailure.
    static Task<> write(std::shared_ptr<BodyWriter> self, String part);
    // False if somebody still writes.
    bool end();

    std::atomic<bool> has_failed{false};

private:
    std::weak_ptr<Connection> const connection_;
    bool const is_chunked_;
    std::int64_t const timeout_;
    std::atomic<bool> is_used_{false};
};

} // namespace janus::detail
