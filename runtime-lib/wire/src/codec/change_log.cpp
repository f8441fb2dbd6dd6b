// Writes the changes of a state and folds them into its snapshot, in the format that change_log.hpp
// describes.
#include "codec/change_log.hpp"

#include <algorithm>
#include <map>
#include <utility>
#include <variant>
#include <vector>

#include "codec/encoded_fields.hpp"
#include "values/assertion.hpp"

namespace janus::detail {

namespace {

// No field of a grain can have these names.
constexpr std::uint32_t change_tag = field_tag("@change");
constexpr std::uint32_t layout_tag = field_tag("@layout");
constexpr std::uint64_t change_key = counted_field_key(change_tag);

constexpr std::size_t max_change_header_bytes = 11; // the key, the length and `supersedes`

constexpr std::uint64_t first_case_step = std::uint64_t{1} << 32;
constexpr std::uint64_t first_element_step = std::uint64_t{1} << 33;
constexpr unsigned has_edit_step = 8;
// Larger numbers are damage. The bound keeps all arithmetic on numbers from overflowing.
constexpr std::uint64_t max_encoded_number = std::uint64_t{1} << 60;

bool has_number(ChangeOperation code)
{
    return code != ChangeOperation::replace && code != ChangeOperation::append;
}

bool has_bytes(ChangeOperation code)
{
    return code == ChangeOperation::put || !has_number(code);
}

std::uint64_t read_bounded(ByteCursor& from)
{
    u128 const number = from.varint();
    if (number > max_encoded_number) {
        from.fail();
        return 0;
    }
    return static_cast<std::uint64_t>(number);
}

// Returns the bytes that the cursor has consumed since its remaining input was `before`.
std::string_view passed(std::string_view before, ByteCursor const& cursor)
{
    return before.substr(0, before.size() - cursor.rest().size());
}

void insert_varint(std::string& out, std::size_t at, u128 number)
{
    std::string encoded;
    append_varint(encoded, number);
    out.insert(at, encoded);
}

} // namespace

// -- EncodedValue

// Each of these three forms is made from the bytes after a value's length.

struct EncodedValue::Record {
    Record(ByteCursor& content, bool is_case)
    {
        std::string_view const all = content.rest();
        if (is_case) {
            content.varint();
        }
        case_tag = passed(all, content);
        fields = content.rest();
    }
    bool try_write(std::string& out) const
    {
        out += case_tag;
        FieldCursor from(fields);
        while (auto const field = from.next()) {
            if (auto const found = touched.find(field->tag); found == touched.end()) {
                out += field->bytes;
            } else if (!found->second.try_write(out)) {
                return false;
            }
        }
        return from.rest().empty() && std::ranges::all_of(touched, [&](auto const& added) {
                   return !find_encoded_field(fields, added.first).bytes.empty() ||
                          added.second.try_write(out);
               });
    }

    std::string_view case_tag; // is empty for a struct
    std::string_view fields;
    std::map<std::uint32_t, EncodedValue> touched;
};

struct EncodedValue::Text {
    explicit Text(ByteCursor& content) : start(content.rest()) {}
    bool try_write(std::string& out) const
    {
        out.append(start).append(appended);
        return true;
    }

    std::string_view start;
    std::string appended;
};

// The elements are kept in runs of consecutive numbers, and the runs in pages. Renumbering changes
// the runs of one page, and only the bases of the later pages.
struct EncodedValue::Collection {
    struct Run {
        std::int64_t first; // relative to the page's base
        std::int64_t count;
        EncodedValue elements;
    };
    struct Page {
        std::int64_t base; // no lower number belongs to this page, unless it is the first
        std::vector<Run> runs;
    };
    struct Place {
        std::vector<Page>::iterator page;
        std::vector<Run>::iterator run;
    };
    // Finding an element skips through one run, and may move the other runs of its page.
    static constexpr std::int64_t max_run_elements = 64;
    static constexpr std::size_t max_page_runs = 128;

