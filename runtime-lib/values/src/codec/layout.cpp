#include "codec/layout.hpp"

#include <algorithm>
#include <array>
#include <map>

#include <janus/detail/codec/codec_format.hpp>

namespace janus::detail {

namespace {

// These are in the order of LayoutForm.
constexpr std::array<std::string_view, 20> scalar_form_names{
    "unknown", "bool",   "char",  "i8",       "i16",       "i32",     "i64",
    "i128",    "u8",     "u16",   "u32",      "u64",       "u128",    "f32",
    "f64",     "String", "Bytes", "Duration", "Timestamp", "a struct"};
constexpr std::array<std::string_view, 13> node_form_names{"an option",
                                                           "a list",
                                                           "a set",
                                                           "a map",
                                                           "an array",
                                                           "a tuple",
                                                           "a struct",
                                                           "an enum",
                                                           "an enum",
                                                           "flags",
                                                           "a reply",
                                                           "an actor",
                                                           "a type of the library"};
constexpr std::array<std::string_view, 12> node_form_words{"option", "list",  "set",    "map",
                                                           "array",  "tuple", "struct", "union",
                                                           "enum",   "flags", "reply",  "actor"};

// Each node of the result stands for a pair of types, either of which may be unknown.
class LayoutMerger {
public:
    Layout run(LayoutType own, LayoutType other)
    {
        merged_.root = id_of(own, other);
        for (std::size_t at = 0; at < pairs_.size(); ++at) {
            std::vector<Layout::Member> members = members_of(pairs_[at].first, pairs_[at].second);
            merged_.nodes[at].members = std::move(members);
        }
        return std::move(merged_);
    }

private:
    Layout::Id id_of(LayoutType own, LayoutType other)
    {
        LayoutForm form = own.form();
        if (form == LayoutForm::unknown) {
            form = other.form();
        } else if (form != LayoutForm::option) {
            // A value of a nested option is never read as a plain one, so one step suffices.
            other = other.form() == LayoutForm::option ? other.member(0) : other;
            if (family_of(form) != family_of(other.form())) {
                other.id = 0;
            } else if (other.form() == LayoutForm::record || other.form() == LayoutForm::sum) {
                form = other.form();
            }
        }
        auto const [known, is_new] = ids_.try_emplace({own.id, other.id});
        if (is_new) {
            known->second = merged_.add(form);
            if (known->second >= Layout::first_node) {
                pairs_.emplace_back(own, other);
            }
        }
        return known->second;
    }

    std::vector<Layout::Member> members_of(LayoutType own, LayoutType other)
    {
        if (own.form() == LayoutForm::option && other.form() != LayoutForm::option) {
            return {Layout::Member{0, id_of(own.member(0), other)}};
        }
        std::vector<Layout::Member> members;
        auto const add = [&](std::uint32_t tag) {
            members.push_back({tag, id_of(own.member(tag), other.member(tag))});
        };
        for (Layout::Member const& member : own.members()) {
            add(member.tag);
        }
        for (Layout::Member const& member : other.members()) {
            if (!own.has_member(member.tag)) {
                add(member.tag);
            }
        }
        return members;
    }

