// TwoPhaseReplica ties a change of a session to a write of its grain's row. GrainSession loads,
// decodes and commits the session fields through such a replica, or through a local one.

#include "commit/grain_session.hpp"

#include <fmt/format.h>

#include <janus/bytes.hpp>
#include <janus/error.hpp>

#include "actor/cold_state.hpp"
#include "actor/failure.hpp"
#include "codec/encoded_fields.hpp"
#include "commit/grain_metrics.hpp"
#include "commit/grain_state.hpp"
#include "message/observation/simulation_observer.hpp"
#include "message/runtime.hpp"
#include "schema/state_types.hpp"
#include "task/until.hpp"

namespace janus::detail {

namespace {

// No field of a grain can have this name.
constexpr std::uint32_t session_layout_tag = field_tag("@layout");
// These bits of a write id name the turn, and the tools change only the others.
constexpr std::uint64_t turn_bits = (std::uint64_t{1} << 48) - 1;
// Each change sends the whole session in one frame, which must stay below the limit of a link. The
// limit also applies outside a cluster, so that a program does not start to fail when it joins one.
constexpr std::size_t max_session_bytes = std::size_t{16} << 20;

// Reading this as a record handles only the fields that the program does not know.
struct NoKnownFields {};

} // namespace

// -- The two-phase commit with the row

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

// -- The session of one grain

// Holds the session outside a cluster. The commit queue orders all accesses, because the next
// incarnation waits for earlier commits.
class GrainSession::LocalReplica final : public Replica {
public:
    void write(ReplicaWrite write, Done done) override
    {
        bytes = std::move(write.bytes);
        done(std::nullopt);
    }

