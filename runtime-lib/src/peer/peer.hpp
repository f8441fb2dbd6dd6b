#pragma once
// Peer represents another node as a local actor, whose cell is a proxy for all actors on that node.
// A message or signal for one of those actors reaches the peer as a signal, which the peer encodes
// and sends. The peer also delivers what the other node sends. Its turns never overlap, so only the
// state that senders read needs a lock.

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include <janus/detail/message/timer.hpp>

#include "actor/signal_body.hpp"
#include "message/shared_request.hpp"
#include "peer/bulk_lane.hpp"
#include "peer/frames.hpp"
#include "peer/incoming_calls.hpp"
#include "peer/pacing.hpp"
#include "peer/peers.hpp"
#include "peer/reliable_link.hpp"
#include "wire/message_codec.hpp"
#include "wire/references.hpp"

namespace janus::detail {

class Peer final : public SignalBody {
public:
    // No actor has this generation, so a reference to a remote actor never matches the peer itself.
    static constexpr std::uint32_t own_generation = 0;

    Peer(Cell& cell, Peers& peers, NodeId node, ReferenceTable& references);
    ~Peer() override;

    // -- any thread
    NodeId node() const noexcept { return node_; }
    // See NodeDirectory.
    bool can_accept(Address to, bool is_strict) noexcept;

    // -- only in the peer's turn
    void send_message(Address to, Envelope* envelope, std::int64_t delay = 0);
    void tell(Address grain, GrainControl control);
    void keep_until_acked(std::shared_ptr<void const> token);
    void joined(std::string address);
    void lost();
    // Called when the other node has connected and sent its handshake.
    void accepted(std::unique_ptr<Stream> stream, std::uint64_t number, Hello const& hello);
    // `stream` is null if the connection failed.
    void dialled(std::unique_ptr<Stream> stream);
    void read(std::uint64_t stream, std::string_view piece);
    void reply(std::uint64_t call, EncodedReply reply);
    IncomingCalls& incoming_calls() noexcept { return incoming_; }
    void mark_abandoned_calls() { has_abandoned_ = true; }

    // Counts what is in progress between the two nodes. Simulations read it between turns.
    struct Open {
        std::size_t bytes;    // sent but not yet acknowledged
        std::size_t calls;    // calls from this node
        std::size_t callers;  // calls from the other node
        std::size_t watching; // monitors of remote actors
        std::size_t watched;  // monitors that the other node holds
        std::size_t links;
    };
    Open open() const noexcept;
    bool has_monitor(std::uint64_t number) const { return watching_.contains(number); }
    bool is_member() const noexcept { return state_ == State::member; }

    // -- SignalBody
    std::string_view name() const noexcept override { return "node"; }
    Turn begin() override { return Turn::continues; }
    Turn handle(std::unique_ptr<Signal> signal) override;
    bool has_work() noexcept override;
    Turn work() override;

private:
    // A monitor between the two nodes. In `watched_`, `number` is the other node's number for it.
    struct Watch {
        Address watcher;
        Address target;
        std::uint64_t number = 0;
    };
    struct Link {
        Address here;
        Address there;
        friend bool operator==(Link const&, Link const&) = default;
    };

    void send_frame(Address to, std::string frame);
    void cancel_abandoned();
    void keep_calls(std::vector<RemoteCall> calls);
    void send_signal(Signal& signal);
    void reply_for_lost_node(Signal& signal);

    Hello hello() const;
    void dial();
    void disconnect();
    void read_frames(std::size_t max_frames);
    bool on_frame(Frame const& frame);
    void on_counted_frame(Frame const& frame);
    void on_piece(std::string_view piece);
    bool on_hello(Frame const& frame);
    bool resume_link(std::unique_ptr<Stream> stream, Hello const& hello);
    std::string described() const;
    void reject(Rejected what, std::string const& sent);
    void on_types(TypesFrame const& frame);
    void on_reply(ReplyFrame const& frame);
    bool on_message_head(std::string_view head);
    void on_message(std::string_view frame);
    void deliver(Envelope* envelope);
    void on_control_message(ControlFrame frame);
    // Resolves a name. A grain resolves to its address on the other node instead of its local cell.
    Address import_there(ActorName const& name);
    void on_signal(SignalFrame const& frame);
    void on_monitor(SignalFrame const& frame, Address target, Address watcher);
    void refuse_signal_there(SignalFrame::What reply, SignalFrame const& frame);

    std::size_t unacked_bytes() const { return reliable_link_.unacked_bytes() + bulk_.size(); }
    bool has_pending_work() const
    {
        return reliable_link_.bytes_to_ack() != 0 || !full_here_.empty() || has_abandoned_;
    }
    void flush();
    void publish_unacked_bytes();
    void drop_acked_tokens();
    void set_full_there(Address actor, bool is_full);
    void report_full(Address actor, ActorName const& name);
    void report_capacity();

    Peers& peers_;
    NodeId const self_;
    NodeId const node_;
    ReferenceTable& references_;
    std::uint32_t const former_generation_; // restored when the peer is destroyed
    std::string address_;
    enum class State : std::uint8_t { unknown, member, lost } state_ = State::unknown;

    bool has_sent_types_ = false;
    bool has_compared_types_ = false;
    ReliableLink reliable_link_;
    BulkLane bulk_;
    // Each token is kept until the link is acknowledged up to the given offset. The offset is
    // unknown while the bulk lane still has frames.
    std::vector<std::pair<std::optional<std::uint64_t>, std::shared_ptr<void const>>> tokens_;
    FrameReader pieces_; // reassembles the other node's large frames
    Pacing pacing_;
    bool is_awaited_ = false;           // a request or a reply is waiting to be written
    std::uint64_t stream_ = 0;          // the number of the current stream
    std::uint64_t attempt_ = 0;         // the other node's latest connection attempt
    std::unique_ptr<Stream> handshake_; // dialled, and waiting for the other handshake
    FrameReader reader_;
    bool has_unread_ = false;
    Timer redial_;
    std::int64_t redial_after_ = 0; // milliseconds; 0 if no redial is pending

    Timer soon_; // for delayed acknowledgements, full mailboxes and abandoned calls
    bool has_abandoned_ = false;
    bool waits_for_soon_ = false;

    // The head of the last message in each direction, because most messages repeat the previous
    // head.
    struct CachedHead {
        Address to;
        WireMessage const* type = nullptr;
        MessageHead head;
    } sent_, received_;

    struct Full {
        Address actor;
        ActorName name;
    };
    std::vector<Full> full_here_;
    std::atomic<std::size_t> unacked_bytes_{0};
    std::atomic<bool> has_full_there_{false};
    Lock full_lock_;
    std::vector<Address> full_there_;

    std::map<std::uint64_t, RemoteCall> calls_; // outgoing calls without a reply
    IncomingCalls incoming_{peers_.pending_replies_};
    std::map<std::uint64_t, Watch> watching_; // remote targets, by local monitor number
    std::map<std::uint64_t, Watch> watched_;  // local targets, by local monitor number
    std::vector<Link> links_;
};

// Runs `work(peer)` in the peer's turn. It may be called on any thread.
template <class F> void post_to_peer(Cell& cell, F work)
{
    auto call = make_call(
        [work = std::move(work)](Cell& own) mutable { work(static_cast<Peer&>(*own.body)); });
    post_call(Address{&cell, Peer::own_generation, 0}, std::move(call));
}

} // namespace janus::detail
