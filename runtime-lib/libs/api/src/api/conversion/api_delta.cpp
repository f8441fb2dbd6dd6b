// Writes the difference between two values of one type; see docs/internals/api.md.

#include <algorithm>
#include <cmath>
#include <cstdint>
#include <cstring>
#include <forward_list>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include <janus/values/text/text.hpp>

#include "api/conversion/api_json.hpp"
#include "api/instrumentation.hpp"
#include "wire/wire_values.hpp"

namespace janus::detail {

// -- comparing values

namespace {

// Returns the addresses of the elements of a collection.
std::vector<void const*> elements_of(void const* collection, WireType const& type)
{
    std::vector<void const*> elements(type.count(collection));
    visit_elements(collection, type,
                   [next = elements.data()](void const* element) mutable { *next++ = element; });
    return elements;
}

// Returns whether two collections share their elements, as copies do until one of them changes.
bool share_elements(void const* a, void const* b, WireType const& type)
{
    std::size_t const count = type.count(a);
    return count != 0 && count == type.count(b) && first_part(a, type) == first_part(b, type);
}

// Finds the key and the value in the entries of a map, which all have them at the same offsets.
class MapEntries {
public:
    MapEntries(void const* sample, WireType const& type)
        : sample_(sample), parts_(parts_of_entry(sample, type))
    {}

    void const* key(void const* entry) const { return in(entry, parts_.key); }
    void const* value(void const* entry) const { return in(entry, parts_.value); }
    WireType const& key_type() const { return *parts_.key_type; }
    WireType const& value_type() const { return *parts_.value_type; }

private:
    void const* in(void const* entry, void const* part) const
    {
        return static_cast<char const*>(entry) +
               (static_cast<char const*>(part) - static_cast<char const*>(sample_));
    }

    void const* sample_;
    EntryParts parts_;
};

template <class T> bool are_equal(void const* a, void const* b)
{
    return *static_cast<T const*>(a) == *static_cast<T const*>(b);
}

// ValuePairs walks through two values of one type side by side. It is not thread-safe.
class ValuePairs {
public:
    // Calls `visit(name, field_of_a, field_of_b, type)` for each field of two structs or tuples,
    // or of two sums that hold the same case. Stops and returns false when `visit` does so.
    template <class Visit>
    bool all_fields(void const* a, void const* b, WireType const& type, Visit visit)
    {
        check_nesting();
        if (Layout const* const layout = layout_of(a, type)) {
            for (Member const& member : layout->members) {
                if (!visit(member.name, static_cast<char const*>(a) + member.offset,
                           static_cast<char const*>(b) + member.offset, *member.type)) {
                    return false;
                }
            }
            return true;
        }
        // A hand-written `serialize` may present a temporary as a field, so each field of `b` is
        // used while it is being visited.
        bool continues = true;
        visit_fields(a, type, [&](WireField const& left) {
            visit_fields(b, type, [&](WireField const& right) {
                if (continues && &left.type == &right.type && left.name == right.name) {
                    continues = visit(left.name, left.value, right.value, left.type);
                }
            });
        });
        return continues;
    }

    // Returns what `identical` returns for the two values.
    bool are_identical(void const* a, void const* b, WireType const& type)
    {
        switch (type.form) {
        case WireForm::string:
            return are_equal<String>(a, b);
        case WireForm::bytes:
            return are_equal<Bytes>(a, b);
        case WireForm::boolean:
        case WireForm::integer:
        case WireForm::enumeration:
        case WireForm::floating:
        case WireForm::duration:
        case WireForm::timestamp:
            // With a constant size, the comparison is inlined.
            return type.size == 8 ? std::memcmp(a, b, 8) == 0 : std::memcmp(a, b, type.size) == 0;
        case WireForm::option:
        case WireForm::wrapper: {
            void const* const left = first_part(a, type);
            void const* const right = first_part(b, type);
            return left == right || (left && right && are_identical(left, right, *type.element));
        }
        case WireForm::sequence:
        case WireForm::array:
            return are_identical_elements(a, b, type);
        case WireForm::sum:
        case WireForm::record:
            return (type.form == WireForm::record || type.count(a) == type.count(b)) &&
                   are_identical_fields(a, b, type);
        case WireForm::none:
        case WireForm::actor:
        case WireForm::reply:
        case WireForm::pid:
            break;
        }
        return true; // JSON cannot show such a value.
    }

private:
    struct Member {
        std::string_view name;
        std::size_t offset;
        WireType const* type;
    };
    // The fields of a struct, a tuple or a case. With their offsets, comparing the elements of a
    // long list is about as fast as code for their type would be.
    struct Layout {
        WireType const* type;
        std::size_t case_index;
        std::vector<Member> members = {};
        bool is_usable = true; // every field is inside its value
    };

