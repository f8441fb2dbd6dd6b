#pragma once
// Callers on another node: a reply that came from there answers a slot like any other, and a
// listener sends the answer on. Any thread.

#include <cstdint>

#include <janus/detail/wire/wire_type.hpp>
#include <janus/values/ask_error.hpp>

namespace janus::detail {

class ReferenceTable;

// Yields the first sending copy. Who handles the request may add an owner.
ReplySlot* open_remote_caller(std::uint64_t call, ReplyWireType const& type, ReferenceTable& table);

// For a call without a slot.
void send_error(std::uint64_t call, AskError const& error, ReferenceTable& table);

} // namespace janus::detail
