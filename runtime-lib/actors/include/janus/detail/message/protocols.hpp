#pragma once
// Protocols lists the message types that an actor accepts, so that a lookup by name can check the
// type of the reference that it returns.

#include <algorithm>
#include <vector>

#include <janus/detail/message/envelope.hpp>
#include <janus/detail/message/message.hpp>

namespace janus::detail {

using Protocols = std::vector<PayloadOperations const*>;

inline Protocols protocols_in(std::initializer_list<PayloadOperations const*> listed)
{
    return listed;
}

// Lists the protocols of the message type `M`. Only a OneOf has more than one.
template <class M> struct ProtocolsOf {
    static Protocols list() { return detail::protocols_in({&payload_operations<M>}); }
};
template <class... Messages> struct ProtocolsOf<OneOf<Messages...>> {
    static Protocols list() { return detail::protocols_in({&payload_operations<Messages>...}); }
};

// Returns whether each of the `wanted` protocols is among the `known` ones.
inline bool takes_all(Protocols const& known, Protocols const& wanted)
{
    return std::all_of(wanted.begin(), wanted.end(), [&](auto const* one) {
        return std::find(known.begin(), known.end(), one) != known.end();
    });
}

} // namespace janus::detail
