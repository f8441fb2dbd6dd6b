#pragma once
// A KeyObserver in a slot of the runtime is notified of each `ask` with a key, so that a rehearsal
// can repeat the call in another version of the program. A real run has none.

#include <janus/detail/message/address.hpp>
#include <janus/string.hpp>

namespace janus::detail {

struct StoredMessage;

class KeyObserver {
public:
    /// Called in the turn of the caller, before the first attempt.
    virtual void on_call(Address grain, String const& key, StoredMessage const& message) = 0;

protected:
    ~KeyObserver() = default;
};

} // namespace janus::detail
