#pragma once
// Site runs the nodes of the program, in the simulator or on real threads and sockets. The callers
// run on the main thread in both cases. Whatever happens on a node reaches them through `post`, and
// is handled only while they wait, so they need no locks.

#include <condition_variable>
#include <deque>
#include <map>
#include <mutex>
#include <set>

#include <janus/system.hpp>

#include "board.hpp"
#include "sim/world.hpp"

namespace caller_workload {

using janus::Duration;

/// Only a failing run waits this long. It is also the time for which our clients repeat a call.
inline constexpr Duration max_wait = janus::seconds(30);

class Site final : janus::Log, janus::Output {
public:
    /// A real site keeps its files in `folder`.
    Site(Plan const& plan, std::string const& folder, bool is_verbose);

    /// Makes the main thread call the function while it waits. Any thread may call this.
    void post(std::function<void()> function);
    /// Returns false if the condition does not hold within the limit.
    bool wait_until(std::function<bool()> const& holds, Duration limit = max_wait);
    void pass(Duration time);
    Duration now();
    void trace(std::string_view line);

    void start(std::size_t node, janus::Behaviour behaviour);
    /// Calls the function in an actor of the node, and does not wait for it.
    void run_on(std::size_t node, std::function<void()> function);
    std::int64_t port_of(std::size_t node) const { return ports_.at(node); }
    janus::StoreRow read_row(BoardName const& board);
    /// Returns how often the program has reported the event; see `ProgramObserver`.
    int count(std::string const& event) { return event_counts_[event]; }
    /// Makes `identify` refuse the token from now on. It also refuses the token "expired", cannot
    /// reach an actor for "outage", and panics for "panic". Any other token is the caller's id.
    void revoke(std::string const& token);
    /// Stops a simulation, and returns the invariant that it has violated, or an empty string.
    std::string finish();

    /// Is called on the main thread whenever it has handled what was posted.
    std::function<void()> on_step = [] {};

private:
    janus::ActorSystem& system_of(std::size_t node);
    void start_simulation(janus::detail::ProgramTypes const& types);
    void start_real_nodes(janus::detail::ProgramTypes const& types, std::string const& folder);
    janus::Behaviour serve(std::size_t node);
    janus::Task<janus::Result<janus::Caller, janus::Error>> identify(janus::HttpRequest request);

    void write(janus::LogLevel, std::string_view line) noexcept override { trace(line); }
    bool shows_backtrace(std::string_view) const noexcept override { return false; }
    void standard(std::string_view text) override { trace(text); }
    void error(std::string_view text) override { trace(text); }
    void flush() override {}

    Plan const& plan_;
    bool const is_verbose_;
    std::chrono::steady_clock::time_point const real_start_ = std::chrono::steady_clock::now();
    std::map<std::size_t, std::int64_t> ports_;
    std::map<std::string, int> event_counts_;

    std::mutex lock_; // guards `posted_` and `revoked_`
    std::condition_variable has_posted_;
    std::deque<std::function<void()>> posted_;
    std::set<std::string> revoked_;

    janus::detail::SimEvents events_;
    janus::detail::ManualClock clock_;
    std::optional<janus::detail::World> world_;
    std::deque<janus::ActorSystem> real_nodes_;
};

} // namespace caller_workload
