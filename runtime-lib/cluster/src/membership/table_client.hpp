#pragma once
// TableClient sends this node's requests to the membership table, one at a time, and keeps what the
// last successful request returned. Every request is also a heartbeat.

#include <functional>
#include <memory>

#include "membership/heartbeats.hpp"
#include "membership/membership_context.hpp"
#include "seams/backoff.hpp"

namespace janus::detail {

// Describes the state of the table that a successful request returned.
struct TableState {
    std::uint64_t version = 0;
    std::uint64_t timeline = 0;
    Replication replication = Replication::none;
    BootTime contact;         // when the request was sent
    bool is_restored = false; // see `TableResult::is_restored`
    bool is_emptied = false;  // see `TableResult::is_emptied`
};

class TableClient {
public:
    struct Outcome {
        enum Kind : std::uint8_t {
            failed,      // the request may still have been written
            unreadable,  // the document is damaged or has another format
            read,        // the request did not replace the document
            replaced,    // the request replaced the document
            rolled_back, // the table lacks earlier writes, although its timeline is the same
        };
        Kind kind = failed;
        TableState previous; // the state before this request

        bool has_succeeded() const noexcept { return kind >= read; }
    };
    using Done = std::function<void(Outcome const&)>;

    // `on_due` is called when a timer has made a heartbeat due. It may be constructed on any
    // thread. Throws StoreError.
    TableClient(MembershipContext& context, std::function<void()> on_due);

    // Returns whether a request may be sent. After a failure, only a due heartbeat may be sent.
    bool can_send() const { return !is_sending_ && (!has_failed_ || is_heartbeat_due()); }
    bool is_heartbeat_due() const { return context_.now() >= next_heartbeat_; }
    void make_heartbeat_due() { next_heartbeat_ = context_.now(); }
    // Makes a heartbeat due as soon as the size of the cluster allows, and calls `on_due` then.
    void read_early();
    // Forbids swaps for this time, or until another process has replaced the document.
    void pause_swaps(Duration time) { paused_until_ = context_.now() + time; }
    // Returns false in such a pause, and while this node backs off because other nodes keep
    // replacing the document.
    bool may_swap() const
    {
        return swapping_ == Swapping::allowed && context_.now() >= paused_until_;
    }
    // Sends a request that was computed for `view()`. The next heartbeat is due after `interval`.
    void send(TableRequest request, Duration interval, Done done);

    bool has_read() const noexcept { return state_.contact != BootTime::never(); }
    Duration time_since_contact() const { return context_.now() - state_.contact; }
    TableState const& state() const noexcept { return state_; }
    MembershipView const& view() const noexcept { return view_; }
    Heartbeats const& heartbeats() const noexcept { return heartbeats_; }

private:
    // After a backoff the table is read again, because a swap for the old version would be lost.
    enum class Swapping : std::uint8_t { allowed, backing_off, must_read };

    void on_swap_lost();
    Outcome::Kind on_result(TableResult result, NodeId self, BootTime sent_at);
    void on_failure(std::string const& failure);

    MembershipContext& context_;
    std::function<void()> const on_due_;
    TableState state_;
    MembershipView view_;
    std::string document_; // the encoding of `view_`
    Heartbeats heartbeats_;
    BootTime next_heartbeat_;
    BootTime read_early_at_;
    BootTime paused_until_;
    bool is_early_read_planned_ = false;
    Swapping swapping_ = Swapping::allowed;
    std::optional<RetryBackoff> swap_backoff_; // exists after a swap was lost
    bool is_sending_ = false;
    bool has_failed_ = false;
    std::unique_ptr<MemberTable> const table_; // last, because its thread calls back
};

} // namespace janus::detail
