#include "grain/grain_state.hpp"

#include <janus/codec.hpp>
#include <janus/detail/codec/state_parts.hpp>
#include <janus/error.hpp>

namespace janus::detail {

std::string GrainState::encoded()
{
    StateWriter writer(&unknown);
    object->encode(writer);
    reminders.write(writer);
    if (posts) {
        writer.write_field(StoredPosts::tag, posts->stored());
    }
    if (writer.failed()) {
        throw EscapedError(Error("StorageFailed", "the state nests too deep to be stored"));
    }
    return writer.take();
}

void GrainState::show(StateParts& parts)
{
    object->show(parts);
    reminders.show(parts);
    if (posts) {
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
    std::unique_ptr<std::string> const erased = std::move(erased_);
    if (erased) {
        row.contents.restart(std::move(*erased));
        newer_revision = 0;
    }
    std::optional<StoreWrite> write;
    if ((includes_changes || (erased && posts)) && has_changed(moment)) {
        row.contents.write(*this, moment, write.emplace());
        reminders_changed = false;
        write->next_reminder = reminders.earliest();
        if (posts) {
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
    erased_.reset();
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
}

void GrainState::erase(bool is_durable)
{
    object->construct();
    unknown = {};
    if (session != nullptr) {
        session->erase_unknown_fields();
    }
    reminders = {};
    reminders_changed = false;
    if (is_durable) {
        erased_ = std::make_unique<std::string>(encoded());
    }
    // Without its clock and its marks, the grain would take new posts for duplicates or vice versa.
    if (posts) {
        posts->mark_changed();
    }
}

PostState& GrainState::ensure_posts()
{
    if (!posts) {
        posts = std::make_unique<PostState>();
    }
    return *posts;
}

} // namespace janus::detail