    // Returns null unless all values of this type and case have their fields at the same offsets.
    Layout const* layout_of(void const* value, WireType const& type)
    {
        if (!type.has_fixed_fields) {
            return nullptr;
        }
        std::size_t const case_index = type.form == WireForm::sum ? type.count(value) : 0;
        for (Layout const& known : layouts_) {
            if (known.type == &type && known.case_index == case_index) {
                return known.is_usable ? &known : nullptr;
            }
        }
        Layout& made = layouts_.emplace_front(Layout{&type, case_index});
        constexpr std::size_t usual_fields = 8;
        made.members.reserve(usual_fields);
        visit_fields(value, type, [&](WireField const& field) {
            std::size_t const offset = reinterpret_cast<std::uintptr_t>(field.value) -
                                       reinterpret_cast<std::uintptr_t>(value);
            made.is_usable = made.is_usable && offset < type.size;
            // The names of a tuple's parts do not outlive the visit.
            bool const is_named = type.variety != WireVariety::tuple;
            made.members.push_back({is_named ? field.name : "", offset, &field.type});
        });
        return made.is_usable ? &made : nullptr;
    }

    // The commonest types of fields are compared without a further call.
    bool are_identical_fields(void const* a, void const* b, WireType const& type)
    {
        auto const compare = [this](std::string_view, void const* left, void const* right,
                                    WireType const& field) {
            if (field.form == WireForm::integer && field.size == 8) {
                return std::memcmp(left, right, 8) == 0;
            }
            return field.form == WireForm::string ? are_equal<String>(left, right)
                                                  : are_identical(left, right, field);
        };
        return all_fields(a, b, type, compare);
    }

    bool are_identical_elements(void const* a, void const* b, WireType const& type)
    {
        if (type.count(a) != type.count(b)) {
            return false;
        }
        if (type.count(a) == 0 || share_elements(a, b, type)) {
            return true;
        }
        std::vector<void const*> const others = elements_of(b, type);
        std::size_t position = 0;
        bool is_same = true;
        visit_elements(a, type, [&](void const* element) {
            return is_same = are_identical(element, others[position++], *type.element);
        });
        return is_same;
    }

    std::forward_list<Layout> layouts_;
};

// -- the pieces of which deltas are made

// Writes the delta of an object, which is nothing unless a member has changed.
class MemberDeltas {
public:
    explicit MemberDeltas(std::string& out) : out_(out), start_(out.size()), end_(out.size()) {}

    // Makes the delta that has just been appended the delta of this member.
    void add(std::string_view quoted_key)
    {
        out_.insert(end_, quoted_key.size() + 2, ':');
        out_[end_] = end_ == start_ ? '{' : ',';
        quoted_key.copy(&out_[end_ + 1], quoted_key.size());
        end_ = out_.size();
    }

    void add_named(std::string_view name)
    {
        std::string quoted;
        write_json_text(quoted, name);
        add(quoted);
    }

    // Returns whether anything has changed.
    bool finish()
    {
        out_ += end_ == start_ ? "" : "}";
        return end_ != start_;
    }

private:
    std::string& out_;
    std::size_t const start_;
    std::size_t end_; // of the members so far
};

// Writes the delta of an array. Its methods go through the old elements from the front.
class ElementDeltas {
public:
    explicit ElementDeltas(std::string& out) : out_(out), start_(out.size()) {}

    void drop(std::size_t count)
    {
        if (count == 0) {
            return;
        }
        if (step_.has_content()) {
            end_step();
        }
        step_.dropped += count;
        has_changed_ = true;
    }

    void keep(std::size_t count)
    {
        if (count != 0 && (!step_.deltas.empty() || !step_.items.empty())) {
            end_step();
        }
        step_.kept += count;
    }

