#pragma once
// MessageReceiver decodes the messages from one other node and delivers them to local actors and
// grains. Use it only in the peer's turn.

#include <cstdint>
#include <string_view>

#include <janus/detail/message/envelope.hpp>

#include "peer/flow_control/mailbox_reports.hpp"
#include "peer/withdrawals.hpp"
#include "wire/message_codec.hpp"

namespace janus::detail {

class MessageReceiver {
public:
    MessageReceiver(PeerContext const& context, SendQueue& queue, MailboxReports& reports,
                    Withdrawals& withdrawals)
        : context_(context), queue_(queue), reports_(reports), withdrawals_(withdrawals)
    {}

    /// Handles the content of a message frame.
    void on_message(std::string_view frame);
    /// Reports the mailbox of the last receiver if it is full. Call it after a batch of frames. A
    /// run of messages to one receiver thus needs only one check.
    void check_mailbox();
    /// Logs how the two programs' message types differ, before the first message fails.
    void on_types(TypesFrame const& frame);
    void on_node_lost();

private:
    // The head of the last message, which applies to all messages that come without a head.
    struct LastHead {
        Address to;
        WireMessage const* type = nullptr;
        MessageHead head;
        bool has_reported_end = false;
    };

    bool on_head(std::string_view bytes);
    void report_if_send(std::string_view content) const;
    void refuse_for_ended_actor(std::string_view content);
    void deliver(DecodedMessage const& message);

    PeerContext const& context_;
    SendQueue& queue_;
    MailboxReports& reports_;
    Withdrawals& withdrawals_;
    LastHead last_;
    // What the messages since the last `check_mailbox` have done to the receiver's mailbox.
    enum class Growth : std::uint8_t { none, grown, overfilled } growth_ = Growth::none;
    std::size_t excess_bytes_ = 0; // the memory of those messages that exceeded the limits
    bool has_compared_types_ = false;
};

} // namespace janus::detail
