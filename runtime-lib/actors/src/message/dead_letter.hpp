#pragma once
// Dead letters are messages that cannot be delivered. Their replies fail with the reason, a
// rate-limited warning is logged, and the monitors on the receiver may learn of the loss.

#include <map>
#include <memory>
#include <tuple>

#include <janus/detail/message/address.hpp>
#include <janus/detail/message/timer.hpp>
#include <janus/values/errors/ask_error.hpp>

#include "seams/lock.hpp"

namespace janus::detail {

class Runtime;

// Returns a name such as `ChatMsg.Send`.
std::string message_text(std::string_view type_name, std::string_view case_name);

// Counts a dead letter with a `reason` of `janus_dead_letters_total`, logs a warning that has
// `text`, and lists it in the dashboard.
void report_dead_letter(Runtime& runtime, std::string_view reason, std::string text);

// Logs an error in the C++ code around Janus, even after the node has stopped. Without a node, the
// line goes to standard error.
void log_for_host(Runtime* runtime, std::string const& line);
// Logs the first message that a thread sends to no actor, and the first one to a node that has
// stopped, because no running node reports those dead letters.
void report_send_without_node(Address to);

// Returns false for a request, whose caller would learn of its loss, and for a withdrawn message.
bool is_wanted_send(Envelope const& envelope) noexcept;
// Destroys the message and logs a warning. Its replies fail with ActorDead or MailboxFull.
void drop_undelivered(Address to, Envelope* envelope, Delivery why) noexcept;
// Drops a message that its sender believes to be delivered, and fires the monitors if the full
// mailbox is a grain's. The monitors on a plain actor do not fire, because they would report it as
// ended.
void drop_overflow(Address to, Envelope* envelope) noexcept;
// Destroys the message without a warning. Its replies fail with `reason`.
void drop_silently(Envelope* envelope, AskError const& reason) noexcept;

struct LoseEnvelope {
    void operator()(Envelope* envelope) const noexcept
    {
        drop_silently(envelope, AskError{AskError::NodeLost{}});
    }
};
/// Owns a message that is in no mailbox, because it is migrating with its grain. The message is
/// destroyed only if a node of that migration is lost, so its replies then fail with `NodeLost`.
using OwnedEnvelope = std::unique_ptr<Envelope, LoseEnvelope>;

// -- monitors on the receiver

/// The reason that a monitor reports for a dropped message.
inline ExitReason message_lost()
{
    return ExitReason{ExitReason::error{String("message_lost")}};
}

/// Returns whether the links to a grain carry this reason, as its monitors do.
inline bool breaks_links(ExitReason const& reason)
{
    return reason.is_abnormal() && reason != message_lost();
}

// LostMessages turns dropped sends into the signal `lost`, which fires the monitors on the
// receiver although the receiver has not ended. Any thread may use it.
class LostMessages {
public:
    /// Reports that a send to `receiver` may have been dropped. Unless the receiver is a grain,
    /// call it in a turn.
    static void report(Address receiver) noexcept;

private:
    using Key = std::tuple<Cell const*, std::uint32_t, std::uint32_t>;
    struct Pending : Timer {
        Key key;
        Address receiver;
        std::uint64_t next_monitor = 0; // follows all monitors from before the latest loss
    };

    static void fire(WheelEntry& timer) noexcept;

    Lock lock_;
    std::map<Key, Pending> pending_;
};

} // namespace janus::detail
