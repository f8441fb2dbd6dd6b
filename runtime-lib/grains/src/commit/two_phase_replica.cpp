#include "commit/two_phase_replica.hpp"

#include <janus/bytes.hpp>
#include <janus/codec.hpp>

#include "codec/encoded_fields.hpp"

namespace janus::detail {

namespace {

// These bits of a write id name the turn, and the tools change only the others.
constexpr std::uint64_t turn_bits = (std::uint64_t{1} << 48) - 1;

} // namespace

std::uint64_t write_id_of_edit(std::uint64_t before, std::uint64_t random)
{
    return before == 0 ? random : before ^ ((random & ~turn_bits) | (turn_bits + 1));
}

TwoPhaseReplica::TwoPhaseReplica(std::shared_ptr<Replica> copies, std::string_view found,
                                 std::uint64_t write_id)
    : copies_(std::move(copies))
{
    Option<PreparedSession> prepared;
    FieldCursor fields(found);
    while (auto const field = fields.next()) {
        if (field->tag == PreparedSession::tag) {
            StateReader(field->bytes, Unknown::skip).read_field(PreparedSession::tag, prepared);
        } else {
            committed_ += field->bytes;
        }
    }
    committed_ += fields.rest(); // so that the session's decoder reports the damage
    if (prepared.is_some() && ((prepared->write_id ^ write_id) & turn_bits) == 0) {
        committed_ = prepared->fields.view();
    }
}

void TwoPhaseReplica::prepare(ReplicaWrite const& write, std::uint64_t write_id, Done done)
{
    StateWriter writer;
    writer.write_field(PreparedSession::tag,
                       PreparedSession{write_id, Bytes(std::string_view(write.bytes))});
    copies_->write({copies_, committed_ + writer.take()}, std::move(done));
}

void TwoPhaseReplica::write(ReplicaWrite write, Done done)
{
    committed_ = write.bytes;
    copies_->write({copies_, std::move(write.bytes)}, std::move(done));
}

} // namespace janus::detail