    std::string bytes;
};

void GrainSession::use_local_replica()
{
    JANUS_ASSERT(grain_.runtime().find<SessionKeeper>() == nullptr);
    if (!has_local_copy()) {
        local_ = std::make_shared<LocalReplica>();
    }
    replica_ = local_;
    written_ = local_->bytes;
}

PolledTask<bool> GrainSession::open(std::uint64_t write_id)
{
    auto* const keeper = grain_.runtime().find<SessionKeeper>();
    if (keeper == nullptr) {
        use_local_replica();
        co_return true;
    }
    Completion<std::optional<std::string>> opening(grain_.cell());
    replica_ = keeper->open(grain_, opening.callback());
    std::optional<std::string> const bytes = co_await opening;
    written_ = bytes.value_or("");
    if (grain_.type().persist != Persist::never) {
        auto const replica = std::make_shared<TwoPhaseReplica>(replica_, written_, write_id);
        is_in_doubt_ = written_ != replica->committed();
        written_ = replica->committed();
        replica_ = replica;
    }
    co_return bytes.has_value();
}

// The layout is the session's first field. It keeps the session from being read as other types than
// it was written with.
std::string GrainSession::read_layout(StateReader& reader)
{
    StateTypes const* const types = state_->types;
    kept_layout_.clear();
    Bytes written;
    reader.read_field(session_layout_tag, written);
    if (types == nullptr || written.is_empty() || written.view() == types->encoded_session) {
        return {};
    }
    std::optional<Layout> const stored = Layout::decode(written.view());
    if (!stored) {
        return "this version of Janus does not know its layout";
    }
    if (auto const conflict = find_conflict(*stored, types->session, LayoutUse::state)) {
        return conflict->text();
    }
    kept_layout_ = merge_layouts(types->session, *stored).encoded(Layout::EnumCases::omitted);
    return {};
}

std::string GrainSession::decode(std::string_view bytes)
{
    StateReader reader(bytes);
    if (std::string conflict = read_layout(reader); !conflict.empty()) {
        return conflict;
    }
    GrainState const& state = *state_;
    for (auto const& field : state.hidden) {
        field->read_session(reader);
    }
    state.object->decode_session(reader);
    NoKnownFields rest;
    reader.read_record(rest);
    UnknownFields read = reader.take_unknown();
    StateWriter writer;
    if (!reader.failed() && !read.nested.empty()) {
        state.object->encode_session(writer);
    }
    unknown_ = make_keeper(std::move(read), writer.take(), state.types);
    return reader.reason();
}

// An atomic turn begins after a commit, so the last write has all fields.
void GrainSession::roll_back()
{
    decode(written_);
}

// `written_` stays as it was loaded, so that the first commit also replicates the values that the
// initialisers and `on_activate` have produced.
std::optional<std::string> GrainSession::restore()
{
    if (SimulationObserver* const sim_observer = grain_.runtime().sim_observer()) {
        sim_observer->restores_session(grain_.cell().cold_state->grain->grain_activation(),
                                       written_);
    }
    std::string const defaults = encoded();
    std::string const problem = decode(written_);
    if (problem.empty()) {
        return std::nullopt;
    }
    decode(defaults);
    grain_.runtime().get<GrainMetrics>().sessions_lost.increment("unreadable");
    return fmt::format("a session of {} cannot be read, and starts from its defaults: {}. Check an "
                       "upgrade with `janusc schema diff`",
                       grain_.type().name, problem);
}

// A grain with a session hibernates only outside a cluster (see `needs`), and only when
// all of its changes are committed.
void GrainSession::resume()
{
    use_local_replica();
    written_ = local_->bytes = encoded();
}

std::string GrainSession::encoded()
{
    StateWriter writer;
    if (StateTypes const* const types = state_->types) {
        bool const keeps = !unknown_.is_empty() && !kept_layout_.empty();
        writer.write_field(session_layout_tag,
                           Bytes(std::string_view(keeps ? kept_layout_ : types->encoded_session)));
    }
    GrainState const& state = *state_;
    for (auto const& field : state.hidden) {
        field->write_session(writer);
    }
    std::size_t const own_begin = writer.bytes().size();
    state.object->encode_session(writer);
    if (writer.failed()) {
        throw EscapedError(Error(
            "StorageFailed",
            "the session nests too deep to be replicated, or holds an error of more than 64 MiB "
            "or an enum value without a case"));
    }
    if (unknown_.is_empty()) {
        return writer.take();
    }
    follow_or_refuse(unknown_, std::string_view(writer.bytes()).substr(own_begin), state.types);
    // The layout changes when the last value with unknown fields is removed.
    return unknown_.is_empty() ? encoded() : with_unknown_fields(writer.bytes(), unknown_.fields());
}

void GrainSession::add_changes(Commit& commit)
{
    if (state_->is_untouched() && !is_in_doubt_) {
        return;
    }
    std::string bytes = encoded();
    if (!std::exchange(is_in_doubt_, false) && bytes == written_) {
        return;
    }
    if (bytes.size() > max_session_bytes) {
        std::string const message =
            fmt::format("the session of {} has {} bytes, but the limit is {}; keep large values in "
                        "stored fields",
                        grain_.text(), bytes.size(), max_session_bytes);
        throw EscapedError(Error("StorageFailed", String(message)));
    }
    written_ = bytes;
    if (SimulationObserver* const sim_observer = grain_.runtime().sim_observer()) {
        sim_observer->changes_session(grain_.cell().cold_state->grain->grain_activation(), bytes);
    }
    commit.replicas.push_back({replica_, std::move(bytes)});
}

std::optional<Duration> GrainSession::on_end(IncarnationEnd const& end)
{
    if (end.was_screening) {
        if (local_ != nullptr && local_->bytes.empty()) {
            local_.reset(); // this incarnation has made it, so no timer would end it
        }
    } else if (replica_ != nullptr && local_ != nullptr) {
        disarm(local_expiry_);
        arm(local_expiry_, grain_.cell(), (grain_.now() + session_lifetime).millis());
    }
    state_ = nullptr;
    replica_.reset();
    std::string().swap(written_);
    unknown_ = {};
    return std::nullopt;
}

// In a cluster, a session stays open for as long as the incarnation holds its replica.
bool GrainSession::needs(PartNeed what) const
{
    return what == PartNeed::cell &&
           (state_ != nullptr ? grain_.route() != nullptr : has_local_copy());
}

bool GrainSession::has_local_copy() const
{
    return local_ != nullptr && !local_expiry_.fired.load(std::memory_order_acquire);
}

} // namespace janus::detail
