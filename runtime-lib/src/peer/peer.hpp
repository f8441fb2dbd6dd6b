#pragma once
// Peer: another node, as an actor of this one. Its cell stands for all actors over there: a message
// or a signal to one of them is a signal to it, which it encodes and sends. What comes back it
// hands out here. It never runs at the same time as itself, so only what senders look at has a
// lock.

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
#include "peer/pacing.hpp"
#include "peer/peers.hpp"
#include "peer/reliable_link.hpp"
#include "wire/message_codec.hpp"
#include "wire/references.hpp"

namespace janus::detail {

class Peer final : public SignalBody {
public:
    // No actor has it, so a reference to one over there never matches the cell.
    static constexpr std::uint32_t own_generation = 0;

    Peer(Cell& cell, Peers& peers, NodeId node, ReferenceTable& references);
    ~Peer() override;

    // -- any thread
    NodeId node() const noexcept { return node_; }
    // See NodeDirectory.
    bool has_room(Address to, bool is_strict) noexcept;

    // -- in its own turn
    void send_message(Address to, Envelope* envelope, std::int64_t delay = 0);
    void tell(Address grain, GrainControl control);
    void keep_until_acked(std::shared_ptr<void const> token);
    void joined(std::string address);
    void lost();
    // The other node has dialled and said hello.
    void accepted(std::unique_ptr<Stream> stream, std::uint64_t number, Hello const& hello);
    // Null: nobody listens there.
    void dialled(std::unique_ptr<Stream> stream);
    void read(std::uint64_t stream, std::string_view piece);
    void reply(std::uint64_t call, EncodedReply reply);
    void mark_abandoned_calls() { has_abandoned_ = true; }

    // What is under way between the two nodes. For simulations, between turns.
    struct Open {
        std::size_t bytes;    // not yet confirmed
        std::size_t calls;    // made here
        std::size_t callers;  // of calls made there
        std::size_t watching; // monitors made here
        std::size_t watched;  // monitors made there
        std::size_t links;
    };
    Open open() const noexcept;
    bool has_monitor(std::uint64_t number) const { return watching_.contains(number); }
    bool is_member() const noexcept { return state_ == State::member; }

    // -- SignalBody
    std::string_view name() const noexcept override { return "node"; }
    Turn begin() override { return Turn::goes_on; }
    Turn handle(std::unique_ptr<Signal> signal) override;
    bool has_work() noexcept override;
    Turn work() override;

private:
    // A monitor over the border. `number` is the other side's, or ours, as the map says.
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
    // A grain as its cell on the other node.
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
    std::uint32_t const former_generation_; // of the cell
    std::string address_;
    enum class State : std::uint8_t { unknown, member, lost } state_ = State::unknown;

    bool has_sent_types_ = false;
    bool has_compared_types_ = false;
    ReliableLink reliable_link_;
    BulkLane bulk_;
    // With the end of the session that they wait for; none while large frames are still to go.
    std::vector<std::pair<std::optional<std::uint64_t>, std::shared_ptr<void const>>> tokens_;
    FrameReader pieces_; // the other side's
    Pacing pacing_;
    bool is_awaited_ = false;           // something that is not written yet
    std::uint64_t stream_ = 0;          // whose bytes count
    std::uint64_t attempt_ = 0;         // the other side's last
    std::unique_ptr<Stream> handshake_; // dialled, and without an answer yet
    FrameReader reader_;
    bool has_unread_ = false;
    Timer redial_;
    std::int64_t redial_after_ = 0; // milliseconds; 0: it is not waited for

    Timer soon_; // to confirm what no answer has, to look at full mailboxes and abandoned calls
    bool has_abandoned_ = false;
    bool waits_for_soon_ = false;

    // The last message in each direction: most are like the one before.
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

    std::map<std::uint64_t, RemoteCall> calls_;       // that wait for an answer from there
    std::map<std::uint64_t, SharedRequest> requests_; // from there, until they are answered
    std::map<std::uint64_t, Watch> watching_;         // of actors there, by our number
    std::map<std::uint64_t, Watch> watched_;          // of actors here, by our number
    std::vector<Link> links_;
};

// Runs `work(peer)` in its turn. Any thread.
template <class F> void post_to_peer(Cell& cell, F work)
{
    auto call = make_call(
        [work = std::move(work)](Cell& own) mutable { work(static_cast<Peer&>(*own.body)); });
    post_call(Address{&cell, Peer::own_generation, 0}, std::move(call));
}

} // namespace janus::detail
