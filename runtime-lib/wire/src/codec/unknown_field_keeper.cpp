// Follows the unknown fields of a state through its changes, by comparing the encodings before and
// after each change, and inserts those fields into a new encoding.
#include "codec/unknown_field_keeper.hpp"

#include <algorithm>
#include <map>
#include <unordered_map>
#include <utility>

#include <janus/values/comparison/hash.hpp>

#include "codec/encoded_fields.hpp"
#include "codec/layout.hpp"

namespace janus {

void UnknownFields::wrap_in_case(std::uint32_t tag)
{
    if (!is_empty()) {
        UnknownFields payload = std::exchange(*this, {});
        form = Form::sum;
        nested[tag] = std::move(payload);
    }
}

bool UnknownFields::reorder(std::string_view before, std::string_view after)
{
    std::multimap<std::string_view, UnknownFields> by_value;
    for (auto const& element : detail::encoded_elements(detail::ByteCursor(before).counted())) {
        by_value.emplace(element.bytes, std::move(elements.at(by_value.size())));
    }
    elements.clear();
    for (auto const& element : detail::encoded_elements(detail::ByteCursor(after).counted())) {
        auto const found = by_value.lower_bound(element.bytes);
        if (found == by_value.end() || found->first != element.bytes) {
            return false;
        }
        elements.push_back(std::move(by_value.extract(found).mapped()));
    }
    return true;
}

} // namespace janus

namespace janus::detail {

// -- the keeper

namespace {

// Returns the tag of a case, or the header of a collection, as it is encoded.
std::string_view leading_varint(std::string_view content)
{
    ByteCursor from(content);
    from.varint();
    return content.substr(0, content.size() - from.rest().size());
}

void append_with_unknown_fields(std::string& out, EncodedPart const& part,
                                UnknownFields const& unknown)
{
    if (unknown.is_empty() || !part.content) {
        out += part.bytes;
    } else {
        append_counted(out += part.head, with_unknown_fields(*part.content, unknown));
    }
}

bool has_signature(std::string_view content, RecordSignature const& signature)
{
    if (!content.starts_with(signature.case_tag)) {
        return false;
    }
    FieldCursor fields(content.substr(signature.case_tag.size()));
    for (std::uint32_t const tag : signature.tags) {
        if (auto const field = fields.next(); !field || field->tag != tag) {
            return false;
        }
    }
    return fields.rest().empty();
}

// Finds the places of the unknown fields after one change of a state.
class StateChange {
public:
    UnknownFields run(UnknownFields const& unknown, std::string_view before, std::string_view after)
    {
        UnknownFields result;
        result.bytes = unknown.bytes;
        for (auto const& [tag, inner] : unknown.nested) {
            variable_ = tag;
            follow_field(tag, inner, before, after, result);
        }
        if (!refused) {
            check_removals(before, after);
        }
        return result;
    }

    // The tag of a top-level field whose change is refused.
    std::optional<std::uint32_t> refused;

private:
    using Form = UnknownFields::Form;
    using Content = std::optional<std::string_view>; // empty if the value is gone
    using Parts = std::vector<EncodedPart>;
    using Successors = std::vector<std::optional<std::size_t>>; // the new place of each element

    // The values of one type that had unknown fields and are gone, counted by their encoding.
    struct Removals {
        std::uint32_t variable = 0;
        std::unordered_map<std::string_view, std::int64_t, SeededHash> counts;
    };

    // Returns the unknown fields that a value has after its content has changed to `after`.
    UnknownFields follow(UnknownFields const& unknown, std::string_view before, Content after)
    {
        if (unknown.is_empty() || after == before) {
            return unknown;
        }
        if (unknown.form == Form::sequence || unknown.form == Form::map) {
            return follow_elements(unknown, encoded_elements(before),
                                   encoded_elements(after.value_or("")));
        }
        if (unknown.form != Form::sum) {
            return follow_record(unknown, {}, before, after);
        }
        auto const& [tag, payload] = *unknown.nested.begin();
        std::string_view const head = leading_varint(before);
        bool const is_same_case = after && after->starts_with(head);
        UnknownFields result = follow_record(payload, head, before.substr(head.size()),
                                             is_same_case ? after->substr(head.size()) : Content());
        result.wrap_in_case(tag);
        return result;
    }

    void follow_field(std::uint32_t tag, UnknownFields const& unknown, std::string_view before,
                      std::string_view after, UnknownFields& record)
    {
        UnknownFields result = follow(unknown, find_encoded_field(before, tag).content.value_or(""),
                                      find_encoded_field(after, tag).content);
        if (!result.is_empty()) {
            record.nested[tag] = std::move(result);
        }
    }

    UnknownFields follow_record(UnknownFields const& unknown, std::string_view case_tag,
                                std::string_view before, Content after)
    {
        UnknownFields result;
        result.form = unknown.form;
        if (unknown.bytes.empty() || unknown.form == Form::in_place_record) {
            result.bytes = unknown.bytes;
        } else if (after || (case_tag.empty() && before.empty())) {
            refused = variable_; // An empty struct cannot be searched for, so it may have moved.
        } else {
            Removals& removals = removals_[RecordSignature(case_tag, before)];
            removals.variable = variable_;
            ++removals.counts[before];
        }
        for (auto const& [tag, inner] : unknown.nested) {
            follow_field(tag, inner, before, after.value_or(""), result);
        }
        return result;
    }