    // Keeps one element. If it `has_changed`, its delta has just been appended.
    void update(bool has_changed)
    {
        if (!has_changed) {
            return keep(1);
        }
        if (step_.kept != 0 || !step_.items.empty()) {
            end_step();
        }
        move_appended_text(step_.deltas);
    }

    // Inserts the value that has just been appended.
    void insert() { move_appended_text(step_.items); }

    // Returns whether anything has changed.
    bool finish()
    {
        if (!has_changed_) {
            return false;
        }
        // A client drops whatever follows the last step.
        if (steps_.empty() || step_.has_content()) {
            end_step();
        }
        out_.append(1, '[').append(steps_) += ']';
        return true;
    }

private:
    // One triple of the delta. It has either `kept` or `deltas`.
    struct Step {
        std::size_t dropped = 0;
        std::size_t kept = 0;
        std::string deltas = {};
        std::string items = {};

        bool has_content() const { return kept != 0 || !deltas.empty() || !items.empty(); }
    };

    void end_step()
    {
        steps_.append(steps_.empty() ? "" : ",").append(std::to_string(step_.dropped)) += ',';
        if (step_.deltas.empty()) {
            steps_ += std::to_string(step_.kept);
        } else {
            steps_.append(1, '[').append(step_.deltas) += ']';
        }
        steps_.append(",[").append(step_.items) += ']';
        step_ = {};
    }

    void move_appended_text(std::string& list)
    {
        list += list.empty() ? "" : ",";
        list.append(out_, start_);
        out_.resize(start_);
        has_changed_ = true;
    }

    std::string& out_;
    std::size_t const start_;
    std::string steps_;
    Step step_;
    bool has_changed_ = false;
};

// -- what two lists have in common

// Consecutive elements that two lists have in common, and where they begin in each list.
struct CommonRun {
    std::size_t before = 0;
    std::size_t after = 0;
    std::size_t length = 0;
};

// A single equal element proves little in a list of booleans or digits, so the search first looks
// for this many equal elements in a row. Between those, it looks for 4, and then for 1.
constexpr std::size_t max_window = 16;
constexpr std::size_t window_divisor = 4;

// A position in each of the two lists.
struct ListPositions {
    std::size_t before = 0;
    std::size_t after = 0;
};

// Collects the CommonRuns of two lists, given the hashes of their elements.
class RunFinder {
public:
    RunFinder(std::span<std::uint64_t const> before, std::span<std::uint64_t const> after)
        : before_(before), after_(after)
    {}

    // Adds the runs between `from` and `end`. A search that takes n steps to find a match also
    // moves n elements forward in one of the lists, so each size of window takes linear time.
    void search(ListPositions from, ListPositions end, std::size_t window)
    {
        if (window == 0) {
            return;
        }
        while (std::optional<ListPositions> const start = find_nearest_match(from, end, window)) {
            search(from, *start, window / window_divisor);
            for (from = *start; from.before < end.before && from.after < end.after &&
                                before_[from.before] == after_[from.after];) {
                ++from.before;
                ++from.after;
            }
            runs.push_back({start->before, start->after, from.before - start->before});
        }
        search(from, end, window / window_divisor);
    }

    std::vector<CommonRun> runs;

private:
    // Advances through both lists at the same pace, until a window of one list has been seen in the
    // other. The latest occurrence wins, because a changed element is more likely than a shift.
    std::optional<ListPositions> find_nearest_match(ListPositions from, ListPositions end,
                                                    std::size_t window) const
    {
        if (from.before + window > end.before || from.after + window > end.after) {
            return std::nullopt;
        }
        HashMap<std::uint64_t, std::size_t> seen_before;
        HashMap<std::uint64_t, std::size_t> seen_after;
        for (ListPositions at = from;
             at.before + window <= end.before || at.after + window <= end.after;
             ++at.before, ++at.after) {
            Option<std::uint64_t> const old_hash = hash_at(before_, at.before, end.before, window);
            Option<std::uint64_t> const new_hash = hash_at(after_, at.after, end.after, window);
            if (old_hash) {
                seen_before.set(*old_hash, at.before);
            }
            if (new_hash) {
                seen_after.set(*new_hash, at.after);
                if (auto const old = seen_before.get(*new_hash);
                    old && starts_run({*old, at.after})) {
                    return ListPositions{*old, at.after};
                }
            }
            if (auto const found = old_hash ? seen_after.get(*old_hash) : none;
                found && starts_run({at.before, *found})) {
                return ListPositions{at.before, *found};
            }
        }
        return std::nullopt;
    }