    Layout merged_;
    std::vector<std::pair<LayoutType, LayoutType>> pairs_; // one for each node of `merged_`
    std::map<std::pair<Layout::Id, Layout::Id>, Layout::Id> ids_;
};

} // namespace

std::string_view name_of_form(LayoutForm form)
{
    auto const number = static_cast<std::size_t>(form);
    return number < Layout::first_node ? scalar_form_names[number]
                                       : node_form_names[number - Layout::first_node];
}

std::string_view schema_word_of(LayoutForm form)
{
    return form < LayoutForm::option || form == LayoutForm::opaque
               ? name_of_form(form)
               : node_form_words[static_cast<std::size_t>(form) - Layout::first_node];
}

LayoutForm family_of(LayoutForm form)
{
    if (form >= LayoutForm::int8 && form <= LayoutForm::uint128) {
        return LayoutForm::int64;
    }
    switch (form) {
    case LayoutForm::float32:
        return LayoutForm::float64;
    case LayoutForm::set:
    case LayoutForm::map:
    case LayoutForm::array:
        return LayoutForm::list;
    case LayoutForm::empty_record:
        return LayoutForm::record;
    case LayoutForm::enumeration:
        return LayoutForm::sum;
    default:
        return form;
    }
}

LayoutForm form_in_schema(std::string_view word)
{
    if (auto const found = std::ranges::find(scalar_form_names, word);
        found != scalar_form_names.end()) {
        return static_cast<LayoutForm>(found - scalar_form_names.begin());
    }
    auto const found = std::ranges::find(node_form_words, word);
    return found == node_form_words.end()
               ? LayoutForm::opaque
               : static_cast<LayoutForm>(Layout::first_node + (found - node_form_words.begin()));
}

Layout::Id Layout::add(LayoutForm form)
{
    if (form < LayoutForm::option) {
        return static_cast<Id>(form);
    }
    nodes.push_back({form, {}});
    return first_node + static_cast<Id>(nodes.size() - 1);
}

Layout::Id Layout::add_opaque(std::string const& name)
{
    Id const id = add(LayoutForm::opaque);
    node_of(id).name = name;
    members_of(id).push_back({field_tag(name)});
    return id;
}

Layout::Id Layout::add_copy(Layout const& other)
{
    auto const shifted = [offset = static_cast<Id>(nodes.size())](Id id) {
        return id < first_node ? id : id + offset;
    };
    for (Node const& node : other.nodes) {
        for (Member& member : nodes.emplace_back(node).members) {
            member.type = shifted(member.type);
        }
    }
    return shifted(other.root);
}

// All numbers are varints:  layout = root node*;  node = form count (tag id)*
std::string Layout::encoded(EnumCases cases) const
{
    std::string bytes;
    append_varint(bytes, root);
    for (Node const& node : nodes) {
        bool const omits = cases == EnumCases::omitted && is_enum_or_flags(node.form);
        std::size_t const count = omits ? 0 : node.members.size();
        append_varint(bytes, static_cast<unsigned>(node.form));
        append_varint(bytes, count);
        for (Member const& member : std::span(node.members).first(count)) {
            append_varint(bytes, member.tag);
            append_varint(bytes, member.type);
        }
    }
    return bytes;
}

std::optional<Layout> Layout::decode(std::string_view bytes)
{
    constexpr std::size_t max_layout_bytes = 1 << 20; // enough for over 100,000 fields
    if (bytes.size() > max_layout_bytes) {
        return std::nullopt;
    }
    Layout layout;
    ByteCursor from(bytes);
    Id max_id = 0;
    auto const read_id = [&] {
        auto const id = static_cast<Id>(from.varint());
        if (id >= scalar_form_names.size() && id < first_node) {
            from.fail();
        }
        max_id = std::max(max_id, id);
        return id;
    };
    layout.root = bytes.empty() ? 0 : read_id();
    while (!from.at_end() && !from.failed()) {
        u128 const form = from.varint();
        if (form < first_node || form >= first_node + node_form_names.size()) {
            return std::nullopt;
        }
        std::vector<Member>& members = layout.members_of(layout.add(static_cast<LayoutForm>(form)));
        for (u128 count = from.varint(); count > 0 && !from.failed(); --count) {
            auto const tag = static_cast<std::uint32_t>(from.varint());
            members.push_back({tag, read_id()});
        }
    }
    if (from.failed() || max_id >= first_node + layout.nodes.size()) {
        return std::nullopt;
    }
    return layout;
}

LayoutForm LayoutType::form() const
{
    return id < Layout::first_node ? static_cast<LayoutForm>(id)
                                   : layout->nodes[id - Layout::first_node].form;
}

std::string_view LayoutType::name() const
{
    bool const has_name =
        id >= Layout::first_node && !layout->nodes[id - Layout::first_node].name.empty();
    return has_name ? std::string_view(layout->nodes[id - Layout::first_node].name)
                    : name_of_form(form());
}

std::string_view LayoutType::outline() const
{
    bool const has_outline =
        id >= Layout::first_node && !layout->nodes[id - Layout::first_node].outline.empty();
    return has_outline ? std::string_view(layout->nodes[id - Layout::first_node].outline) : name();
}

std::optional<std::size_t> LayoutType::length() const
{
    return id < Layout::first_node ? std::nullopt : layout->nodes[id - Layout::first_node].length;
}

std::span<Layout::Member const> LayoutType::members() const
{
    if (id < Layout::first_node) {
        return {};
    }
    return layout->nodes[id - Layout::first_node].members;
}

Layout::Member const* LayoutType::find(std::int64_t tag) const
{
    auto const found = std::ranges::find(members(), tag, &Layout::Member::tag);
    return found == members().end() ? nullptr : &*found;
}

Layout::Member const* LayoutType::find_named(std::string_view name) const
{
    auto const found = std::ranges::find(members(), name, &Layout::Member::name);
    return found == members().end() ? nullptr : &*found;
}

LayoutType LayoutType::member(std::uint32_t tag) const
{
    Layout::Member const* const found = find(tag);
    LayoutType type = *this;
    type.id = found != nullptr ? found->type : 0;
    return type;
}

Layout merge_layouts(LayoutType own, LayoutType other)
{
    return LayoutMerger().run(own, other);
}

} // namespace janus::detail
