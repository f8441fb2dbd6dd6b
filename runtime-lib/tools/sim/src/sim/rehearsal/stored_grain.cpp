#include "sim/rehearsal/stored_grain.hpp"

#include <algorithm>

#include <fmt/format.h>

#include <janus/codec.hpp>
#include <janus/detail/codec/old_state.hpp>

#include "activation/grain_host.hpp"
#include "activation/types/schemas.hpp"
#include "codec/change_log.hpp"
#include "delivery/row_posts.hpp"
#include "delivery/stored_message.hpp"

namespace janus::detail::rehearsal {

namespace {

std::string folded_state(StoreRow const& row)
{
    std::string bytes = row.bytes;
    fold_changes(bytes);
    return bytes;
}

} // namespace

StoredGrain::StoredGrain(StoreKey const& row) : name(row)
{
    for (GrainType const* const known : program_grain_types()) {
        if (known->name == row.type && !known->key_text(row.key).empty()) {
            type = known;
        }
    }
}

StoredGrain::StoredGrain(GrainId const& id)
    : StoredGrain(StoreKey{id.type.to_std(), std::string(id.key.view())})
{}

StoreRow const& StoredGrain::row_in(Rows const& rows) const
{
    static StoreRow const absent;
    auto const found = rows.find(name);
    return found != rows.end() ? found->second : absent;
}

std::string StoredGrain::title() const
{
    return std::string(shown_name(name.type)) +
           (type != nullptr ? type->key_text(name.key) : "(…)");
}

Defect StoredGrain::defect(DefectKind kind, std::string text, std::string_view subject) const
{
    return {kind, name.type, std::move(text),
            fmt::format("{}\n{}\n{}\n{}", static_cast<int>(kind), name.type, subject, name.key)};
}

Defect StoredGrain::defect(DefectKind kind, StoredPost const& post, std::string_view text) const
{
    std::string_view const case_name = post.message.case_name.view();
    Defect made = defect(kind, fmt::format("{} {}", title_of(post), text),
                         fmt::format("{}\n{}", case_name, post.receiver.key.view()));
    made.place = fmt::format("{}.{}", protocol_of(post.message), case_name);
    return made;
}

std::string StoredGrain::title_of(StoredPost const& post) const
{
    return fmt::format("the post {} from {} to {}", text_of_message(post.message), title(),
                       StoredGrain(post.receiver).title());
}

std::vector<StoredGrain> grains_in(Rows const& rows)
{
    std::vector<StoredGrain> grains;
    for (auto const& [key, row] : rows) {
        if (row.has_state && !is_runtime_row_type(key.type)) {
            grains.emplace_back(key);
        }
    }
    return grains;
}

StoredPosts posts_in(StoreRow const& row)
{
    return decode_posts(folded_state(row)).unwrap_or(StoredPosts());
}

StoredReplies replies_in(StoreRow const& row)
{
    return decode_replies(folded_state(row)).unwrap_or(StoredReplies());
}

std::vector<Reminder> reminders_in(StoreRow const& row)
{
    std::vector<Reminder> all;
    if (row.has_fields()) {
        Reminders reminders;
        std::string const bytes = folded_state(row);
        StateReader reader(std::string_view(bytes), Unknown::skip);
        reminders.read(reader);
        reminders.for_each([&](Reminder reminder) { all.push_back(std::move(reminder)); });
    }
    return all;
}

StoredWorkflow workflow_in(StoreRow const& row)
{
    Option<StoredWorkflow> workflow;
    std::string const bytes = folded_state(row);
    StateReader(std::string_view(bytes), Unknown::skip).read_field(StoredWorkflow::tag, workflow);
    return std::move(workflow).unwrap_or(StoredWorkflow());
}

std::string protocol_of(StoredMessage const& message)
{
    std::string_view const names = message.type_names.view();
    return std::string(names.substr(0, names.find('\n')));
}

std::string fields_of(Grain const& object)
{
    StateWriter writer;
    object.encode(writer);
    return writer.take();
}

} // namespace janus::detail::rehearsal