    explicit Collection(ByteCursor& content, std::int64_t front = 0,
                        std::span<std::int64_t const> offsets = {})
    {
        // The three low bits of the header are the kind of the elements, and the rest is their
        // count.
        u128 const header = content.varint();
        kind = static_cast<WireKind>(header & 7);
        if (header >> 3 > content.rest().size()) {
            content.fail();
        }
        auto const size = content.failed() ? 0 : static_cast<std::size_t>(header >> 3);
        JANUS_ASSERT(offsets.empty() || offsets.size() == size);
        std::vector<Run> runs;
        for (std::size_t at = 0; at < size;) {
            std::int64_t const first = offsets.empty() ? std::int64_t(at) : offsets[at];
            std::int64_t count = 1;
            while (++at < size && count < max_run_elements &&
                   (offsets.empty() || offsets[at] == first + count)) {
                ++count;
            }
            runs.push_back({front + first, count, {take(content, count), kind}});
        }
        if (!content.at_end()) {
            content.fail();
        }
        std::ranges::sort(runs, {}, &Run::first);
        for (Run& run : runs) {
            if (pages.back().runs.size() == max_page_runs / 2) {
                pages.push_back({run.first, {}});
            }
            run.first -= pages.back().base;
            pages.back().runs.push_back(std::move(run));
        }
    }
    std::string_view take(ByteCursor& from, std::int64_t count) const
    {
        std::string_view const before = from.rest();
        for (; count > 0; --count) {
            from.skip(kind == WireKind::mixed ? static_cast<WireKind>(from.varint() & 7) : kind);
        }
        return passed(before, from);
    }

    // Ends a run before `number`, and returns the next run or else the end of the number's page.
    Place cut(std::int64_t number)
    {
        auto const page =
            std::ranges::upper_bound(pages.begin() + 1, pages.end(), number, {}, &Page::base) - 1;
        std::vector<Run>& runs = page->runs;
        if (runs.size() > max_page_runs) {
            auto const middle = runs.begin() + max_page_runs / 2;
            Page later{page->base + middle->first, {}};
            for (Run& run : std::span(middle, runs.end())) {
                run.first -= later.base - page->base;
                later.runs.push_back(std::move(run));
            }
            runs.erase(middle, runs.end());
            pages.insert(page + 1, std::move(later));
            return cut(number);
        }
        number -= page->base;
        auto const run = std::ranges::partition_point(
            runs, [number](Run const& one) { return one.first + one.count <= number; });
        if (run == runs.end() || run->first >= number) {
            return {page, run};
        }
        ByteCursor rest(run->elements.bytes_);
        std::int64_t const count = std::exchange(run->count, number - run->first);
        run->elements.bytes_ = take(rest, run->count);
        return {page, runs.insert(run + 1, {number, count - run->count, {rest.rest(), kind}})};
    }
    // Works like `cut`, but the run has only the element `number`, if that exists.
    Place isolate(std::int64_t number)
    {
        cut(number + 1);
        return cut(number);
    }
    static bool is_at(Place place, std::int64_t number)
    {
        return place.run != place.page->runs.end() && place.page->base + place.run->first == number;
    }
    void apply(ChangeOperation code, std::int64_t number, std::string_view element)
    {
        auto place = isolate(number);
        auto& [page, run] = place;
        if (code != ChangeOperation::open_gap && is_at(place, number)) {
            run = page->runs.erase(run);
        }
        if (!element.empty()) {
            page->runs.insert(run, {number - page->base, 1, {element, kind}});
        } else if (code == ChangeOperation::open_gap || code == ChangeOperation::close_gap) {
            int const by = code == ChangeOperation::open_gap ? 1 : -1;
            std::for_each(run, page->runs.end(), [by](Run& later) { later.first += by; });
            std::for_each(page + 1, pages.end(), [by](Page& later) { later.base += by; });
        }
    }
    bool try_write(std::string& out) const
    {
        std::size_t const start = out.size();
        u128 count = 0;
        for (Page const& page : pages) {
            for (Run const& run : page.runs) {
                count += static_cast<u128>(run.count);
                if (!run.elements.try_write(out)) {
                    return false;
                }
            }
        }
        insert_varint(out, start, count << 3 | static_cast<unsigned>(kind));
        return true;
    }

