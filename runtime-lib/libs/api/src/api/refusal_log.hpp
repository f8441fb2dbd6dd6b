#pragma once
// RefusalLog counts the failures that clients get, and logs each kind of them at a limited rate.
// It has a limit of its own, so that a hostile caller cannot suppress other warnings. Any thread
// may use it.

#include <map>

#include "api/failure.hpp"
#include "seams/lock.hpp"

namespace janus::detail {

class RefusalLog {
public:
    explicit RefusalLog(Runtime& runtime) : runtime_(runtime) {}

    /// Ignores the errors of the program's own arms. `client` is the address of the client.
    void report(ApiFailure const& failure, String const& client);

private:
    struct Kind {
        Duration silent_until;
        std::int64_t unreported = 0;
    };

    Runtime& runtime_;
    Lock lock_;
    std::map<String, Kind> kinds_; // by the name or the message of the failure
};

} // namespace janus::detail
