#pragma once
// EventParser reads one response of the type text/event-stream, as the HTML standard defines it.

#include <janus/http_events.hpp>

namespace janus::detail {

class EventParser {
public:
    EventParser(String const& last_id, std::int64_t max_event_bytes)
        : max_event_bytes_(max_event_bytes), last_id_(last_id), next_id_(last_id)
    {}

    /// Adds the next bytes, which may end anywhere. Call it only after `take` has returned null.
    void add(std::string bytes);
    /// Returns the next whole event, or null if more bytes are needed. Throws NetFailure if an
    /// event is too large.
    Option<HttpEvent> take();

    /// Returns the id of the last whole event.
    String const& last_id() const { return last_id_; }
    /// Returns the delay that the server has asked for before a reconnection, or null.
    Option<Duration> retry() const { return retry_; }

private:
    Option<HttpEvent> on_line(std::string_view line);

    std::int64_t max_event_bytes_;
    std::string input_;
    std::size_t consumed_bytes_ = 0; // length of the consumed prefix of `input_`
    std::string line_;
    bool is_first_line_ = true;
    bool is_after_return_ = false;
    std::string data_;
    String name_;
    String last_id_;
    String next_id_;
    Option<Duration> retry_;
};

} // namespace janus::detail
