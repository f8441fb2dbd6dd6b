#pragma once
// Dead letters are messages that cannot be delivered. Their replies fail with the reason, and a
// rate-limited warning is logged.

#include <janus/detail/message/address.hpp>
#include <janus/values/ask_error.hpp>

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
// Drops a message that its sender has taken for delivered, and fires the monitors if the full
// mailbox is a grain's. Those on a plain actor stay, because they would report it as ended.
void drop_overflow(Address to, Envelope* envelope) noexcept;
// Destroys the message without a warning. Its replies fail with `reason`.
void drop_silently(Envelope* envelope, AskError const& reason) noexcept;

} // namespace janus::detail
