#pragma once
// Signal: a system message to a cell: stop, kill, restart, exits of children, monitors. Signals
// have a lane of their own, are never refused, and are looked at before every message.

#include <cstdint>
#include <memory>

#include <janus/detail/memory/memory_pool.hpp>
#include <janus/detail/message/address.hpp>
#include <janus/values/exit_reason.hpp>
#include <janus/values/pid.hpp>

namespace janus::detail {

class Call;

struct Signal : Pooled {
    enum class Kind : std::uint8_t {
        start,       // from the supervisor: make a new incarnation
        stop,        // no new messages; end when those queued are handled
        halt,        // from the supervisor: end after the running message, keep the mailbox
        notify_stop, // a stop will come, or to a task: has come; see `begin_stop_grace`
        kill,        // end now
        discard,     // from the supervisor: the cell is not needed any more
        started,     // to the supervisor: on_start has returned
        exited,      // to the supervisor: the incarnation is over
        monitor,     // tell `from` when this actor ends
        demonitor,   //
        link,        // couple this actor with `from`
        unlink,      //
        down,        // the actor `pid`, which `monitor` is about, ended
        exit,        // the linked actor `pid` ended
        reached,     // the messages that came before the end marker `marker` are handled
        trim,        // drop the oldest messages that are too many
        call,        // run `work` in the cell's turn
        interleave,  // handle `envelope`, though another message waits
        forward      // to a peer: `envelope` is for the actor `to` over there
    };

    explicit Signal(Kind what) : kind(what) {}

    Signal* next = nullptr;
    Address to; // set when it is posted
    Kind kind;
    Address from;
    Pid pid;
    std::uint64_t monitor = 0; // which one it is about
    std::uint64_t marker = 0;  // of `down` and `reached`; 0 is none
    std::int64_t due = 0;      // of `halt` and `notify_stop`: when the actor is ended anyhow
    ExitReason reason;
    std::shared_ptr<Call> work; // what `start` and `call` do
    Envelope* envelope = nullptr;
};

// Something to do in a cell's own turn.
class Call {
public:
    virtual ~Call() = default;
    virtual void run(Cell& cell) = 0;
    // The cell is gone.
    virtual void refuse() noexcept {}
};

// A call that runs `work(cell)`, and does nothing if the cell is gone.
template <class F> std::shared_ptr<Call> make_call(F work)
{
    class Work final : public Call {
    public:
        explicit Work(F function) : work_(std::move(function)) {}
        void run(Cell& cell) override { work_(cell); }

    private:
        F work_;
    };
    return std::make_shared<Work>(std::move(work));
}

// What `to` is told of `actor`, or asked by it.
void post_signal_about(Address to, Signal::Kind kind, Address actor, std::uint64_t monitor = 0,
                       ExitReason reason = {}) noexcept;
// Any thread. A signal to an actor that is gone is answered in its place (`down` with noproc).
void post_signal(Address to, std::unique_ptr<Signal> signal) noexcept;
void refuse_signal(Signal& signal) noexcept;
// Runs `work` in the cell's turn.
void post_call(Address to, std::shared_ptr<Call> work) noexcept;

// Does not occur as an address: the cell takes no signals.
inline Signal* const no_signals = reinterpret_cast<Signal*>(1);

} // namespace janus::detail