    UnknownFields follow_elements(UnknownFields const& unknown, Parts const& before,
                                  Parts const& after)
    {
        if (before.size() != unknown.elements.size()) { // a hand-written `serialize` may cause this
            refused = variable_;
            return {};
        }
        Successors successors = match_ends(before, after);
        if (successors.empty()) {
            successors = match_values(unknown, before, after);
        }
        UnknownFields result;
        result.form = unknown.form;
        for (std::size_t at = 0; at < before.size(); ++at) {
            auto const place = successors[at];
            UnknownFields element = follow(unknown.elements[at], before[at].content.value_or(""),
                                           place ? after[*place].content : Content());
            if (!element.is_empty()) {
                result.elements.resize(after.size());
                result.elements[place.value()] = std::move(element);
            }
        }
        return result;
    }

    // Recognises that elements were only added or only removed, at one end. Otherwise the result is
    // empty. If both ends fit, additions count as appended, and removals are left undecided.
    static Successors match_ends(Parts const& before, Parts const& after)
    {
        std::size_t const common = std::min(before.size(), after.size());
        auto const are_equal = [](auto left, auto right) {
            return std::ranges::equal(left, right, {}, &EncodedPart::bytes, &EncodedPart::bytes);
        };
        bool const keeps_front =
            are_equal(std::span(before).first(common), std::span(after).first(common));
        bool const keeps_back =
            are_equal(std::span(before).last(common), std::span(after).last(common));
        if (keeps_front ? keeps_back && common < before.size() : !keeps_back) {
            return {};
        }
        Successors successors(before.size());
        for (std::size_t at = 0; at < common; ++at) {
            successors[keeps_front ? at : before.size() - 1 - at] =
                keeps_front ? at : after.size() - 1 - at;
        }
        return successors;
    }

    // Recognises an entry of a map by its key, and any other element by all of its known fields.
    Successors match_values(UnknownFields const& unknown, Parts const& before, Parts const& after)
    {
        auto const identity = [&](EncodedPart const& element) {
            return unknown.form == Form::map
                       ? find_encoded_field(element.content.value_or(""), 1).bytes
                       : element.bytes;
        };
        std::unordered_map<std::string_view, std::vector<std::size_t>, SeededHash> former_places;
        for (std::size_t at = 0; at < before.size(); ++at) {
            former_places[identity(before[at])].push_back(at);
        }
        auto const stored = [&](std::size_t at) {
            return with_unknown_fields(before[at].content.value_or(""), unknown.elements[at]);
        };
        std::unordered_map<std::string_view, std::size_t, SeededHash> uses;
        Successors successors(before.size());
        for (std::size_t at = 0; at < after.size(); ++at) {
            auto const found = former_places.find(identity(after[at]));
            if (found == former_places.end()) {
                continue;
            }
            std::vector<std::size_t> const& places = found->second;
            std::size_t const use = uses[found->first]++;
            if (use < places.size()) {
                successors[places[use]] = at;
            }
            // Elements that look equal must be interchangeable, and a new one has no unknown
            // fields.
            auto const differs = [&](std::size_t other) {
                return stored(other) != stored(places[0]);
            };
            if (use == 0 ? std::any_of(places.begin() + 1, places.end(), differs)
                         : use == places.size() && !unknown.elements[places[0]].is_empty()) {
                refused = variable_;
            }
        }
        return successors;
    }

    // A value that is gone may have been edited or moved, unless no value of its type is new.
    void check_removals(std::string_view before, std::string_view after)
    {
        for (auto& [signature, removals] : removals_) {
            for (std::string_view const value : signature.find_values(before)) {
                --removals.counts[value];
            }
            for (std::string_view const value : signature.find_values(after)) {
                if (++removals.counts[value] > 0) {
                    refused = removals.variable;
                }
            }
        }
    }

