// Writes the difference between two values of one type; see docs/internals/api.md.

#include <algorithm>

#include "api/api_thresholds.hpp"
#include "api/conversion/api_json.hpp"
#include "api/conversion/delta_parts.hpp"
#include "api/conversion/value_pairs.hpp"

namespace janus::detail {

namespace {

using ElementSpan = std::span<void const* const>;

/// Writes a delta that appends, if the string has only grown. Returns whether it has.
/// Invalid UTF-8 is replaced when it is written, so its pieces might not add up to the whole.
bool try_write_growth(std::string& out, String const& before, String const& after)
{
    std::size_t const kept = before.view().size();
    if (kept < ApiThresholds::min_kept_text_bytes() || !after.view().starts_with(before.view()) ||
        !before.is_valid_utf8()) {
        return false;
    }
    out += "[\"+\",";
    write_json_text(out, after.view().substr(kept));
    out += ']';
    return true;
}

/// Writes deltas. Its methods append a delta and return true, or append nothing if both values have
/// the same JSON. A delta contains all the text that the new value has gained.
class DeltaWriter {
public:
    explicit DeltaWriter(std::string& out) : out_(out) {}

    bool write(void const* before, void const* after, WireType const& type)
    {
        switch (type.form) {
        case WireForm::string:
            return write_text(*static_cast<String const*>(before),
                              *static_cast<String const*>(after));
        case WireForm::option:
        case WireForm::wrapper: {
            void const* const former = first_part(before, type);
            void const* const latter = first_part(after, type);
            return former != latter &&
                   (former && latter ? write(former, latter, *type.element) : replace(after, type));
        }
        case WireForm::sequence:
        case WireForm::array:
            return !share_elements(before, after, type) &&
                   (type.is_map ? write_map(before, after, type) : write_list(before, after, type));
        case WireForm::sum:
            return write_sum(before, after, type);
        case WireForm::record:
            return type.variety == WireVariety::json_value
                       ? write_json_value(*static_cast<JsonValue const*>(before),
                                          *static_cast<JsonValue const*>(after))
                       : write_fields(before, after, type, {});
        default:
            return !pairs_.are_identical(before, after, type) && replace(after, type);
        }
    }

    /// Appends a delta that replaces any other value.
    bool replace(void const* value, WireType const& type)
    {
        std::size_t const start = out_.size();
        write_api(out_, value, type);
        make_replacement(out_, start);
        return true;
    }

private:
    // Comparing a list reads everything in it, and so does each list inside it that has changed.
    // Below this many changed lists, elements are matched by position, which keeps the time linear.
    static constexpr int max_compared_levels = 6;

    template <class T> bool write_typed(T const& before, T const& after)
    {
        return write(&before, &after, wire_type<T>);
    }

    bool write_text(String const& before, String const& after)
    {
        return before != after &&
               (try_write_growth(out_, before, after) || replace(&after, wire_type<String>));
    }

    bool write_json_value(JsonValue const& before, JsonValue const& after)
    {
        String const kind = after.kind();
        if (before.kind() != kind) {
            return replace(&after, wire_type<JsonValue>);
        }
        if (kind == "object") {
            return write_typed(*before.as_object(), *after.as_object());
        }
        if (kind == "array") {
            return write_typed(*before.as_array(), *after.as_array());
        }
        if (kind == "string") {
            return write_text(*before.as_string(), *after.as_string());
        }
        return before.to_text() != after.to_text() && replace(&after, wire_type<JsonValue>);
    }

    bool write_fields(void const* before, void const* after, WireType const& type,
                      std::string_view case_name)
    {
        bool const is_tuple = type.variety == WireVariety::tuple;
        std::size_t const start = out_.size();
        MemberDeltas members(out_);
        Option<ElementDeltas> elements; // for positional fields
        bool is_bare = false;           // A single positional field has no array around it.
        pairs_.all_fields(before, after, type,
                          [&](std::string_view name, void const* former, void const* latter,
                              WireType const& field) {
                              if (elements.is_none() && (is_tuple || is_positional_field(name))) {
                                  is_bare = !is_tuple && count_fields(after, type) == 1;
                                  elements.emplace(out_);
                              }
                              bool const has_changed = write(former, latter, field);
                              if (elements.is_some() && !is_bare) {
                                  elements->update(has_changed);
                              } else if (elements.is_none() && has_changed) {
                                  members.add_named(json_name(*type.json, case_name, name));
                              }
                              return true;
                          });
        return is_bare ? out_.size() != start : elements ? elements->finish() : members.finish();
    }

    bool write_sum(void const* before, void const* after, WireType const& type)
    {
        std::size_t const index = type.count(after);
        if (type.count(before) != index || type.json->cases.empty()) {
            return replace(after, type);
        }
        std::string_view const name = type.json->cases[index];
        MemberDeltas members(out_);
        bool const has_changed = write_fields(before, after, type, name);
        if (has_changed && !type.json->is_tagged) {
            members.add_named(json_name(*type.json, {}, name));
            members.finish();
        }
        return has_changed;
    }