    WireKind kind;
    std::vector<Page> pages = std::vector<Page>(1);
};

struct EncodedValue::Parts {
    std::string owned;          // holds the value's bytes after `replace`
    std::string_view head = {}; // the bytes before the length
    std::variant<std::monostate, Record, Collection, Text> form = {};
};

EncodedValue::EncodedValue(std::string_view bytes, WireKind kind) : bytes_(bytes), kind_(kind) {}
EncodedValue::EncodedValue(EncodedValue&&) noexcept = default;
EncodedValue& EncodedValue::operator=(EncodedValue&&) noexcept = default;
EncodedValue::~EncodedValue() = default;

EncodedValue::EncodedValue(std::string_view record)
    : bytes_(record), kind_(WireKind::bytes), parts_(std::make_unique<Parts>())
{
    ByteCursor content(record);
    parts_->form.emplace<Record>(content, /*is_case=*/false);
}

// Splits the value on first use. Returns null if it is damaged, or was split into another form.
template <class Form, class... Arguments> Form* EncodedValue::open(Arguments... arguments)
{
    if (parts_ == nullptr) {
        parts_ = std::make_unique<Parts>();
    }
    if (std::holds_alternative<std::monostate>(parts_->form)) {
        ByteCursor from(bytes_);
        auto const kind = kind_ == WireKind::mixed ? WireKind(from.varint() & 7) : kind_;
        parts_->head = passed(bytes_, from);
        ByteCursor content(from.counted());
        Form form(content, arguments...);
        if (kind == WireKind::bytes && !from.failed() && !content.failed()) {
            parts_->form = std::move(form);
        }
    }
    return std::get_if<Form>(&parts_->form);
}

EncodedValue* EncodedValue::find(PathStep step)
{
    auto const code = std::to_underlying(step);
    if (code >= first_element_step) {
        auto const number = number_of_element(step);
        Collection* const collection = open<Collection>();
        if (collection == nullptr) {
            return nullptr;
        }
        Collection::Place const place = collection->isolate(number);
        return Collection::is_at(place, number) ? &place.run->elements : nullptr;
    }
    Record* const record = open<Record>(code >= first_case_step);
    if (record == nullptr) {
        return nullptr;
    }
    auto const tag = static_cast<std::uint32_t>(code);
    auto found = record->touched.find(tag);
    if (found == record->touched.end()) {
        EncodedValue field(find_encoded_field(record->fields, tag).bytes, WireKind::mixed);
        found = record->touched.emplace(tag, std::move(field)).first;
    }
    return &found->second;
}

void EncodedValue::replace(std::string bytes)
{
    parts_ = std::make_unique<Parts>(std::move(bytes));
    bytes_ = parts_->owned;
}

void EncodedValue::number_elements(std::int64_t front, std::span<std::int64_t const> offsets)
{
    bool const is_collection = open<Collection>(front, offsets) != nullptr;
    JANUS_ASSERT(is_collection);
}

bool EncodedValue::try_apply(std::string_view operations)
{
    for (ByteCursor from(operations); !from.at_end();) {
        u128 depth = from.varint();
        EncodedValue* target = depth == 0 || depth > max_nesting + 1 ? nullptr : this;
        for (; depth > 0 && target != nullptr; --depth) {
            target = target->find(PathStep{read_bounded(from)});
        }
        std::uint64_t const stored_code = read_bounded(from) & ~std::uint64_t{has_edit_step};
        auto const code = static_cast<ChangeOperation>(stored_code);
        auto const number = has_number(code) ? std::int64_t(unzigzag(read_bounded(from))) : 0;
        std::string_view const bytes = has_bytes(code) ? from.counted() : "";
        if (target == nullptr || from.failed() ||
            stored_code > std::to_underlying(ChangeOperation::append)) {
            return false;
        }
        if (code == ChangeOperation::replace) {
            *target = {bytes, target->kind_};
        } else if (Text* const text = has_number(code) ? nullptr : target->open<Text>()) {
            text->appended += bytes;
        } else if (auto* const all = has_number(code) ? target->open<Collection>() : nullptr) {
            all->apply(code, number, bytes);
        } else {
            return false;
        }
    }
    return true;
}

bool EncodedValue::try_write_content(std::string& out) const
{
    return std::visit(
        [&]<class Form>(Form const& form) {
            if constexpr (std::is_same_v<Form, std::monostate>) {
                return false;
            } else {
                return form.try_write(out);
            }
        },
        parts_->form);
}

bool EncodedValue::try_write(std::string& out) const
{
    if (parts_ == nullptr || std::holds_alternative<std::monostate>(parts_->form)) {
        out += bytes_;
        return true;
    }
    out += parts_->head;
    std::size_t const start = out.size();
    bool const is_written = try_write_content(out);
    insert_varint(out, start, out.size() - start);
    return is_written;
}

// -- writing and folding changes

PathStep field_step(std::uint32_t tag, bool is_in_case)
{
    return PathStep{tag + (is_in_case ? first_case_step : 0)};
}

PathStep element_step(std::int64_t number)
{
    return PathStep{first_element_step + static_cast<std::uint64_t>(zigzag(number))};
}

std::int64_t number_of_element(PathStep step)
{
    return static_cast<std::int64_t>(unzigzag(std::to_underlying(step) - first_element_step));
}

void append_operation(std::string& operations, std::span<PathStep const> path, ChangeOperation code,
                      std::int64_t number, std::string_view bytes)
{
    JANUS_ASSERT(!path.empty()); // a reader would reject the whole row as damaged
    unsigned stored_code = std::to_underlying(code);
    append_varint(operations, path.size());
    for (PathStep const step : path) {
        append_varint(operations, std::to_underlying(step));
        stored_code |= std::to_underlying(step) >= first_case_step ? has_edit_step : 0;
    }
    append_varint(operations, stored_code);
    if (has_number(code)) {
        append_varint(operations, zigzag(number));
    }
    if (has_bytes(code)) {
        append_counted(operations, bytes);
    }
}

void append_replace(std::string& operations, FieldPath path, std::string_view field)
{
    std::vector<PathStep> steps;
    for (std::uint32_t const tag : path) {
        steps.push_back(field_step(tag));
    }
    append_operation(operations, steps, ChangeOperation::replace, 0, field);
}

std::string change_of(std::string_view operations, bool supersedes)
{
    std::string change;
    change.reserve(max_change_header_bytes + operations.size());
    append_varint(change, change_key);
    append_varint(change, operations.size() + 1);
    append_varint(change, supersedes ? 1 : 0);
    change += operations;
    return change;
}

std::string layout_trailer(std::string_view layout)
{
    if (layout.empty()) {
        return {};
    }
    std::string trailer;
    append_counted_field(trailer, layout_tag, layout);
    return trailer;
}

bool has_changes(std::string_view stored)
{
    return !find_encoded_field(stored, change_tag).bytes.empty();
}

std::string_view layout_in_trailer(std::string_view stored)
{
    for (ByteCursor from(stored); !from.at_end() && !from.failed();) {
        u128 const key = from.varint();
        if (key == counted_field_key(layout_tag)) {
            return from.counted();
        }
        from.skip(static_cast<WireKind>(key & 7));
    }
    return {};
}

Folded fold_changes(std::string& stored, std::string* layout)
{
    bool has_trailer = false;
    ByteCursor from(stored);
    std::string_view snapshot;
    std::vector<std::string_view> changes;
    while (!from.at_end() && !from.failed()) {
        u128 const key = from.varint();
        if (key == change_key) {
            ByteCursor change(from.counted());
            u128 const supersedes = change.varint();
            if (supersedes > 1) {
                from.fail();
            } else if (supersedes == 1 && !changes.empty()) {
                changes.pop_back();
            }
            changes.push_back(change.rest());
        } else if (has_trailer || !changes.empty()) {
            from.fail();
        } else if (key == counted_field_key(layout_tag)) {
            has_trailer = true;
            if (std::string_view const found = from.counted(); layout != nullptr) {
                *layout = found;
            }
        } else {
            from.skip(static_cast<WireKind>(key & 7));
            snapshot = passed(stored, from);
        }
    }
    if (changes.empty() && !has_trailer) {
        return Folded::nothing; // StateReader reports any damage in more detail
    }
    if (changes.empty() && !from.failed()) {
        stored.resize(snapshot.size());
        return Folded::nothing;
    }
    EncodedValue state(snapshot);
    std::string folded;
    folded.reserve(stored.size());
    bool const is_whole = !from.failed() && std::ranges::all_of(changes, [&](auto change) {
        return state.try_apply(change);
    }) && state.try_write_content(folded);
    stored = std::move(folded);
    return is_whole ? Folded::changes : Folded::damaged;
}

bool try_replace_field(std::string& stored, std::uint32_t tag, std::string_view field)
{
    std::string operations;
    append_replace(operations, {&tag, 1}, field);
    return fold_changes(stored += change_of(operations, /*supersedes=*/false)) != Folded::damaged;
}

} // namespace janus::detail