    // The search must advance even if the hashes of two windows collide.
    bool starts_run(ListPositions at) const { return before_[at.before] == after_[at.after]; }

    // Returns nothing for a window that reaches beyond `end`.
    static Option<std::uint64_t> hash_at(std::span<std::uint64_t const> hashes, std::size_t at,
                                         std::size_t end, std::size_t window)
    {
        if (at + window > end) {
            return none;
        }
        constexpr std::uint64_t odd_multiplier = 0x9E37'79B9'7F4A'7C15; // 2^64 / golden ratio
        std::uint64_t combined = 0;
        for (std::uint64_t const hash : hashes.subspan(at, window)) {
            combined = combined * odd_multiplier + hash;
        }
        return combined;
    }

    std::span<std::uint64_t const> const before_;
    std::span<std::uint64_t const> const after_;
};

// Compares the hashes of the elements of two lists in linear time. The runs are in order in both
// lists, but need not be the longest possible.
std::vector<CommonRun> find_common_runs(std::span<std::uint64_t const> before,
                                        std::span<std::uint64_t const> after)
{
    RunFinder finder(before, after);
    finder.search({}, {before.size(), after.size()}, max_window);
    return std::move(finder.runs);
}

// -- number steps

// The name of a member. Names are ordered by their UTF-16 code units, as in JavaScript and RFC
// 8785.
class MemberName {
public:
    explicit MemberName(std::string_view text) : text_(text)
    {
        for (std::size_t at = 0; at < std::min(text.size(), sizeof prefix_); ++at) {
            prefix_ |= rank(text[at]) << (56 - 8 * at);
        }
    }

    bool is_empty() const { return text_.empty(); }
    friend bool operator==(MemberName const&, MemberName const&) = default;
    friend bool operator<(MemberName const& a, MemberName const& b)
    {
        return a.prefix_ != b.prefix_
                   ? a.prefix_ < b.prefix_
                   : std::ranges::lexicographical_compare(a.text_, b.text_, {}, rank, rank);
    }

private:
    // UTF-8 has the same order, except that U+E000 to U+FFFF, which begin with 0xEE or 0xEF, must
    // come last.
    static std::uint64_t rank(char letter)
    {
        std::uint64_t const byte = static_cast<unsigned char>(letter);
        return (byte | 1) == 0xEF ? byte + 0x10 : byte;
    }

    std::uint64_t prefix_ = 0; // the ranks of the first bytes, which decide most comparisons
    std::string_view text_;
};

// Collects the integers that have changed, and finds their positions among the numbers in the JSON
// of the old value. A position is at first relative to the integer itself, and each enclosing value
// then adds the numbers that come before. Nothing is counted unless an integer has changed.
class NumberSteps {
public:
    // Is thrown if the change must be sent as an ordinary delta.
    struct Unsuitable {};

    std::size_t size() const { return steps_.size(); }

    // Adds a step between two different integers, unless JavaScript could not compute it exactly.
    bool try_add(void const* before, void const* after, WireType const& type)
    {
        if (!is_number_in_json(type)) {
            return false;
        }
        bool const is_signed = type.kind == WireKind::signed_number;
        auto const from = static_cast<std::int64_t>(load_bits(before, type.size, is_signed));
        auto const to = static_cast<std::int64_t>(load_bits(after, type.size, is_signed));
        constexpr std::int64_t limit = max_safe_integer / 4; // The encoding doubles a difference.
        if (std::min(from, to) < -limit || std::max(from, to) > limit) {
            return false;
        }
        steps_.reserve(usual_count);
        steps_.push_back({.difference = to - from});
        return true;
    }

    // Records that the steps from `first` on are inside the element or field with this index.
    void set_part(std::size_t first, std::size_t index)
    {
        for (Step& step : std::span(steps_).subspan(first)) {
            step.part = index;
        }
    }