    std::uint32_t variable_ = 0; // the tag of the top-level field that is being compared
    std::map<RecordSignature, Removals> removals_;
};

void mark_in_place(UnknownFields& unknown, std::span<std::uint32_t const> path)
{
    if (path.empty()) {
        unknown.form = UnknownFields::Form::in_place_record;
    } else if (auto const found = unknown.nested.find(path[0]); found != unknown.nested.end()) {
        mark_in_place(found->second, path.subspan(1));
    }
}

// A layout shows only whether a default is zero or empty. Several structs may have a field with
// this tag, and all of them must then agree.
bool has_its_default(EncodedPart const& field, Layout const& layout)
{
    auto const is_zero = [&](LayoutType type) {
        if (type.form() == LayoutForm::option) {
            return static_cast<WireKind>(field.bytes.front() & 7) == WireKind::null;
        }
        return type.is_sequence()
                   ? encoded_elements(field.content.value_or("")).empty()
                   : field.bytes.find_first_not_of('\0', field.head.size()) == std::string::npos;
    };
    bool is_listed = false;
    for (Layout::Node const& node : layout.nodes) {
        auto const member = std::ranges::find(node.members, field.tag, &Layout::Member::tag);
        if (member != node.members.end()) {
            if (member->has_nonzero_default || !is_zero({layout, member->type})) {
                return false;
            }
            is_listed = true;
        }
    }
    return is_listed;
}

// Implements `list_values` for one top-level field.
struct ValueLister {
    void add(UnknownFields const& unknown, std::string_view content, std::string_view case_tag = {})
    {
        if (unknown.form == UnknownFields::Form::sum) {
            std::string_view const head = leading_varint(content);
            return add(unknown.nested.begin()->second, content.substr(head.size()), head);
        }
        for (FieldCursor fields(unknown.bytes); auto const field = fields.next();) {
            if (!has_its_default(*field, layout)) {
                values[{variable, RecordSignature(case_tag, content)}].emplace(
                    unknown.form == UnknownFields::Form::in_place_record ? "" : content);
                break;
            }
        }
        for (auto const& [tag, inner] : unknown.nested) {
            add(inner, find_encoded_field(content, tag).content.value_or(""));
        }
        auto const elements = encoded_elements(unknown.elements.empty() ? "" : content);
        for (std::size_t at = 0; at < std::min(elements.size(), unknown.elements.size()); ++at) {
            add(unknown.elements[at], elements[at].content.value_or(""));
        }
    }

    IncompleteValues& values;
    Layout const& layout;
    std::uint32_t variable;
};

} // namespace

RecordSignature::RecordSignature(std::string_view its_case_tag, std::string_view fields)
    : case_tag(its_case_tag)
{
    for (FieldCursor from(fields); auto const field = from.next();) {
        tags.push_back(field->tag);
    }
}

std::vector<std::string_view> RecordSignature::find_values(std::string_view bytes) const
{
    std::vector<std::string_view> values;
    for (; !bytes.empty(); bytes.remove_prefix(1)) {
        ByteCursor from(bytes);
        if (std::string_view const content = from.counted();
            !from.failed() && has_signature(content, *this)) {
            values.push_back(content.substr(case_tag.size()));
        }
    }
    return values;
}

UnknownFieldKeeper::UnknownFieldKeeper(UnknownFields read, std::string known,
                                       std::span<std::vector<std::uint32_t> const> in_place)
    : fields_(std::move(read)), known_(std::move(known))
{
    // The reader has also seen the runtime's own fields, which are not part of `known`.
    std::erase_if(fields_.nested, [&](auto const& field) {
        return !find_encoded_field(known_, field.first).content;
    });
    for (auto const& path : in_place) {
        mark_in_place(fields_, path);
    }
}

std::optional<std::uint32_t> UnknownFieldKeeper::follow(std::string_view known)
{
    if (!limits_changes() || known == known_) {
        return std::nullopt;
    }
    StateChange change;
    UnknownFields moved = change.run(fields_, known_, known);
    if (!change.refused) {
        fields_ = std::move(moved);
        std::string(limits_changes() ? known : "").swap(known_);
    }
    return change.refused;
}

bool UnknownFieldKeeper::forget(std::uint32_t field, std::uint32_t member)
{
    auto const found = fields_.nested.find(field);
    if (found == fields_.nested.end() || found->second.nested.erase(member) == 0) {
        return false;
    }
    if (found->second.is_empty()) {
        fields_.nested.erase(found);
    }
    return true;
}

void UnknownFieldKeeper::list_values(IncompleteValues& values, std::string_view layout) const
{
    Layout const decoded = Layout::decode(layout).value_or(Layout());
    for (auto const& [tag, inner] : fields_.nested) {
        ValueLister{values, decoded, tag}.add(inner,
                                              find_encoded_field(known_, tag).content.value_or(""));
    }
}

// -- writing the unknown fields back

std::string with_nested_unknown_fields(std::string_view known, UnknownFields const& record)
{
    if (record.nested.empty()) {
        return std::string(known);
    }
    std::string out;
    for (FieldCursor fields(known); auto const field = fields.next();) {
        if (auto const inner = record.nested.find(field->tag); inner != record.nested.end()) {
            append_with_unknown_fields(out, *field, inner->second);
        } else {
            out += field->bytes;
        }
    }
    return out;
}

std::string with_unknown_fields(std::string_view known, UnknownFields const& unknown)
{
    if (unknown.form != UnknownFields::Form::sum && unknown.elements.empty()) {
        return with_nested_unknown_fields(known, unknown) + unknown.bytes;
    }
    std::string out(leading_varint(known));
    if (unknown.form == UnknownFields::Form::sum) {
        return out + with_unknown_fields(known.substr(out.size()), unknown.nested.begin()->second);
    }
    std::size_t at = 0;
    for (EncodedPart const& element : encoded_elements(known)) {
        append_with_unknown_fields(out, element, unknown.elements.at(at++));
    }
    return out;
}

} // namespace janus::detail
