#include "commit/grain_state.hpp"

#include <janus/codec.hpp>
#include <janus/detail/codec/state_parts.hpp>
#include <janus/error.hpp>

namespace janus::detail {

std::string GrainState::encoded()
{
    return encode(used_posts());
}

std::string GrainState::encode(PostState const* with_posts)
{
    StateWriter writer(&unknown);
    object->encode(writer);
    reminders.write(writer);
    if (with_posts != nullptr) {
        writer.write_field(StoredPosts::tag, with_posts->stored());
    }
    if (writer.failed()) {
        throw EscapedError(
            Error("StorageFailed",
                  "the state nests too deep to be stored, or holds an error of more than 64 MiB"));
    }
    return writer.take();
}

void GrainState::show(StateParts& parts)
{
    object->show(parts);
    reminders.show(parts);
    if (used_posts() != nullptr) {
        parts.show(StoredPosts::tag, posts->stored());
    }
}

bool GrainState::has_changed(Moment moment)
{
    bool const must_write = reminders_changed || (posts && posts->is_changed());
    if (is_untouched && !must_write) {
        return false;
    }
    return row.contents.has_changed(*this, moment) || must_write;
}

// The changes that followed an `erase` replace the row instead of leaving it erased.
std::optional<StoreWrite> GrainState::take_write(Moment moment, bool includes_changes)
{
    std::unique_ptr<Erasure> const erased = std::move(erased_);
    if (erased) {
        if (posts) {
            posts->unstored_fields = erased->fields;
        }
        row.contents.restart(std::move(erased->fields));
        newer_revision = 0;
    }
    std::optional<StoreWrite> write;
    bool const has_seen_values = unstored_values == UnstoredValues::seen;
    if ((includes_changes || (erased && used_posts() != nullptr)) &&
        (has_seen_values || has_changed(moment))) {
        if (has_seen_values) {
            row.contents.restart({}); // only a snapshot includes values that have not changed
        }
        row.contents.write(*this, moment, write.emplace());
        reminders_changed = false;
        write->next_reminder = reminders.earliest();
        if (stores_only_posts() && (has_seen_values || !reminders.is_empty() ||
                                    *posts->unstored_fields != encode(nullptr))) {
            posts->unstored_fields.reset();
        }
        if (!stores_only_posts()) {
            unstored_values = UnstoredValues::none;
        }
        if (used_posts() != nullptr) {
            posts->note_written();
            write->next_reminder = posts->stored().next_activation(write->next_reminder);
        }
    } else if (erased) {
        write.emplace().erase = true;
    }
    return write;
}

void GrainState::reload()
{
    StateReader reader{std::string_view(row.contents.rewind())};
    if (auto const erased = std::move(erased_)) {
        unstored_values = erased->unstored_before;
    }
    reminders = {};
    reminders.read(reader);
    if (posts) {
        // The field is read only so that it does not count as unknown. The program can have changed
        // it only by posting.
        StoredPosts written;
        reader.read_field(StoredPosts::tag, written);
        posts->discard_unwritten();
    }
    object->decode(reader);
    unknown = reader.take_unknown();
    if (posts && row.stored_at.is_none()) {
        posts->unstored_fields = encode(nullptr);
    }
}

void GrainState::erase(bool is_durable)
{
    UnstoredValues const unstored_before = erased_ ? erased_->unstored_before : unstored_values;
    object->construct();
    unstored_values = UnstoredValues::none;
    unknown = {};
    if (session != nullptr) {
        session->erase_unknown_fields();
    }
    reminders = {};
    reminders_changed = false;
    if (is_durable) {
        erased_ = std::make_unique<Erasure>(Erasure{encode(nullptr), unstored_before});
    }
    // Without its clock and its marks, the grain would take new posts for duplicates or vice versa.
    if (used_posts() != nullptr) {
        posts->mark_changed();
    }
}

PostState& GrainState::ensure_posts()
{
    if (!posts) {
        posts = std::make_unique<PostState>();
        if (row.stored_at.is_none()) {
            posts->unstored_fields = row.contents.rewind();
        }
    }
    return *posts;
}

void GrainState::begin(std::string_view loaded)
{
    row.contents.begin(*this, loaded);
    if (posts && !posts->is_changed() && row.stored_at.is_none()) {
        posts->unstored_fields = encode(nullptr);
    }
}

bool GrainState::defer_changes()
{
    if (is_erased() || !row.contents.has_changed(*this, Moment::mid_turn)) {
        return false;
    }
    row.contents.restart(encoded());
    return true;
}

void GrainState::note_varying_field_used()
{
    if (is_erased() || row.stored_at.is_none()) {
        unstored_values = UnstoredValues::seen;
    }
}

} // namespace janus::detail
