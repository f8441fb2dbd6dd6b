// Finds out what this version makes of each row and of each pending post.

#include <fmt/format.h>

#include "activation/grain_host.hpp"
#include "actor/failure.hpp"
#include "commit/grain_state.hpp"
#include "delivery/stored_message.hpp"
#include "sim/rehearsal/steps.hpp"
#include "sim/rehearsal/successor.hpp"
#include "store/checksum.hpp"

namespace janus::detail::rehearsal {

namespace {

class GrainLoading final : Successor {
public:
    GrainLoading(Snapshot const& snapshot, std::uint64_t seed, Options const& options)
        : Successor(snapshot, seed, options), snapshot_(snapshot)
    {}

    StepResult run()
    {
        std::vector<StoredGrain> const grains = grains_in(snapshot_.rows);
        activate_each(grains);
        for (StoredGrain const& grain : grains) {
            if (grain.type != nullptr && !result_.grains.contains(grain.name)) {
                report_unreadable(grain);
            }
        }
        world().node(0).run([&] {
            for (StoredGrain const& grain : grains) {
                StoredPosts const posts = posts_in(grain.row_in(snapshot_.rows));
                for (auto const& entry : posts.outbox) {
                    read_post(grain, std::get<1>(entry));
                }
            }
        });
        result_.snapshot.rows.merge(rows());
        result_.snapshot.time_ms = snapshot_.time_ms;
        return std::move(result_);
    }

private:
    // The work of a row stays overdue here, so the scan would load its grain again and again.
    bool shows_due_rows() const override { return false; }

    // The exception ends the activation before a hook or pending work can change the values.
    void on_restore(GrainContext const& grain, GrainState& state, StoreRow const& row) override
    {
        result_.grains[name_of(grain)] = {grain.text(), fields_of(*state.object), row.has_fields()};
        if (row.has_fields()) {
            StoreRow& written = result_.snapshot.rows[name_of(grain)] = row;
            state.unstored_values = UnstoredValues::seen; // This forces a write of the whole state.
            written.bytes = state.take_write(Moment::at_rest, true).value().bytes.str();
            written.checksum = checksum_of(written.bytes);
            written.revision = std::max(row.revision, grain.type().revision);
            ++written.etag;
        }
        throw PropagatedExit{ExitReason{ExitReason::shutdown{}}};
    }

    void on_warning(StoredGrain const& grain, std::string_view line) override
    {
        causes_[grain.name] = cause_in(line, grain);
    }

    // The log does not repeat a cause that many rows share.
    void report_unreadable(StoredGrain const& grain)
    {
        std::string const& cause = causes_[grain.name];
        result_.grains[grain.name].title = grain.title();
        result_.defects.push_back(grain.defect(DefectKind::unreadable_grain,
                                               fmt::format("{} cannot be loaded{}{}", grain.title(),
                                                           cause.empty() ? "" : ": ", cause)));
    }

    void read_post(StoredGrain const& sender, StoredPost const& post)
    {
        StoredGrain const receiver(post.receiver);
        for (StoredGrain const* const grain : {&sender, &receiver}) {
            if (grain->type != nullptr) {
                result_.grains[grain->name].is_in_post = true;
            }
        }
        if (post.outcome.is_some()) {
            return; // It becomes a dead letter if `on_returned` cannot read it.
        }
        if (post.kind == PostKind::notice && receiver.type != nullptr) {
            return; // A part reads it, and `work` reports it if none does.
        }
        LoadedMessage loaded{nullptr, "this version has no such grain"};
        if (receiver.type != nullptr) {
            loaded =
                load_message(host().runtime(), post.message, protocols_of(*receiver.type->kind));
        }
        if (loaded.envelope == nullptr) {
            result_.defects.push_back(sender.defect(DefectKind::unreadable_post, post,
                                                    "is refused, because " + loaded.reason));
        } else if (Bytes const reread = store_post(*loaded.envelope).bytes;
                   reread != post.message.bytes) {
            result_.reread_posts.push_back({sender.title_of(post), protocol_of(post.message),
                                            std::string(post.message.bytes.view()),
                                            std::string(reread.view())});
        }
    }

    Snapshot const& snapshot_;
    std::map<StoreKey, std::string> causes_; // the last warning of each grain
    StepResult result_;
};

} // namespace

StepResult load_grains(Snapshot const& snapshot, std::uint64_t seed, Options const& options)
{
    return (new GrainLoading(snapshot, seed, options))->run();
}

} // namespace janus::detail::rehearsal