    // Makes the positions of the steps from `first` on relative to the value that has those parts.
    void locate(std::size_t first, void const* value, WireType const& type)
    {
        if (first != steps_.size()) {
            parts_.reserve(usual_count);
            count_in_parts(value, type, std::span(steps_).subspan(first));
        }
    }

    std::string encode()
    {
        std::string out;
        if (!steps_.empty()) {
            append_varint(out, steps_.size());
        }
        std::ranges::sort(steps_, {}, &Step::position);
        std::size_t next = 0;
        for (Step const& step : steps_) {
            append_varint(out, step.position - std::exchange(next, step.position + 1));
            auto const doubled = static_cast<std::uint64_t>(step.difference) << 1;
            append_varint(out, step.difference < 0 ? ~doubled : doubled);
        }
        return out;
    }

private:
    struct Step {
        std::int64_t difference;
        std::size_t position = 0;
        std::size_t part = 0;
    };
    struct Part {
        MemberName name; // empty in an array
        std::size_t index;
        std::size_t numbers;
    };
    struct Offsets {
        WireType const* type = nullptr;
        std::vector<std::size_t> numbers_before = {}; // by the index of a part
        std::size_t total = 0;
    };

    static constexpr std::size_t usual_count = 32;
    // Both sides must go through the value to count its numbers. These limits keep that work in
    // proportion to the bytes that it saves.
    static constexpr std::size_t free_parts = 1'024;
    static constexpr std::size_t parts_per_step = 128;

    static bool is_number_in_json(WireType const& type)
    {
        return is_integer_number(type) &&
               (type.size < 8 || (type.size == 8 && type.kind == WireKind::signed_number));
    }

    // Returns how many numbers `write_api` writes for a value.
    std::size_t count(void const* value, WireType const& type)
    {
        varying_values_ += type.form != WireForm::integer && type.form != WireForm::string &&
                           type.form != WireForm::boolean && type.form != WireForm::enumeration &&
                           (type.form != WireForm::record || !type.has_fixed_fields ||
                            type.variety == WireVariety::json_value);
        switch (type.form) {
        case WireForm::integer:
            return is_number_in_json(type);
        case WireForm::floating:
            return std::isfinite(type.size == sizeof(float) ? *static_cast<float const*>(value)
                                                            : *static_cast<double const*>(value));
        case WireForm::duration:
        case WireForm::timestamp:
            return 1;
        case WireForm::option:
        case WireForm::wrapper: {
            void const* const content = first_part(value, type);
            return content != nullptr ? count(content, *type.element) : 0;
        }
        case WireForm::record:
        case WireForm::sum:
        case WireForm::sequence:
        case WireForm::array:
            return type.variety == WireVariety::json_value
                       ? count_in_json(*static_cast<JsonValue const*>(value))
                       : count_in_parts(value, type, {});
        default:
            return 0;
        }
    }

    std::size_t count_in_json(JsonValue const& value)
    {
        if (auto const members = value.as_object()) {
            return count(&*members, wire_type<HashMap<String, JsonValue>>);
        }
        if (auto const elements = value.as_array()) {
            return count(&*elements, wire_type<List<JsonValue>>);
        }
        return std::isfinite(value.as_number().unwrap_or(HUGE_VAL));
    }

    // Works like `count`, and adds to each of `steps` the numbers that come before its part.
    std::size_t count_in_parts(void const* value, WireType const& type, std::span<Step> steps)
    {
        auto const known = std::ranges::find(fixed_, &type, &Offsets::type);
        Offsets const& offsets =
            known != fixed_.end() ? *known : find_offsets(value, type, !steps.empty());
        for (Step& step : steps) {
            step.position += offsets.numbers_before[step.part];
        }
        return offsets.total;
    }

