#pragma once
// LostMessages turns dropped sends into the signal `lost`, which fires the monitors on the
// receiver although the receiver has not ended. Any thread may use it.

#include <map>
#include <tuple>

#include <janus/detail/message/address.hpp>
#include <janus/detail/message/timer.hpp>

#include "seams/lock.hpp"

namespace janus::detail {

/// The reason that a monitor reports for a dropped message.
inline ExitReason message_lost()
{
    return ExitReason{ExitReason::error{String("message_lost")}};
}

/// Returns whether the links to a grain carry this reason, as its monitors do.
inline bool breaks_links(ExitReason const& reason)
{
    return reason.is_abnormal() && reason != message_lost();
}

class LostMessages {
public:
    /// Reports that a send to `receiver` may have been dropped. Unless the receiver is a grain,
    /// call it in a turn.
    static void report(Address receiver) noexcept;

private:
    using Key = std::tuple<Cell const*, std::uint32_t, std::uint32_t>;
    struct Pending : Timer {
        Key key;
        Address receiver;
        std::uint64_t next_monitor = 0; // follows all monitors from before the latest loss
    };

    static void fire(WheelEntry& timer) noexcept;

    Lock lock_;
    std::map<Key, Pending> pending_;
};

} // namespace janus::detail
