#pragma once
// WorkThread calls a function on a dedicated thread as long as the function returns true, and then
// sleeps until `notify`. The destructor waits until all work is done.

#include <functional>
#include <thread>

#include "seams/threads.hpp"

namespace janus::detail {

class WorkThread {
public:
    explicit WorkThread(std::function<bool()> run);
    ~WorkThread() { stop(); }
    WorkThread(WorkThread const&) = delete;
    WorkThread& operator=(WorkThread const&) = delete;

    // Signals that there may be new work. Any thread may call it.
    void notify() noexcept { wakes_.wake_one(); }
    // Waits until all work is done, and ends the thread. Later notifications have no effect.
    void stop();

private:
    void loop();

    std::function<bool()> run_;
    EventCount wakes_;
    std::atomic<bool> stopping_{false};
    std::thread thread_;
};

} // namespace janus::detail
