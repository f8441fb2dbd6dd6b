#include "sim/rehearsal/action.hpp"

#include <fmt/format.h>

#include <janus/detail/codec/archive_error.hpp>
#include <janus/detail/node/run_on.hpp>
#include <janus/detail/wire/wire_message.hpp>

#include "delivery/stored_message.hpp"
#include "parts/keys/normal_form.hpp"
#include "sim/message_text.hpp"
#include "wire/message_codec.hpp"

namespace janus::detail::rehearsal {

namespace {

using ActionValues = std::map<std::string, ActionValue>;

// This bounds the recursion into a deeply nested value, whose rest then counts as one part.
constexpr std::size_t max_value_path = 500;

void add_action_values(ActionValues& all, std::string const& path, void* value,
                       WireType const& type);

// Paths consist of tags, so that they are the same after a field has been renamed with `@was`.
class ActionParts final : public PartVisitor {
public:
    ActionParts(ActionValues& all, std::string path, bool is_list)
        : all_(all), path_(std::move(path)), is_list_(is_list)
    {}

    void field(std::string_view name, void* value, WireType const& type) override
    {
        add_action_values(all_, fmt::format("{}.{}", path_, field_tag(name)), value, type);
    }
    // The content of an option has the path of the option, because a field may become optional.
    bool element(void* value, WireType const& type) override
    {
        add_action_values(all_, is_list_ ? fmt::format("{}[{}]", path_, elements_++) : path_, value,
                          type);
        return true;
    }

private:
    ActionValues& all_;
    std::string const path_;
    bool const is_list_;
    std::size_t elements_ = 0;
};

void add_action_values(ActionValues& all, std::string const& path, void* value,
                       WireType const& type)
{
    if (type.form == WireForm::none || type.form == WireForm::reply ||
        type.form == WireForm::actor || type.form == WireForm::pid) {
        return; // These have no meaning outside their process.
    }
    std::string& own = all[path].bytes;
    if (type.form == WireForm::string) {
        own = static_cast<String const*>(value)->to_std();
    } else if (type.show == nullptr || type.is_map || type.is_set || path.size() > max_value_path) {
        own = normal_form_of(value, type);
    } else {
        bool const is_list = type.form == WireForm::sequence || type.form == WireForm::array;
        if (type.form == WireForm::sum) {
            own = std::to_string(type.cases[type.count(value)]);
        } else if (is_list || (type.form == WireForm::option && type.count(value) == 0)) {
            own = fmt::format("{} elements", type.count(value));
        }
        ActionParts parts(all, path, is_list);
        try {
            type.show(value, parts);
        } catch (ArchiveError const&) { // from the `save` of a C++ class
            own = "not encodable";
        }
    }
}

// Returns the values of the message's case as a version that lacks its fields would leave them.
ActionValues default_values_of(Envelope& message)
{
    ActionValues defaults;
    WireMessage const& wire = *message.operations->wire;
    if (wire.type.form != WireForm::sum || wire.type.make == nullptr || wire.create == nullptr) {
        return defaults;
    }
    if (OwnedEnvelope const empty{make_default_message(wire)}) {
        ActionParts parts(defaults, "", false);
        try {
            wire.type.make(empty->payload(), wire.type.count(message.payload()), parts);
        } catch (Panic const&) {
            defaults.clear();
        }
    }
    return defaults;
}

} // namespace

Action action_of_message(std::string_view verb, StoredGrain const* receiver, Envelope& message)
{
    Action action{fmt::format("{} {}", verb, receiver != nullptr ? receiver->name.type : ""),
                  fmt::format("{} {} to {}", verb, describe_message(message),
                              receiver != nullptr ? receiver->title() : "an actor")};
    add_action_values(action.values, "", message.payload(), message.operations->wire->type);
    ActionValues const defaults = default_values_of(message);
    for (auto& [path, value] : action.values) {
        auto const initial = defaults.find(path);
        value.may_be_absent = initial == defaults.end() || initial->second.bytes == value.bytes;
    }
    action.values["receiver"] = {receiver != nullptr ? receiver->name.key : ""};
    return action;
}

Action action_of_stored_message(std::string_view verb, StoredGrain const& receiver,
                                StoredMessage const& message)
{
    if (receiver.type != nullptr) {
        LoadedMessage const loaded =
            load_message(current_runtime(), message, protocols_of(*receiver.type->kind));
        if (loaded.envelope != nullptr) {
            return action_of_message(verb, &receiver, *loaded.envelope);
        }
    }
    return {fmt::format("{} {}", verb, receiver.name.type),
            fmt::format("{} {} to {}", verb, text_of_message(message), receiver.title()),
            {{"receiver", {receiver.name.key}}, {"bytes", {std::string(message.bytes.view())}}}};
}

Action action_of_result(void const* value, WireType const& type)
{
    Action action{"returns", "returns"};
    if (value != nullptr && &type != &wire_type<Unit>) {
        action.text += ' ' + describe_value(value, type);
        add_action_values(action.values, "", const_cast<void*>(value), type);
    }
    return action;
}

Action action_of_text(std::string kind, std::string text, std::string_view content)
{
    Action action{std::move(kind), std::move(text)};
    for (std::size_t begin = 0; begin < content.size();) {
        std::size_t const end = std::min(content.find_first_of(",&/ \n", begin), content.size());
        std::string const position = std::to_string(action.values.size());
        action.values[position] = {std::string(content.substr(begin, end - begin))};
        begin = end + 1;
    }
    return action;
}

} // namespace janus::detail::rehearsal
