#pragma once
// Represents callers on another node. A `Reply` that was received from that node completes an
// ordinary slot, whose listener sends the result back. These functions may be called on any thread.

#include <cstdint>

#include <janus/detail/wire/wire_type.hpp>
#include <janus/values/ask_error.hpp>

namespace janus::detail {

class ReferenceTable;

// Returns a new slot with one sender reference. The request's handler may add an owner reference.
ReplySlot* open_remote_caller(std::uint64_t call, ReplyWireType const& type, ReferenceTable& table);

// Releases a call for which no slot was opened. It fails unless its `Reply` has other copies.
void send_error(std::uint64_t call, AskError const& error, ReferenceTable& table);

} // namespace janus::detail
