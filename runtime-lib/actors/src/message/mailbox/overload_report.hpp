#pragma once
// OverloadReport counts the asks that fail with `Overloaded`, and logs the first of each period of
// overload. Any thread may use it.

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <utility>

#include <janus/values/time_values.hpp>

#include "seams/lock.hpp"

namespace janus::detail {

class Runtime;

class OverloadReport {
public:
    enum class Queue : std::uint8_t { mailbox, store, link };

    explicit OverloadReport(Runtime& runtime) : runtime_(runtime) {}

    /// Counts a refusal. If it is the first for this queue and `subject` in a minute, logs that
    /// "asks to `receiver()` fail, because `reason()`". The subject is an actor's type or a node.
    void add(Queue queue, std::string_view subject, std::function<std::string()> const& receiver,
             std::function<std::string()> const& reason);

    /// Returns a reason such as "they would wait 700 ms `where`, and the caller has 900 ms left".
    static std::string delay_text(std::string_view where, Duration delay, Duration time_left);

private:
    Runtime& runtime_;
    Lock lock_;
    std::map<std::pair<Queue, std::string>, Duration> last_refusals_;
};

} // namespace janus::detail
