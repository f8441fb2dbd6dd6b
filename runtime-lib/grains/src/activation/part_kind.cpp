// The table of the registered kinds of parts.

#include "activation/part_kind.hpp"

#include <array>

#include "values/assertion.hpp"

namespace janus::detail {

namespace {

// Threads may still read the table while the program exits, so it has no destructor.
constinit std::array<PartKind const*, 16> known_part_kinds{};
constinit std::size_t part_kind_count = 0;

} // namespace

void add_part_kind(PartKind const& kind)
{
    JANUS_ASSERT(part_kind_count < known_part_kinds.size());
    known_part_kinds[part_kind_count++] = &kind;
}

std::span<PartKind const* const> part_kinds()
{
    return {known_part_kinds.data(), part_kind_count};
}

PartKind const* kind_for_request(Envelope const& message)
{
    if (message.operations->is_for_runtime) {
        for (PartKind const* const kind : part_kinds()) {
            if (kind->role_of(message) != RequestRole::none) {
                return kind;
            }
        }
    }
    return nullptr;
}

RequestRole role_of_request(Envelope const& message)
{
    PartKind const* const kind = kind_for_request(message);
    return kind != nullptr ? kind->role_of(message) : RequestRole::none;
}

void read_hidden_fields(StateReader& reader, GrainState& state)
{
    for (PartKind const* const kind : part_kinds()) {
        kind->read_fields(reader, state);
    }
}

} // namespace janus::detail
