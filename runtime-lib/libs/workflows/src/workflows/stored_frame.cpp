#include "workflows/stored_frame.hpp"

#include <algorithm>
#include <map>

#include <janus/codec.hpp>

#include "codec/encoded_fields.hpp"
#include "workflows/stored_workflow.hpp"

namespace janus::detail {

namespace {

std::string_view content_of_field(std::string_view record, std::uint32_t tag)
{
    return find_encoded_field(record, tag).content.value_or("");
}

bool has_foreign_variables(std::string_view state)
{
    std::string_view const map = content_of_field(content_of_field(state, StoredWorkflow::tag),
                                                  field_tag(StoredWorkflow::foreign_key));
    return !map.empty() && !encoded_elements(map).empty();
}

class FrameFitter {
public:
    FrameFitter(StateTypes const& types, RowReceiver const& receiver, Layout stored)
        : own_frame_(LayoutType(types.fields).member(StateTypes::frame_tag)), receiver_(receiver),
          initial_fields_(receiver.encode ? receiver.encode() : std::string()),
          stored_(std::move(stored))
    {
        readable_.root = readable_.add(LayoutForm::record);
    }

    StoreRow run(StoreRow row, StoredWorkflow workflow)
    {
        std::string_view const frame = content_of_field(row.bytes, StateTypes::frame_tag);
        HashMap<String, StoredVariable> const foreign = std::exchange(workflow.foreign, {});
        for (Set<String> const& names : {workflow.variables, workflow.set_aside}) {
            for (String const& name : names) {
                std::uint32_t const tag = field_tag(name.view());
                StoredVariable const variable =
                    foreign.get(name).unwrap_or(variable_in_frame(frame, tag));
                if (variable.field.view().empty()) {
                    workflow.variables.remove(name);
                } else if (!try_take(tag, variable)) {
                    workflow.foreign.set(name, variable);
                }
            }
        }
        row.bytes = fitted_bytes(row.bytes, workflow);
        row.layout = fitted_layout();
        return row;
    }

private:
    StoredVariable variable_in_frame(std::string_view frame, std::uint32_t tag) const
    {
        LayoutType const type = LayoutType(stored_).member(StateTypes::frame_tag).member(tag);
        return {Bytes(find_encoded_field(frame, tag).bytes),
                Bytes(std::string_view(merge_layouts(type, type).encoded()))};
    }

    bool try_take(std::uint32_t tag, StoredVariable const& variable)
    {
        std::optional<Layout> const layout = Layout::decode(variable.layout.view());
        if (!layout || !own_frame_.has_member(tag) ||
            find_conflict(*layout, own_frame_.member(tag), LayoutUse::state)) {
            return false;
        }
        std::string fields;
        append_counted_field(fields, StateTypes::frame_tag, variable.field.view());
        if (receiver_.decode && !receiver_.decode(fields)) {
            return false;
        }
        taken_[tag] = variable.field.view();
        Layout::Id const type = readable_.add_copy(*layout);
        readable_.members_of(readable_.root).push_back({tag, type});
        return true;
    }

    std::string fitted_bytes(std::string_view state, StoredWorkflow const& workflow) const
    {
        std::string frame;
        std::string_view const initial = content_of_field(initial_fields_, StateTypes::frame_tag);
        for (Layout::Member const& member : own_frame_.members()) {
            auto const taken = taken_.find(member.tag);
            frame += taken != taken_.end() ? std::string_view(taken->second)
                                           : find_encoded_field(initial, member.tag).bytes;
        }
        std::string bytes;
        FieldCursor fields(state);
        while (auto const field = fields.next()) {
            if (field->tag == StateTypes::frame_tag) {
                append_counted_field(bytes, field->tag, frame);
            } else if (field->tag == StoredWorkflow::tag) {
                StateWriter writer;
                writer.write_field(field->tag, workflow);
                bytes += writer.bytes();
            } else {
                bytes += field->bytes;
            }
        }
        return bytes.append(fields.rest());
    }

    // The frame gets the program's types, and keeps those of the unknown fields inside variables.
    std::string fitted_layout()
    {
        if (LayoutType(stored_).has_member(StateTypes::frame_tag)) {
            Layout::Id const frame = stored_.add_copy(merge_layouts(own_frame_, readable_));
            std::ranges::find(stored_.members_of(stored_.root), StateTypes::frame_tag,
                              &Layout::Member::tag)
                ->type = frame;
        }
        return merge_layouts(stored_, stored_).encoded();
    }

    LayoutType const own_frame_;
    RowReceiver const& receiver_;
    std::string const initial_fields_;
    Layout stored_;
    Layout readable_;                            // a record with the stored types of `taken_`
    std::map<std::uint32_t, std::string> taken_; // the encoded variables that the program can read
};

} // namespace

std::optional<StoreRow> fit_frame(StoreRow const& row, StateTypes const& types,
                                  RowReceiver const& receiver)
{
    if (!types.is_workflow ||
        (row.layout == types.encoded_fields && !has_foreign_variables(row.bytes))) {
        return std::nullopt;
    }
    std::optional<Layout> stored = Layout::decode(row.layout);
    Option<StoredWorkflow> workflow;
    StateReader hidden(std::string_view(row.bytes), Unknown::skip);
    hidden.read_hidden_field(StoredWorkflow::tag, workflow);
    if (!stored || hidden.failed()) {
        return std::nullopt;
    }
    return FrameFitter(types, receiver, *std::move(stored))
        .run(row, std::move(workflow).unwrap_or(StoredWorkflow()));
}

} // namespace janus::detail
