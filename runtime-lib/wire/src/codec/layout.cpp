// Builds, encodes and merges layouts, and compares the layout of a writer with that of a reader.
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
constexpr std::array<std::string_view, 14> node_form_names{"an option",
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
                                                           "a type of the library",
                                                           "a table"};
constexpr std::array<std::string_view, 14> node_form_words{"option",
                                                           "list",
                                                           "set",
                                                           "map",
                                                           "array",
                                                           "tuple",
                                                           "struct",
                                                           "union",
                                                           "enum",
                                                           "flags",
                                                           "reply",
                                                           "actor",
                                                           "a type of the library",
                                                           "table"};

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
        auto const add = [&](Layout::Member const& member) {
            members.push_back({.tag = member.tag,
                               .type = id_of(own.member(member.tag), other.member(member.tag)),
                               .has_nonzero_default = member.has_nonzero_default});
        };
        for (Layout::Member const& member : own.members()) {
            add(member);
        }
        for (Layout::Member const& member : other.members()) {
            if (!own.has_member(member.tag)) {
                add(member);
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
    return form < LayoutForm::option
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

bool Layout::has_tables() const
{
    return std::ranges::contains(nodes, LayoutForm::table, &Node::form);
}

// All numbers are varints:  layout = root node*;  node = form count (tag id)*
// Bit 32 of a tag is `has_nonzero_default`.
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
            append_varint(bytes, std::uint64_t{member.has_nonzero_default} << 32 | member.tag);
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
            u128 const tag = from.varint();
            members.push_back({.tag = static_cast<std::uint32_t>(tag),
                               .type = read_id(),
                               .has_nonzero_default = (tag >> 32 & 1) != 0});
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

// -- comparing layouts

namespace {

// Returns whether `wide` can hold every value of `narrow`. Both forms must be of one family.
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

bool form_has_fields(LayoutForm form)
{
    return family_of(form) == LayoutForm::record || form == LayoutForm::tuple;
}

// Returns whether two different forms of one family encode equal keys with equal bytes.
bool have_same_key_bytes(LayoutForm one, LayoutForm other)
{
    if (family_of(one) == LayoutForm::int64) {
        return (one < LayoutForm::uint8) == (other < LayoutForm::uint8);
    }
    return family_of(one) == LayoutForm::list || form_has_fields(one);
}

// The order of a table's entries depends on the type of its keys, which therefore cannot change.
bool have_same_table_key(LayoutType one, LayoutType other, int depth = 0)
{
    auto const are_same = [&](Layout::Member const& left, Layout::Member const& right) {
        return have_same_table_key(one.type_of(left), other.type_of(right), depth + 1);
    };
    return one.form() == LayoutForm::unknown || other.form() == LayoutForm::unknown ||
           (one.form() == other.form() && depth < max_nesting &&
            std::ranges::equal(one.members(), other.members(), are_same));
}

// Returns the effect of reading one type as another, apart from their members.
ReadEffect effect_of_types(LayoutType written, LayoutType reader, LayoutUse use)
{
    LayoutForm const from = written.form();
    LayoutForm const to = reader.form();
    if (family_of(from) != family_of(to) ||
        (use == LayoutUse::key && from != to && !have_same_key_bytes(from, to))) {
        return ReadEffect::conflict;
    }
    if (to == LayoutForm::opaque) {
        bool const is_same =
            !written.members().empty() && reader.has_member(written.members()[0].tag);
        return is_same ? ReadEffect::none : ReadEffect::conflict;
    }
    if (to == LayoutForm::table &&
        !have_same_table_key(written.element().member(1), reader.element().member(1))) {
        return ReadEffect::conflict;
    }
    if (written.length() && reader.length() && written.length() != reader.length()) {
        return ReadEffect::refuses_all;
    }
    if (holds_all_of(to, from)) {
        return ReadEffect::none;
    }
    // StateReader refuses a duplicate key, but ValueReader would drop it.
    if (use == LayoutUse::message && (to == LayoutForm::set || to == LayoutForm::map)) {
        return ReadEffect::conflict;
    }
    return to == LayoutForm::float32 ? ReadEffect::refuses_all : ReadEffect::refuses_some;
}

// Visits each pair of types once, depth first. It does not recurse, because a layout may be
// untrusted.
class LayoutComparison {
public:
    enum class Goal : std::uint8_t { all, first_conflict, first_new_field };

    LayoutComparison(LayoutUse use, Goal goal) : use_(use), goal_(goal) {}

    std::vector<LayoutDifference> run(LayoutType written, LayoutType reader, std::string_view name)
    {
        steps_.push_back({written, reader, 0, name});
        for (std::vector<std::size_t> stack{0};
             !stack.empty() && (goal_ == Goal::all || found_.empty());) {
            current_ = stack.back();
            stack.pop_back();
            std::size_t const known = steps_.size();
            if (Step const step = steps_[current_]; step.was != nullptr || step.is != nullptr) {
                compare_member(step);
            } else {
                compare_types(step.written, step.reader);
            }
            for (std::size_t next = steps_.size(); next > known; --next) {
                stack.push_back(next - 1);
            }
        }
        return std::move(found_);
    }

private:
    using Kind = LayoutDifference::Kind;
    using Member = Layout::Member;

    // Two types to compare. If `was` or `is` is set, only that member of theirs is compared.
    struct Step {
        LayoutType written;
        LayoutType reader;
        std::size_t outer; // the position of the step that has led to this one
        std::string_view name = {};
        Member const* was = nullptr;
        Member const* is = nullptr;
    };

    void compare_types(LayoutType written, LayoutType reader)
    {
        LayoutForm const form = reader.form();
        if (written.form() == LayoutForm::unknown || form == LayoutForm::unknown) {
            return;
        }
        if ((written.form() == LayoutForm::option) != (form == LayoutForm::option)) {
            return compare_with_option(written, reader);
        }
        // A caller learns too late that it cannot read a reply, because the handler has already
        // run.
        if (written.form() == form && form == LayoutForm::reply &&
            are_different(written.member(0), reader.member(0))) {
            return report({Kind::retyped, ReadEffect::conflict, ReadEffect::conflict});
        }
        if (are_different(written, reader)) {
            report({Kind::retyped, effect_of_types(written, reader, use_),
                    effect_of_types(reader, written, use_)});
        }
        if (effect_of_types(written, reader, use_) == ReadEffect::conflict ||
            (written.members().empty() && reader.members().empty()) ||
            !seen_.emplace(written.id, reader.id).second) {
            return;
        }
        if (family_of(form) == LayoutForm::list || form == LayoutForm::table) {
            compare_element_keys(written, reader);
            steps_.push_back({written.member(0), reader.member(0), current_, "[]"});
        } else if (form == LayoutForm::option || form == LayoutForm::reply) {
            steps_.push_back({written.member(0), reader.member(0), current_});
        } else if (!is_enum_or_flags(written.form()) || !written.members().empty()) {
            add_members(written, reader);
        }
    }

    bool are_different(LayoutType one, LayoutType other) const
    {
        return effect_of_types(one, other, use_) != ReadEffect::none ||
               effect_of_types(other, one, use_) != ReadEffect::none;
    }

    // An option with a value is encoded like the value, unless it is inside another option. In a
    // sequence it has other bytes too, but both decoders accept those.
    void compare_with_option(LayoutType written, LayoutType reader)
    {
        bool const is_new = reader.form() == LayoutForm::option;
        LayoutType const content = (is_new ? reader : written).member(0);
        LayoutForm const outer =
            current_ == 0 ? LayoutForm::unknown : steps_[steps_[current_].outer].reader.form();
        bool const is_nested = content.form() == LayoutForm::option || outer == LayoutForm::option;
        bool const changes_key =
            use_ == LayoutUse::key && (is_nested || family_of(outer) == LayoutForm::list);
        // `wrapping` is the effect of reading a value as an option, and `unwrapping` the reverse.
        ReadEffect const wrapping = changes_key ? ReadEffect::conflict : ReadEffect::none;
        ReadEffect const unwrapping =
            is_nested ? ReadEffect::refuses_all : ReadEffect::refuses_some;
        report({Kind::retyped, is_new ? wrapping : unwrapping, is_new ? unwrapping : wrapping});
        if (seen_.emplace(written.id, reader.id).second) {
            steps_.push_back({is_new ? written : content, is_new ? content : reader, current_});
        }
    }

    // Reports the new fields in the keys of a set or a map. That takes a comparison of its own,
    // because the type of the keys may have appeared before.
    void compare_element_keys(LayoutType written, LayoutType reader)
    {
        LayoutForm const form = reader.form();
        if (goal_ != Goal::all || written.form() != form ||
            (form != LayoutForm::set && form != LayoutForm::map)) {
            return;
        }
        auto const key_in = [&](LayoutType all) {
            return form == LayoutForm::set ? all.member(0) : all.member(0).member(1);
        };
        if (!LayoutComparison(use_, Goal::first_new_field)
                 .run(key_in(written), key_in(reader), {})
                 .empty()) {
            report({Kind::key_extended, ReadEffect::none, ReadEffect::refuses_some});
        }
    }

    bool is_numbered(LayoutType type) const
    {
        return use_ == LayoutUse::key && is_enum_or_flags(type.form());
    }

    // Returns the member of `other` that stands for `member` of `own`, or null.
    Member const* find_match(Member const& member, LayoutType own, LayoutType other) const
    {
        auto const found = std::ranges::find_if(other.members(), [&](Member const& one) {
            if (own.form() == LayoutForm::actor) {
                return std::ranges::find_first_of(one.wire_names, member.wire_names) !=
                       one.wire_names.end();
            }
            return one.tag == member.tag && (!is_numbered(own) || one.number == member.number);
        });
        return found == other.members().end() ? nullptr : &*found;
    }

    // Returns the name of the member of `other` that may have replaced `member`, or an empty
    // string.
    std::string find_counterpart(Member const& member, LayoutType own, LayoutType other) const
    {
        auto const last_word = [](std::string_view name) {
            return name.substr(name.rfind('.') + 1);
        };
        std::string found;
        for (Member const& one : other.members()) {
            // Prefer a protocol that has only moved to another module.
            if ((is_numbered(own) ? one.number == member.number
                                  : find_match(one, other, own) == nullptr) &&
                (found.empty() || last_word(one.name) == last_word(member.name))) {
                found = one.name;
            }
        }
        return found;
    }

    // Adds a step for each member of the two types.
    void add_members(LayoutType written, LayoutType reader)
    {
        if (use_ == LayoutUse::key && form_has_fields(reader.form()) &&
            !std::ranges::equal(written.members(), reader.members(), {}, &Member::tag,
                                &Member::tag)) {
            return report({Kind::reordered, ReadEffect::conflict, ReadEffect::conflict});
        }
        // A removed member is never a conflict, and an untrusted writer may list very many.
        if (goal_ == Goal::all) {
            for (Member const& was : written.members()) {
                if (find_match(was, written, reader) == nullptr) {
                    steps_.push_back({written, reader, current_, was.name, &was, nullptr});
                }
            }
        }
        for (Member const& is : reader.members()) {
            Member const* const was = find_match(is, reader, written);
            // A case that has only got another number is reported once, as removed.
            if (was != nullptr || !is_numbered(reader) || written.find_named(is.name) == nullptr) {
                steps_.push_back({written, reader, current_, is.name, was, &is});
            }
        }
    }

    void compare_member(Step const& step)
    {
        if (step.was != nullptr && step.is != nullptr) {
            if (goal_ == Goal::all && step.was->name != step.is->name) {
                report({.kind = Kind::renamed, .member = *step.was, .counterpart = step.is->name});
            }
            steps_.push_back({{*step.written.layout, step.was->type},
                              {*step.reader.layout, step.is->type},
                              current_});
            return;
        }
        // Only one version has the member. `unknown` is the effect on a reader that lacks it, and
        // `missing` the effect on a reader that expects it.
        bool const is_new = step.is != nullptr;
        Member const& member = is_new ? *step.is : *step.was;
        LayoutType const owner = is_new ? step.reader : step.written;
        LayoutType const other = is_new ? step.written : step.reader;
        bool const is_field = form_has_fields(owner.form());
        ReadEffect const unknown = is_field ? ReadEffect::skips : ReadEffect::refuses_some;
        ReadEffect const missing = is_field && use_ == LayoutUse::message && !member.has_default
                                       ? ReadEffect::refuses_all
                                       : ReadEffect::none;
        // A field of a case is reported under the name of the union, which is two steps further
        // out.
        Step const& holder = steps_[steps_[step.outer].outer];
        LayoutType const around = is_new ? holder.reader : holder.written;
        bool const is_in_case = is_field && around.form() == LayoutForm::sum;
        report({.kind = is_new ? Kind::added : Kind::removed,
                .effect = is_new ? missing : unknown,
                .reverse = is_new ? unknown : missing,
                .member = member,
                .member_form = LayoutType(*owner.layout, member.type).form(),
                .counterpart = goal_ == Goal::all ? find_counterpart(member, owner, other) : "",
                .owner = std::string((is_in_case ? around : owner).name())});
    }

    void report(LayoutDifference difference)
    {
        Step const& step = steps_[current_];
        if (use_ == LayoutUse::newer_state && difference.reverse != ReadEffect::none) {
            difference.effect = ReadEffect::conflict;
        }
        difference.written = step.written.form();
        difference.reader = step.reader.form();
        if ((goal_ == Goal::first_conflict && difference.effect != ReadEffect::conflict) ||
            (goal_ == Goal::first_new_field &&
             !(difference.kind == Kind::added && difference.is_of_field()))) {
            return;
        }
        // A change from `?T` to `??T` is found one level down, as one from `T` to `?T`.
        std::size_t named = current_;
        while (
            (difference.written == LayoutForm::option || difference.reader == LayoutForm::option) &&
            named != 0 && steps_[steps_[named].outer].written.form() == LayoutForm::option &&
            steps_[steps_[named].outer].reader.form() == LayoutForm::option) {
            named = steps_[named].outer;
        }
        difference.written_name = steps_[named].written.name();
        difference.reader_name = steps_[named].reader.name();
        locate(difference);
        found_.push_back(std::move(difference));
    }

    // Fills in the place and the path. A place within a protocol begins at the protocol, and a
    // missing protocol has the place of its actor reference.
    void locate(LayoutDifference& difference) const
    {
        constexpr std::size_t max_place_bytes = 1'000; // an untrusted layout may nest without end
        std::string& place = difference.place;
        for (std::size_t at = current_;; at = steps_[at].outer) {
            Step const& step = steps_[at];
            Member const* const member = step.was != nullptr ? step.was : step.is;
            bool const is_protocol = member != nullptr && step.reader.form() == LayoutForm::actor;
            if (is_protocol && at == current_) {
                continue;
            }
            std::string_view const name =
                member != nullptr && at == current_ ? std::string_view(member->name) : step.name;
            if (!name.empty()) {
                place =
                    fmt::format("{}{}{}", name, place.empty() || place[0] == '[' ? "" : ".", place);
            }
            if (member != nullptr) {
                difference.path = fmt::format("{}/{}", member->tag, difference.path);
            }
            if (at == 0 || is_protocol || place.size() > max_place_bytes) {
                return;
            }
        }
    }

    LayoutUse const use_;
    Goal const goal_;
    std::vector<Step> steps_;
    std::size_t current_ = 0; // the position of the step that is being compared
    std::set<std::pair<Layout::Id, Layout::Id>> seen_;
    std::vector<LayoutDifference> found_;
};

} // namespace

bool LayoutDifference::is_of_field() const
{
    return form_has_fields(reader);
}

// An enum is left out, because the decoder also accepts the number of a case.
bool LayoutDifference::is_visible_in_bytes() const
{
    auto const is_number = [](LayoutForm form) {
        return form <= LayoutForm::float64 || form == LayoutForm::duration ||
               form == LayoutForm::timestamp;
    };
    return is_number(written) != is_number(reader) && !is_enum_or_flags(reader) &&
           reader != LayoutForm::option;
}

std::string LayoutDifference::text(std::string_view reading) const
{
    std::string const subject = place.empty() ? "it" : fmt::format("`{}`", place);
    if (kind == Kind::added) {
        return fmt::format("{} is not stored", subject);
    }
    return fmt::format(
        "{} is stored as {}, but {} expects {}", subject, name_of_form(written), reading,
        reader == LayoutForm::opaque ? std::string_view(reader_name) : name_of_form(reader));
}

std::vector<LayoutDifference> compare_layouts(LayoutType written, LayoutType reader, LayoutUse use,
                                              std::string_view name)
{
    return LayoutComparison(use, LayoutComparison::Goal::all).run(written, reader, name);
}

std::optional<LayoutDifference> find_conflict(LayoutType written, LayoutType reader, LayoutUse use,
                                              std::string_view name)
{
    auto found =
        LayoutComparison(use, LayoutComparison::Goal::first_conflict).run(written, reader, name);
    return found.empty() ? std::nullopt : std::optional(std::move(found.front()));
}

} // namespace janus::detail
