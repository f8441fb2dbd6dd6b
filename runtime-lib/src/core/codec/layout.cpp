#include "codec/layout.hpp"

#include <algorithm>
#include <array>
#include <map>
#include <set>

#include <fmt/format.h>

#include <janus/detail/codec/codec_format.hpp>

namespace janus::detail {

namespace {

// These are in the order of LayoutForm.
constexpr std::array<std::string_view, 20> scalar_form_names{
    "unknown", "bool",   "char",  "i8",       "i16",       "i32",     "i64",
    "i128",    "u8",     "u16",   "u32",      "u64",       "u128",    "f32",
    "f64",     "String", "Bytes", "Duration", "Timestamp", "a struct"};
constexpr std::array<std::string_view, 10> node_form_names{
    "an option", "a list",   "a set",   "a map",   "an array",
    "a tuple",   "a struct", "an enum", "an enum", "flags"};

std::string_view name_of_form(LayoutForm form)
{
    auto const number = static_cast<std::size_t>(form);
    return number < Layout::first_node ? scalar_form_names[number]
                                       : node_form_names[number - Layout::first_node];
}

// The forms of one family have the same encoding and meaning, but may hold different values.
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

// Both forms must be of one family.
bool holds_all_of(LayoutForm wide, LayoutForm narrow)
{
    if (family_of(wide) == LayoutForm::int64) {
        auto const is_signed_form = [](LayoutForm form) { return form < LayoutForm::uint8; };
        auto const width = [&](LayoutForm form) {
            return static_cast<int>(form) -
                   static_cast<int>(is_signed_form(form) ? LayoutForm::int8 : LayoutForm::uint8);
        };
        return wide == narrow ||
               (width(wide) > width(narrow) && (is_signed_form(wide) || !is_signed_form(narrow)));
    }
    return wide == narrow || wide == family_of(wide) || wide == LayoutForm::empty_record ||
           wide == LayoutForm::enumeration;
}

bool may_omit_cases(LayoutForm form)
{
    return form == LayoutForm::enumeration || form == LayoutForm::flags;
}

// Visits each pair of types once. It does not recurse, because a layout may be untrusted.
class ConflictSearch {
public:
    explicit ConflictSearch(LayoutRule rule) : is_strict_(rule == LayoutRule::writable) {}

    std::optional<LayoutConflict> run(LayoutType stored, LayoutType wanted, std::string_view name)
    {
        add({stored, wanted, name, 0});
        for (std::size_t at = 0; at < pairs_.size(); ++at) {
            if (auto conflict = examine(at)) {
                return conflict;
            }
        }
        return std::nullopt;
    }

private:
    struct Pair {
        LayoutType stored;
        LayoutType wanted;
        std::string_view name;
        std::size_t outer; // the position of the pair that has led to this one
    };

    void add(Pair pair)
    {
        bool const is_same_scalar =
            pair.stored.id == pair.wanted.id && pair.stored.id < Layout::first_node;
        if (!is_same_scalar && pair.stored.form() != LayoutForm::unknown &&
            pair.wanted.form() != LayoutForm::unknown &&
            seen_.emplace(pair.stored.id, pair.wanted.id).second) {
            pairs_.push_back(pair);
        }
    }

    std::optional<LayoutConflict> examine(std::size_t at)
    {
        LayoutType const stored = pairs_[at].stored;
        LayoutType const wanted = pairs_[at].wanted;
        bool const was_option = stored.form() == LayoutForm::option;
        bool const is_option = wanted.form() == LayoutForm::option;
        if (was_option || (is_option && !is_strict_)) {
            add({was_option ? stored.member(0) : stored,
                 is_option ? wanted.member(0) : wanted,
                 {},
                 at});
            return std::nullopt;
        }
        if (family_of(stored.form()) != family_of(wanted.form()) ||
            (is_strict_ && !holds_all_of(stored.form(), wanted.form()))) {
            return LayoutConflict{place_of(at, {}), stored.form(), wanted.form()};
        }
        bool const lists_members = !may_omit_cases(stored.form()) || !stored.members().empty();
        bool const is_sequence = family_of(wanted.form()) == LayoutForm::list;
        for (Layout::Member const& member : wanted.members()) {
            if (is_strict_ && lists_members && !stored.has_member(member.tag)) {
                return LayoutConflict{place_of(at, member.name), std::nullopt, wanted.form()};
            }
            add({stored.member(member.tag),
                 {*wanted.layout, member.type},
                 is_sequence ? std::string_view("[]") : std::string_view(member.name),
                 at});
        }
        return std::nullopt;
    }