    // The result is valid until the next call. It may have only the total unless it `needs_order`.
    Offsets const& find_offsets(void const* value, WireType const& type, bool needs_order)
    {
        check_nesting();
        std::size_t const first = parts_.size();
        std::size_t const varying = varying_values_;
        push_parts(value, type);
        bool const is_fixed =
            type.form == WireForm::record && type.has_fixed_fields && varying == varying_values_;
        std::span<Part> const parts = std::span(parts_).subspan(first);
        auto const has_name = [](Part const& part) { return !part.name.is_empty(); };
        if (type.is_map || ((needs_order || is_fixed) && std::ranges::any_of(parts, has_name))) {
            std::ranges::sort(parts, std::less(), &Part::name);
            // Different keys can have the same JSON, and a client keeps only one of them.
            if (std::ranges::adjacent_find(parts, {}, &Part::name) != parts.end()) {
                throw Unsuitable{};
            }
        }
        Offsets& offsets = is_fixed ? fixed_.emplace_front(Offsets{&type}) : latest_;
        offsets.numbers_before.resize(parts.size());
        offsets.total = 0;
        for (Part const& part : parts) {
            offsets.numbers_before[part.index] = offsets.total;
            offsets.total += part.numbers;
        }
        parts_.erase(parts_.end() - std::ssize(parts), parts_.end());
        return offsets;
    }

    void push_parts(void const* value, WireType const& type)
    {
        std::size_t index = 0;
        auto const push = [&](std::string_view name, void const* part, WireType const& its_type) {
            if (++counted_parts_ > free_parts + parts_per_step * steps_.size()) {
                throw Unsuitable{};
            }
            parts_.push_back({MemberName(name), index++, count(part, its_type)});
        };
        if (type.form == WireForm::record || type.form == WireForm::sum) {
            std::string_view const case_name =
                type.json->cases.empty() ? "" : type.json->cases[type.count(value)];
            return visit_fields(value, type, [&](WireField const& field) {
                bool const is_named =
                    type.variety != WireVariety::tuple && !is_positional_field(field.name);
                push(is_named ? json_name(*type.json, case_name, field.name) : "", field.value,
                     field.type);
            });
        }
        std::optional<MapEntries> entries;
        visit_elements(value, type, [&](void const* element) {
            if (!type.is_map) {
                return push("", element, *type.element);
            }
            if (!entries) {
                entries.emplace(element, *type.element);
            }
            push(name_of_key(entries->key(element), entries->key_type()), entries->value(element),
                 entries->value_type());
        });
    }

    // Returns the name of a member as a client has it after parsing.
    std::string_view name_of_key(void const* key, WireType const& type)
    {
        if (type.form == WireForm::string && static_cast<String const*>(key)->is_valid_utf8()) {
            return static_cast<String const*>(key)->view();
        }
        std::string const quoted = api_key(key, type);
        return names_
            .emplace_front(quoted.find('\\') == quoted.npos
                               ? String(std::string_view(quoted).substr(1, quoted.size() - 2))
                               : *JsonValue::parse(quoted)->as_string())
            .view();
    }

    std::vector<Step> steps_;
    std::vector<Part> parts_;          // of all values that are being counted, as a stack
    std::forward_list<Offsets> fixed_; // of the structs whose values all have the same numbers
    Offsets latest_;                   // of any other value
    std::size_t varying_values_ = 0;   // counted so far, and of a type whose count may vary
    std::forward_list<String> names_;  // of the keys that are not strings
    std::size_t counted_parts_ = 0;
};

// -- deltas

using ElementSpan = std::span<void const* const>;

// Writes a delta that appends, if the string has only grown. Returns whether it has.
// Invalid UTF-8 is replaced when it is written, so its pieces might not add up to the whole.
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

// Writes deltas. Its methods append a delta and return true, or append nothing if both values have
// the same JSON. A delta contains all the text that the new value has gained. An integer that
// becomes a number step counts as unchanged.
class DeltaWriter {
public:
    explicit DeltaWriter(std::string& out, bool allows_steps = false)
        : out_(out), allows_steps_(allows_steps)
    {}

    bool write(void const* before, void const* after, WireType const& type)
    {
        std::size_t const first_step = steps.size();
        auto const located = [&](bool has_changed) {
            steps.locate(first_step, before, type);
            return has_changed;
        };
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
                   located(type.is_map ? write_map(before, after, type)
                                       : write_list(before, after, type));
        case WireForm::sum:
            return located(write_sum(before, after, type));
        case WireForm::record:
            return type.variety == WireVariety::json_value
                       ? write_json_value(*static_cast<JsonValue const*>(before),
                                          *static_cast<JsonValue const*>(after))
                       : located(write_fields(before, after, type, {}));
        default:
            return !pairs_.are_identical(before, after, type) &&
                   !(allows_steps_ && steps.try_add(before, after, type)) && replace(after, type);
        }
    }

