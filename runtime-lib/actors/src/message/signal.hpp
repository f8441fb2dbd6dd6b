#pragma once
// A Signal is a system message to a cell, such as a stop, a kill or a monitor notification. Signals
// have their own unbounded queue, which the turn checks before every message.

#include <cstdint>
#include <memory>

#include <janus/detail/memory/memory_pool.hpp>
#include <janus/detail/message/address.hpp>
#include <janus/values/errors/exit_reason.hpp>
#include <janus/values/pid.hpp>

namespace janus::detail {

class Call;

struct Signal : Pooled {
    enum class Kind : std::uint8_t {
        start,         // from the supervisor: make a new incarnation
        stop,          // accept no new messages, and end after the queued ones
        halt,          // from the supervisor: end after the running message, keep the mailbox
        notify_stop,   // announces a stop or its deadline; see `begin_stop_grace`
        kill,          // end now
        discard,       // from the supervisor: the cell is not needed any more
        started,       // to the supervisor: on_start has returned
        start_paused,  // to the supervisor: the start waits for something outside the child
        start_resumed, // to the supervisor: the start timeout begins again
        exited,        // to the supervisor: the incarnation is over
        monitor,       // notify `from` when this actor ends
        demonitor,     // remove the monitor `monitor`
        link,          // link this actor with `from`
        unlink,        // remove the link with `from`
        down,          // the actor `pid`, watched by `monitor`, has ended
        lost,          // fire the monitors below `monitor`; see LostMessages
        exit,          // the linked actor `pid` ended
        reached,       // the messages that came before the end marker `marker` are handled
        trim,          // drop the oldest messages until the limits are met
        call,          // run `work` in the cell's turn
        crash,         // run `work`, and crash the actor with the exception that it throws, if any
        interleave,    // handle `envelope`, though another message waits
        forward        // to a peer: send `envelope` to the remote actor `to`
    };

    explicit Signal(Kind what) : kind(what) {}

    Signal* next = nullptr;
    Address to; // set when it is posted
    Kind kind;
    bool is_admitted = false; // for `forward`: `try_send` has accepted the message
    Address from;
    Pid pid;
    std::uint64_t monitor = 0; // the number of the monitor concerned
    std::uint64_t marker = 0;  // for `down` and `reached`: the end marker, or 0
    std::int64_t due = 0; // for `halt` and `notify_stop`: when the actor is killed, in milliseconds
    ExitReason reason;
    std::shared_ptr<Call> work; // what `start`, `call` and `crash` do
    Envelope* envelope = nullptr;
};

// Work that runs in a cell's own turn.
class Call {
public:
    virtual ~Call() = default;
    virtual void run(Cell& cell) = 0;
    // Called instead of `run` if the cell's actor is gone.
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

// Posts a signal to `to` that is from, or about, `actor`.
void post_signal_about(Address to, Signal::Kind kind, Address actor, std::uint64_t monitor = 0,
                       ExitReason reason = {}) noexcept;
// Posts a signal from any thread. If the actor is gone, `refuse_signal` responds for it, for
// example with `down` and the reason `noproc`.
void post_signal(Address to, std::unique_ptr<Signal> signal) noexcept;
void refuse_signal(Signal& signal) noexcept;
// Works like `request_stop`, but waits for no commit, and accepts the reason `migrated`.
void post_stop(Address address, ExitReason reason) noexcept;
// Runs `work` in the cell's turn.
void post_call(Address to, std::shared_ptr<Call> work) noexcept;

// The sentinel in `Cell::signal_list` of a cell that accepts no signals.
inline Signal* const no_signals = reinterpret_cast<Signal*>(1);

// Puts an end marker (see signal.cpp) into the watcher's mailbox, and returns the marker's number.
// Call it in the watcher's turn.
std::uint64_t post_own_end_marker(Cell& watcher) noexcept;

} // namespace janus::detail
