#include "codec/change_log.hpp"

#include <algorithm>
#include <map>
#include <utility>
#include <vector>

#include <janus/detail/codec/codec_format.hpp>

#include "codec/encoded_fields.hpp"
#include "values/assertion.hpp"

namespace janus::detail {

namespace {

// No field of a grain can have these names.
constexpr std::uint32_t change_tag = field_tag("@change");
constexpr std::uint32_t layout_tag = field_tag("@layout");
constexpr std::uint64_t change_key = counted_field_key(change_tag);

constexpr std::size_t max_change_header_bytes = 11; // the key, the length and `supersedes`

enum Operation : unsigned { replace_field, put_element, remove_element };

void append_operation(std::string& out, FieldPath path, Operation operation)
{
    JANUS_ASSERT(!path.empty()); // a reader would reject the whole row as damaged
    append_varint(out, path.size());
    for (std::uint32_t const tag : path) {
        append_varint(out, tag);
    }
    append_varint(out, operation);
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

// Accumulates all changes to one field. The views point into the stored bytes.
struct FieldChanges {
    std::string_view replaced;                         // empty if the snapshot's field is kept
    std::map<std::int64_t, std::string_view> elements; // an empty view marks a removal
    std::map<u128, FieldChanges> fields;
    std::vector<std::int64_t>* numbers = nullptr; // receives those of the elements that are written

    bool add(std::string_view operations);
    void report_numbers_to(ElementNumbers& all, std::vector<std::uint32_t> path);
    bool write_record(std::string& out, std::string_view record);
    bool write_field(std::string& out, std::string_view field);
    bool write_collection(std::string& out, std::string_view collection);
};

bool FieldChanges::add(std::string_view operations)
{
    ByteCursor from(operations);
    while (!from.at_end() && !from.failed()) {
        u128 depth = from.varint();
        if (depth == 0 || depth > max_nesting + 1) {
            return false;
        }
        FieldChanges* target = this;
        for (; depth > 0; --depth) {
            target = &target->fields[from.varint()];
        }
        u128 const operation = from.varint();
        if (operation == replace_field) {
            *target = {from.counted(), {}, {}};
        } else if (operation <= remove_element) {
            auto const number = static_cast<std::int64_t>(unzigzag(from.varint()));
            target->elements[number] = operation == put_element ? from.counted() : "";
        } else {
            return false;
        }
    }
    return !from.failed();
}

void FieldChanges::report_numbers_to(ElementNumbers& all, std::vector<std::uint32_t> path)
{
    if (!replaced.empty()) {
        all.erase(path);
    }
    if (!elements.empty()) {
        numbers = &all[path];
    }
    path.emplace_back();
    for (auto& [tag, field] : fields) {
        path.back() = static_cast<std::uint32_t>(tag);
        field.report_numbers_to(all, path);
    }
}

bool FieldChanges::write_record(std::string& out, std::string_view record)
{
    FieldCursor from(record);
    while (auto const field = from.next()) {
        auto const changed = fields.extract(field->tag);
        if (changed.empty()) {
            out += field->bytes;
        } else if (!changed.mapped().write_field(out, field->bytes)) {
            return false;
        }
    }
    return from.rest().empty() && std::all_of(fields.begin(), fields.end(), [&](auto& added) {
               return added.second.write_field(out, {});
           });
}

bool FieldChanges::write_field(std::string& out, std::string_view field)
{
    field = replaced.empty() ? field : replaced;
    if (elements.empty() && fields.empty()) {
        out += field;
        return true;
    }
    ByteCursor from(field);
    u128 const key = from.varint();
    std::string_view const before = from.counted();
    append_varint(out, key);
    std::size_t const start = out.size();
    if (from.failed() || static_cast<WireKind>(key & 7) != WireKind::bytes ||
        !(fields.empty() ? write_collection(out, before) : write_record(out, before))) {
        return false;
    }
    insert_varint(out, start, out.size() - start);
    return true;
}

bool FieldChanges::write_collection(std::string& out, std::string_view collection)
{
    ByteCursor from(collection);
    u128 const header = from.varint();
    auto const kind = static_cast<WireKind>(header & 7);
    if (header >> 3 > from.rest().size()) {
        return false;
    }
    std::size_t const start = out.size();
    u128 count = 0;
    auto const take = [&](std::int64_t number, std::string_view element) {
        out += element;
        count += element.empty() ? 0U : 1U;
        if (numbers != nullptr && !element.empty()) {
            numbers->push_back(number);
        }
    };
    auto const next_element = [&] {
        std::string_view const before = from.rest();
        from.skip(kind == WireKind::mixed ? static_cast<WireKind>(from.varint() & 7) : kind);
        return passed(before, from);
    };
    auto unread = static_cast<std::int64_t>(header >> 3);
    if (numbers != nullptr && !numbers->empty()) {
        JANUS_ASSERT(std::ssize(*numbers) == unread);
        for (std::int64_t const number : std::exchange(*numbers, {})) {
            elements.try_emplace(number, next_element());
        }
        unread = 0;
    }
    auto changed = elements.begin();
    for (std::int64_t number = 0; number < unread; ++number) {
        std::string_view const element = next_element();
        for (; changed != elements.end() && changed->first < number; ++changed) {
            take(changed->first, changed->second);
        }
        if (changed == elements.end() || changed->first != number) {
            take(number, element);
        }
    }
    for (; changed != elements.end(); ++changed) {
        take(changed->first, changed->second);
    }
    insert_varint(out, start, count << 3 | (header & 7));
    return !from.failed() && from.at_end();
}

} // namespace

void append_replace(std::string& operations, FieldPath path, std::string_view field)
{
    append_operation(operations, path, replace_field);
    append_counted(operations, field);
}

void append_put(std::string& operations, FieldPath path, std::int64_t number,
                std::string_view element)
{
    append_operation(operations, path, put_element);
    append_varint(operations, zigzag(number));
    append_counted(operations, element);
}

void append_remove(std::string& operations, FieldPath path, std::int64_t number)
{
    append_operation(operations, path, remove_element);
    append_varint(operations, zigzag(number));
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

Folded fold_changes(std::string& stored, std::string* layout, ElementNumbers* numbers)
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
    FieldChanges sum;
    bool const is_readable = !from.failed() && std::all_of(changes.begin(), changes.end(),
                                                           [&](auto one) { return sum.add(one); });
    if (numbers != nullptr) {
        sum.report_numbers_to(*numbers, {});
    }
    std::string folded;
    folded.reserve(stored.size());
    bool const is_whole = is_readable && sum.write_record(folded, snapshot);
    stored = std::move(folded);
    return is_whole ? Folded::changes : Folded::damaged;
}

bool try_replace_field(std::string& stored, std::uint32_t tag, std::string_view field)
{
    std::string operations;
    append_replace(operations, {&tag, 1}, field);
    return fold_changes(stored += change_of(operations, false)) != Folded::damaged;
}

} // namespace janus::detail