    std::string place_of(std::size_t at, std::string_view member) const
    {
        constexpr std::size_t max_place_bytes = 200; // an untrusted layout may nest without end
        std::string place(member);
        for (;; at = pairs_[at].outer) {
            if (!pairs_[at].name.empty()) {
                place = fmt::format("{}{}{}", pairs_[at].name,
                                    place.empty() || place.front() == '[' ? "" : ".", place);
            }
            if (at == 0 || place.size() > max_place_bytes) {
                return place;
            }
        }
    }

    bool is_strict_;
    std::vector<Pair> pairs_;
    std::set<std::pair<Layout::Id, Layout::Id>> seen_;
};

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

LayoutForm scalar_form_named(std::string_view name)
{
    auto const found = std::ranges::find(scalar_form_names, name);
    return found == scalar_form_names.end()
               ? LayoutForm::unknown
               : static_cast<LayoutForm>(found - scalar_form_names.begin());
}

Layout::Id Layout::add(LayoutForm form)
{
    if (form < LayoutForm::option) {
        return static_cast<Id>(form);
    }
    nodes.push_back({form, {}});
    return first_node + static_cast<Id>(nodes.size() - 1);
}

// All numbers are varints:  layout = root node*;  node = form count (tag id)*
std::string Layout::encoded(EnumCases cases) const
{
    std::string bytes;
    append_varint(bytes, root);
    for (Node const& node : nodes) {
        bool const omits = cases == EnumCases::omitted && may_omit_cases(node.form);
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

std::span<Layout::Member const> LayoutType::members() const
{
    if (id < Layout::first_node) {
        return {};
    }
    return layout->nodes[id - Layout::first_node].members;
}

bool LayoutType::has_member(std::uint32_t tag) const
{
    return std::ranges::count(members(), tag, &Layout::Member::tag) != 0;
}

LayoutType LayoutType::member(std::uint32_t tag) const
{
    std::span<Layout::Member const> const all = members();
    auto const found = std::ranges::find(all, tag, &Layout::Member::tag);
    return {*layout, found == all.end() ? 0 : found->type};
}

// An enum is left out, because the decoder also accepts the number of a case.
bool LayoutConflict::is_visible_in_bytes() const
{
    auto const is_number = [](LayoutForm form) {
        return form <= LayoutForm::float64 || form == LayoutForm::duration ||
               form == LayoutForm::timestamp;
    };
    return stored && is_number(*stored) != is_number(wanted) && !may_omit_cases(wanted) &&
           wanted != LayoutForm::option;
}

std::string LayoutConflict::text(std::string_view reader) const
{
    std::string const subject = place.empty() ? "it" : fmt::format("`{}`", place);
    return stored ? fmt::format("{} is stored as {}, but {} expects {}", subject,
                                name_of_form(*stored), reader, name_of_form(wanted))
                  : fmt::format("{} is not stored", subject);
}

std::optional<LayoutConflict> find_conflict(LayoutType stored, LayoutType wanted, LayoutRule rule,
                                            std::string_view name)
{
    return ConflictSearch(rule).run(stored, wanted, name);
}

Layout merge_layouts(Layout const& own, Layout const& other)
{
    return LayoutMerger().run(own, other);
}

} // namespace janus::detail
