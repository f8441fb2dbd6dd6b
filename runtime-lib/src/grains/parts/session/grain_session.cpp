#include "parts/session/grain_session.hpp"

#include <fmt/format.h>

#include <janus/codec.hpp>
#include <janus/error.hpp>

#include "activation/grain_host.hpp"
#include "commit/grain_metrics.hpp"
#include "message/simulation_observer.hpp"
#include "task/completion.hpp"

namespace janus::detail {

namespace {

// Each change sends the whole session in one frame, which must stay below the limit of a link. The
// limit also applies outside a cluster, so that a program does not start to fail when it joins one.
constexpr std::size_t max_session_bytes = std::size_t{16} << 20;

// Writing or reading this as a record handles only the fields that the program does not know.
struct NoKnownFields {};

} // namespace

// The commit queue orders all accesses, because the next incarnation waits for earlier commits.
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
    JANUS_ASSERT(grain_.host().sessions == nullptr);
    if (!must_be_kept()) {
        local_ = std::make_shared<LocalReplica>();
    }
    replica_ = local_;
    written_ = local_->bytes;
}

PolledTask<LoadedRow> GrainSession::load_with_row()
{
    LoadedRow loaded;
    loaded.result.status = StoreStatus::done;
    if (grain_.type().persist != Persist::never) {
        PolledTask<LoadedRow> loading = load_row(grain_);
        loaded = co_await loading;
    }
    SessionKeeper* const keeper = grain_.host().sessions;
    if (keeper == nullptr) {
        use_local_replica();
    } else if (loaded.result.status == StoreStatus::done) {
        Completion<std::optional<std::string>> opening(grain_.cell());
        replica_ = keeper->open(grain_, opening.callback());
        std::optional<std::string> bytes = co_await opening;
        loaded.result.status = bytes ? StoreStatus::done : StoreStatus::unavailable;
        written_ = std::move(bytes).value_or("");
    }
    co_return loaded;
}

// `written_` stays as it was loaded, so that the first commit also replicates the values that the
// initialisers and `on_activate` have produced.
void GrainSession::restore(Grain& object)
{
    if (SimulationObserver* const sim_observer = grain_.runtime().sim_observer()) {
        sim_observer->restores_session(activation_of(grain_.cell()), written_);
    }
    std::string const defaults = encoded(object);
    StateReader reader{std::string_view(written_)};
    object.decode_session(reader);
    NoKnownFields rest;
    reader.read_record(rest);
    if (!reader.failed()) {
        unknown_ = reader.take_unknown();
        return;
    }
    StateReader undoing{std::string_view(defaults)};
    object.decode_session(undoing);
    grain_.runtime().get<GrainMetrics>().sessions_lost.increment("unreadable");
    grain_.host().report_once(
        LogLevel::error,
        fmt::format("a session of {} cannot be read, and starts from its defaults: {}. Check an "
                    "upgrade with `janusc schema diff`",
                    grain_.type().name, reader.reason()));
}

// A grain with a session hibernates only outside a cluster (see `fits_hibernation`), and only when
// all of its changes are committed.
void GrainSession::resume(Grain& object)
{
    use_local_replica();
    written_ = local_->bytes = encoded(object);
}

std::string GrainSession::encoded(Grain& object)
{
    StateWriter writer(&unknown_);
    object.encode_session(writer);
    writer.write_record(NoKnownFields());
    if (writer.failed()) {
        throw EscapedError(Error(
            "StorageFailed",
            "the session nests too deep to be replicated, or holds an error of more than 64 MiB"));
    }
    return writer.take();
}

std::optional<ReplicaWrite> GrainSession::take_write(Grain& object)
{
    std::string bytes = encoded(object);
    if (bytes == written_) {
        return std::nullopt;
    }
    if (bytes.size() > max_session_bytes) {
        std::string const message =
            fmt::format("the session of {} has {} bytes, but the limit is {}; keep large values in "
                        "stored fields",
                        grain_.text(), bytes.size(), max_session_bytes);
        throw EscapedError(Error("StorageFailed", String(message)));
    }
    written_ = bytes;
    return ReplicaWrite{replica_, std::move(bytes)};
}

void GrainSession::end_incarnation()
{
    if (replica_ != nullptr && local_ != nullptr) {
        disarm(local_expiry_);
        arm(local_expiry_, grain_.cell(), (grain_.now() + session_lifetime).millis());
    }
    replica_.reset();
    std::string().swap(written_);
    unknown_ = {};
}

bool GrainSession::must_be_kept() const
{
    return local_ != nullptr && !local_expiry_.fired.load(std::memory_order_acquire);
}

} // namespace janus::detail