    // Most maps keep their order, so entries are looked up only after the first key that differs.
    // They are then matched by their JSON, because a type may call keys with different texts equal.
    bool write_map(void const* before, void const* after, WireType const& type)
    {
        std::vector<void const*> const former = elements_of(before, type);
        std::vector<void const*> const latter = elements_of(after, type);
        if (former.empty() && latter.empty()) {
            return false;
        }
        // The parts of all entries have the same offsets.
        void const* const sample = former.empty() ? latter.front() : former.front();
        EntryParts const parts = parts_of_entry(sample, *type.element);
        auto const in = [sample](void const* entry, void const* part) -> void const* {
            return static_cast<char const*>(entry) +
                   (static_cast<char const*>(part) - static_cast<char const*>(sample));
        };
        auto const key_of = [&](void const* entry) {
            return api_key(in(entry, parts.key), *parts.key_type);
        };
        MemberDeltas members(out_);
        // Comparing is faster than `write`, and has the same limit as for lists.
        bool const may_compare = compared_maps_++ < max_compared_levels;
        std::size_t at = 0;
        for (; at < former.size() && at < latter.size(); ++at) {
            if (!pairs_.are_identical(in(former[at], parts.key), in(latter[at], parts.key),
                                      *parts.key_type)) {
                break;
            }
            void const* const old = in(former[at], parts.value);
            void const* const value = in(latter[at], parts.value);
            if (!(may_compare && pairs_.are_identical(old, value, *parts.value_type)) &&
                write(old, value, *parts.value_type)) {
                members.add(key_of(latter[at]));
            }
        }
        HashMap<String, void const*> unmatched;
        for (void const* const entry : ElementSpan(former).subspan(at)) {
            unmatched.set(key_of(entry), in(entry, parts.value));
        }
        for (void const* const entry : ElementSpan(latter).subspan(at)) {
            String const key = key_of(entry);
            void const* const value = in(entry, parts.value);
            Option<void const*> const old = unmatched.remove(key);
            if (old ? write(*old, value, *parts.value_type) : replace(value, *parts.value_type)) {
                members.add(key.view());
            }
        }
        for (auto const& [key, removed] : unmatched) {
            out_ += "[]";
            members.add(key.view());
        }
        --compared_maps_;
        return members.finish();
    }

    // Most changes are at one place, so only what lies between the equal ends is searched.
    bool write_list(void const* before, void const* after, WireType const& type)
    {
        WireType const& element = *type.element;
        std::vector<void const*> const former = elements_of(before, type);
        std::vector<void const*> const latter = elements_of(after, type);
        bool const may_compare = compared_levels_ < max_compared_levels;
        std::size_t const comparable = may_compare ? std::min(former.size(), latter.size()) : 0;
        std::size_t head = 0;
        while (head < comparable && pairs_.are_identical(former[head], latter[head], element)) {
            ++head;
        }
        std::size_t tail = 0;
        while (head + tail < comparable &&
               pairs_.are_identical(former[former.size() - 1 - tail],
                                    latter[latter.size() - 1 - tail], element)) {
            ++tail;
        }
        ElementSpan const old_rest = ElementSpan(former).subspan(head, former.size() - head - tail);
        ElementSpan const new_rest = ElementSpan(latter).subspan(head, latter.size() - head - tail);
        std::vector<CommonRun> runs;
        if (may_compare && old_rest.size() * new_rest.size() > 1) {
            runs = find_common_runs(hashes_of(old_rest, element), hashes_of(new_rest, element));
        }
        ElementDeltas elements(out_);
        ++compared_levels_;
        elements.keep(head);
        write_around_runs(elements, {old_rest, new_rest, element}, std::move(runs));
        elements.keep(tail);
        --compared_levels_;
        return elements.finish();
    }

    // Hashes the JSON, because that runs no code of the program and exists for every type.
    static std::vector<std::uint64_t> hashes_of(ElementSpan elements, WireType const& type)
    {
        std::vector<std::uint64_t> hashes;
        std::string text;
        for (void const* const element : elements) {
            text.clear();
            write_api(text, element, type);
            hashes.push_back(std::hash<std::string>{}(text));
        }
        return hashes;
    }

    /// The elements of two lists between their equal ends.
    struct Middle {
        ElementSpan before;
        ElementSpan after;
        WireType const& type;
    };

    // The runs only decide which elements are compared, so a collision of hashes does no harm.
    // Between two runs, elements are matched by position, and the rest is dropped or inserted.
    void write_around_runs(ElementDeltas& elements, Middle const& middle,
                           std::vector<CommonRun> runs)
    {
        runs.push_back({middle.before.size(), middle.after.size(), 0});
        std::size_t old_at = 0;
        std::size_t new_at = 0;
        auto const match = [&](std::size_t count) {
            for (; count > 0; --count) {
                elements.update(
                    write(middle.before[old_at++], middle.after[new_at++], middle.type));
            }
        };
        for (CommonRun const& run : runs) {
            match(std::min(run.before - old_at, run.after - new_at));
            elements.drop(run.before - std::exchange(old_at, run.before));
            for (; new_at < run.after; ++new_at) {
                write_api(out_, middle.after[new_at], middle.type);
                elements.insert();
            }
            match(run.length);
        }
    }

    std::string& out_;
    ValuePairs pairs_;
    int compared_levels_ = 0; // the lists around the value that is being written
    int compared_maps_ = 0;   // the maps around that value
};

} // namespace

bool write_api_delta(std::string& out, void const* before, void const* after, WireType const& type,
                     std::size_t max_bytes)
{
    std::size_t const start = out.size();
    DeltaWriter writer(out);
    bool const has_changed = writer.write(before, after, type);
    if (out.size() - start > max_bytes) {
        out.resize(start);
        writer.replace(after, type);
    }
    return has_changed;
}

} // namespace janus::detail