    // Appends a delta that replaces any other value.
    bool replace(void const* value, WireType const& type)
    {
        std::size_t const start = out_.size();
        write_api(out_, value, type);
        make_replacement(out_, start);
        return true;
    }

    NumberSteps steps;

private:
    // Comparing a list reads everything in it, and so does each list inside it that has changed.
    // Below this many changed lists, elements are matched by position, which keeps the time linear.
    static constexpr int max_compared_levels = 6;

    // Works like `write` for the element or field that has this index in the old value.
    bool write_part(std::size_t index, void const* before, void const* after, WireType const& type)
    {
        std::size_t const first_step = steps.size();
        bool const has_changed = write(before, after, type);
        steps.set_part(first_step, index);
        return has_changed;
    }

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
        std::size_t index = 0;
        pairs_.all_fields(before, after, type,
                          [&](std::string_view name, void const* former, void const* latter,
                              WireType const& field) {
                              if (elements.is_none() && (is_tuple || is_positional_field(name))) {
                                  is_bare = !is_tuple && count_fields(after, type) == 1;
                                  elements.emplace(out_);
                              }
                              bool const has_changed = write_part(index++, former, latter, field);
                              if (elements.is_some() && !is_bare) {
                                  elements->update(has_changed);
                              } else if (elements.is_none() && has_changed) {
                                  members.add_named(json_name(*type.json, case_name, name));
                              }
                              return true;
                          });
        if (is_bare) {
            return out_.size() != start;
        }
        return elements ? elements->finish() : members.finish();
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
        MapEntries const entries(former.empty() ? latter.front() : former.front(), *type.element);
        auto const key_of = [&](void const* entry) {
            return api_key(entries.key(entry), entries.key_type());
        };
        MemberDeltas members(out_);
        // Comparing is faster than `write`, and has the same limit as for lists.
        bool const may_compare = compared_maps_++ < max_compared_levels;
        std::size_t at = 0;
        for (; at < former.size() && at < latter.size(); ++at) {
            if (!pairs_.are_identical(entries.key(former[at]), entries.key(latter[at]),
                                      entries.key_type())) {
                break;
            }
            void const* const old = entries.value(former[at]);
            void const* const value = entries.value(latter[at]);
            if (!(may_compare && pairs_.are_identical(old, value, entries.value_type())) &&
                write_part(at, old, value, entries.value_type())) {
                members.add(key_of(latter[at]));
            }
        }
        HashMap<String, std::size_t> unmatched;
        for (std::size_t index = at; index < former.size(); ++index) {
            unmatched.set(key_of(former[index]), index);
        }
        for (void const* const entry : ElementSpan(latter).subspan(at)) {
            String const key = key_of(entry);
            void const* const value = entries.value(entry);
            Option<std::size_t> const old = unmatched.remove(key);
            if (old ? write_part(*old, entries.value(former[*old]), value, entries.value_type())
                    : replace(value, entries.value_type())) {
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
        write_around_runs(elements, {old_rest, new_rest, element, head}, std::move(runs));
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

    // The elements of two lists between their equal ends.
    struct Middle {
        ElementSpan before;
        ElementSpan after;
        WireType const& type;
        std::size_t first_index; // in the whole lists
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
            for (; count > 0; --count, ++old_at, ++new_at) {
                elements.update(write_part(middle.first_index + old_at, middle.before[old_at],
                                           middle.after[new_at], middle.type));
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
    bool const allows_steps_;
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

ViewDelta view_delta(void const* before, void const* after, WireType const& type, bool allows_steps)
{
    if (allows_steps) {
        try {
            ViewDelta delta;
            DeltaWriter writer(delta.text, allows_steps);
            writer.write(before, after, type);
            delta.steps = writer.steps.encode();
            if (delta.text.size() + delta.steps.size() <= max_api_bytes) {
                return delta;
            }
        } catch (NumberSteps::Unsuitable const&) {
        } catch (Panic const&) { // Counting may need more of the stack than writing does.
        }
    }
    ViewDelta delta;
    write_api_delta(delta.text, before, after, type, max_api_bytes);
    return delta;
}

} // namespace janus::detail
