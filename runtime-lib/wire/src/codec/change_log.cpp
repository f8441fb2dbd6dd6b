// Writes the changes of a state and folds them into its snapshot, in the format that change_log.hpp
// describes. The second part, Baseline, finds those changes in a live state.
#include "codec/change_log.hpp"

#include <algorithm>
#include <utility>

#include <janus/detail/codec/codec_format.hpp>
#include <janus/values/comparison/hashers.hpp>

#include "codec/encoded_fields.hpp"
#include "codec/unknown_field_keeper.hpp"
#include "values/assertion.hpp"

namespace janus::detail {

// -- writing and folding changes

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
    std::vector<std::int64_t>* numbers = nullptr; // receives the numbers of the written elements

    // Adds the operations of one change. This and the `write_` methods return false for damaged
    // bytes.
    bool add(std::string_view operations)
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

    // Makes each changed collection at or below `path` read and update its entry in `all`.
    void report_numbers_to(ElementNumbers& all, std::vector<std::uint32_t> path)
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

    bool write_record(std::string& out, std::string_view record)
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

    bool write_field(std::string& out, std::string_view field)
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

    // Appends the collection with its changes, merging both in the order of their numbers.
    bool write_collection(std::string& out, std::string_view collection)
    {
        ByteCursor from(collection);
        // The three low bits of the header are the kind of the elements, and the rest is their
        // count.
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
        // Elements that already have numbers of their own join the changes, which take precedence.
        if (numbers != nullptr && !numbers->empty()) {
            JANUS_ASSERT(std::ssize(*numbers) == unread);
            for (std::int64_t const number : std::exchange(*numbers, {})) {
                elements.try_emplace(number, next_element());
            }
            unread = 0;
        }
        // Otherwise the position of an element is its number.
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
};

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
    return fold_changes(stored += change_of(operations, /*supersedes=*/false)) != Folded::damaged;
}

// -- finding the changes of a state

namespace {

using Part = StateParts::Part;
using Path = StateParts::Path;

template <class F> void for_each_part(LiveState& state, F function)
{
    struct Visitor final : StateParts {
        F& function;

        explicit Visitor(F& called) : function(called) {}
        void visit(Path const& path, Part const& part) override { function(path, part); }
    } visitor(function);
    state.show(visitor);
}

// Returns the unknown fields of the value at `path`, or null if it has none.
UnknownFields const* unknown_at(UnknownFields const& all, FieldPath path)
{
    UnknownFields const* fields = &all;
    for (std::uint32_t const tag : path) {
        auto const found = fields->nested.find(tag);
        if (found == fields->nested.end()) {
            return nullptr;
        }
        fields = &found->second;
    }
    return fields;
}

// Returns an empty string if the part cannot be encoded.
std::string written_field(UnknownFields const& all, Path const& path, Part const& part)
{
    JANUS_ASSERT(!path.empty());
    FieldPath const record = FieldPath(path).first(path.size() - 1);
    StateWriter writer(static_cast<int>(record.size()));
    part.write(writer, path.back(), part.value);
    if (writer.failed()) {
        return {};
    }
    UnknownFields const* const unknown = all.nested.empty() ? nullptr : unknown_at(all, record);
    return unknown == nullptr ? writer.take()
                              : with_nested_unknown_fields(writer.bytes(), *unknown);
}

// Returns the part's journal, or null if the collection has been replaced since the baseline.
Journal const* journal_since(std::uint64_t baseline, Part const& part)
{
    Journal const* const journal =
        baseline != 0 && part.journal ? part.journal(part.value) : nullptr;
    return journal != nullptr && journal->baseline() == baseline ? journal : nullptr;
}

// Removes the first of `Baseline::paths_` if it equals `path`.
bool try_take_path(FieldPath& paths, Path const& path)
{
    if (paths.empty() || !std::ranges::equal(paths.subspan(1, paths.front()), path)) {
        return false;
    }
    paths = paths.subspan(1 + path.size());
    return true;
}

// The secret keeps a caller from finding a value whose change would go unnoticed.
std::uint64_t keyed_digest(std::string_view bytes)
{
    FixedHasher hasher;
    hasher.add(SeededHasher::of_process().finish());
    hasher.add_bytes(bytes);
    return hasher.finish();
}

template <class Text> Text const& text_of(Part const& part)
{
    return *static_cast<Text const*>(part.value);
}

bool is_same_text(std::string_view known, std::string_view live)
{
    return known.size() == live.size() && (known.data() == live.data() || known == live);
}

// Each element of a collection with its position.
using PlacedElements = std::vector<std::pair<std::string_view, std::size_t>>;

PlacedElements placed_elements(EncodedPart const& field, bool ignores_order)
{
    PlacedElements placed;
    for (EncodedPart const& element : encoded_elements(field.content.value_or(""))) {
        placed.emplace_back(element.bytes, placed.size());
    }
    if (ignores_order) {
        std::ranges::sort(placed);
    }
    return placed;
}

// Returns the position in `stored` of each element of `live`, or nothing if the two differ. Changes
// append their elements, so a sorted collection is stored in another order.
std::optional<std::vector<std::int64_t>> stored_positions(EncodedPart const& live,
                                                          EncodedPart const& stored, bool is_sorted)
{
    PlacedElements const in_memory = placed_elements(live, is_sorted);
    PlacedElements const in_row = placed_elements(stored, is_sorted);
    constexpr auto bytes = &PlacedElements::value_type::first;
    if (!std::ranges::equal(in_memory, in_row, {}, bytes, bytes)) {
        return std::nullopt;
    }
    std::vector<std::int64_t> positions(in_row.size());
    for (std::size_t at = 0; at < in_row.size(); ++at) {
        positions[in_memory[at].second] = static_cast<std::int64_t>(in_row[at].second);
    }
    return positions;
}

} // namespace

Baseline::StoredNumbers::StoredNumbers(std::vector<std::int64_t> by_position)
{
    if (by_position.empty()) {
        return;
    }
    begin_ = std::ranges::min(by_position);
    end_ = std::ranges::max(by_position) + 1;
    if (end_ - begin_ == std::ssize(by_position) && std::ranges::is_sorted(by_position)) {
        end_ = begin_; // consecutive numbers need no table
    } else {
        by_position_ = std::move(by_position);
    }
}

std::int64_t Baseline::StoredNumbers::of(Journal::Number number) const
{
    if (number >= std::ssize(by_position_)) {
        return end_ + number - std::ssize(by_position_);
    }
    return number < 0 ? begin_ + number : by_position_[static_cast<std::size_t>(number)];
}

// Returns whether the part is unchanged. Takes `encoded` over if it matches a digest, because
// comparing is faster than hashing.

bool Baseline::Known::match_encoding(std::string& encoded)
{
    if (std::string const* const whole = std::get_if<std::string>(&field)) {
        return *whole == encoded;
    }
    Digest const* const digest = std::get_if<Digest>(&field);
    if (digest == nullptr || *digest != Digest{keyed_digest(encoded)}) {
        return false;
    }
    field = std::move(encoded);
    return true;
}

void Baseline::trim()
{
    for (Known& known : parts_) {
        if (auto const* const whole = std::get_if<std::string>(&known.field);
            whole != nullptr && whole->size() > sizeof known.field) {
            known.field = Digest{keyed_digest(*whole)};
        }
    }
    trimmable_bytes_ = 0;
}

std::optional<std::string> Baseline::number_elements(LiveState& state,
                                                     ElementNumbers& numbers) const
{
    std::string operations;
    FieldPath paths = paths_;
    std::size_t seen = 0;
    for_each_part(state, [&](Path const& path, Part const& part) {
        Known const* const known = try_take_path(paths, path) ? &parts_[seen++] : nullptr;
        Journal const* const journal = known ? journal_since(known->baseline, part) : nullptr;
        if (journal == nullptr) {
            return;
        }
        std::vector<std::int64_t> stored = part.offsets(part.value);
        bool is_from_zero = true;
        for (std::int64_t position = 0; std::int64_t& number : stored) {
            number = known->numbers.of(journal->front() + number);
            is_from_zero &= number == position++;
        }
        if (stored.empty()) { // the encoding may leave an empty collection out
            append_replace(operations, path, written_field({}, path, part));
        } else if (!is_from_zero) {
            numbers[path] = std::move(stored);
        }
    });
    return seen == parts_.size() ? std::optional(std::move(operations)) : std::nullopt;
}

// A collection that gets no journal here is replaced as a whole by the next change.
void Baseline::restart_journals(LiveState& state, std::string_view folded,
                                ElementNumbers const& numbers)
{
    FieldPath paths = paths_;
    std::size_t seen = 0;
    for_each_part(state, [&](Path const& path, Part const& part) {
        Known* const known = try_take_path(paths, path) ? &parts_[seen++] : nullptr;
        if (known == nullptr || known->baseline == 0 || journal_since(known->baseline, part)) {
            return;
        }
        std::string const field = written_field({}, path, part);
        auto stored = stored_positions(find_encoded_field(field, path.back()),
                                       field_at_path(folded, path), part.is_sorted);
        if (!stored) {
            return;
        }
        if (auto const former = numbers.find(path); former != numbers.end()) {
            for (std::int64_t& position : *stored) {
                position = former->second.at(static_cast<std::size_t>(position));
            }
        }
        known->baseline = part.begin_journal(part.value, /*renumber=*/true);
        known->field = stored->empty() ? field : std::string();
        known->numbers = StoredNumbers(*std::move(stored));
    });
}

void Baseline::advance(LiveState& state)
{
    std::size_t seen = 0;
    trimmable_bytes_ = 0;
    UnknownFields const& all_unknown = state.unknown_fields();
    for_each_part(state, [&](Path const& path, Part const& part) {
        if (seen == parts_.size()) {
            parts_.emplace_back();
            paths_.push_back(static_cast<std::uint32_t>(path.size()));
            paths_.insert(paths_.end(), path.begin(), path.end());
        }
        Known& known = parts_[seen++];
        Journal const* const journal = journal_since(known.baseline, part);
        if (journal != nullptr && journal->noted().empty()) {
            return;
        }
        if (journal == nullptr) {
            known.numbers = {};
        }
        // Unknown fields inside elements are matched to their elements only when the whole
        // collection is written, so such a collection gets no journal.
        UnknownFields const* const unknown = unknown_at(all_unknown, path);
        bool const by_elements = part.begin_journal && (unknown == nullptr || unknown->is_empty());
        known.baseline = by_elements ? part.begin_journal(part.value, journal == nullptr) : 0;
        if (part.is_string) {
            known.field = text_of<String>(part);
        } else if (part.is_bytes) {
            known.field = text_of<Bytes>(part);
        } else {
            std::string field = known.baseline == 0 ? written_field(all_unknown, path, part) : "";
            trimmable_bytes_ += field.size();
            known.field.emplace<std::string>(std::move(field)); // frees the old buffer
        }
    });
}

std::optional<std::string> Baseline::changes(LiveState& state, std::size_t max_field_bytes)
{
    std::string operations;
    FieldPath paths = paths_; // a hand-written `serialize` may visit different fields each time
    std::size_t seen = 0;
    bool failed = false;
    trimmable_bytes_ = 0;
    UnknownFields const& all_unknown = state.unknown_fields();
    for_each_part(state, [&](Path const& path, Part const& part) {
        failed = failed || !try_take_path(paths, path);
        if (failed) {
            return;
        }
        Known& known = parts_[seen++];
        if (Journal const* const journal = journal_since(known.baseline, part)) {
            for (Journal::Number const number : journal->noted()) {
                StateWriter writer(static_cast<int>(path.size()));
                if (part.write_element(writer, part.value, number - journal->front())) {
                    JANUS_ASSERT(writer.failed() || !writer.bytes().empty()); // empty means removed
                    append_put(operations, path, known.numbers.of(number), writer.bytes());
                } else {
                    append_remove(operations, path, known.numbers.of(number));
                }
                failed = failed || writer.failed();
            }
            return;
        }
        // A part without a journal is replaced as a whole. Strings and bytes are compared directly,
        // and all else by its encoding.
        if (auto* const string = std::get_if<String>(&known.field);
            string != nullptr && part.is_string && is_same_text(*string, text_of<String>(part))) {
            if (string->view().data() != text_of<String>(part).view().data()) {
                *string = text_of<String>(part); // shares the equal string that an undo has decoded
            }
            return;
        }
        if (auto const* const bytes = std::get_if<Bytes>(&known.field);
            bytes != nullptr && part.is_bytes &&
            is_same_text(bytes->view(), text_of<Bytes>(part).view())) {
            return;
        }
        if ((part.is_string && text_of<String>(part).view().size() > max_field_bytes) ||
            (part.is_bytes && text_of<Bytes>(part).view().size() > max_field_bytes)) {
            failed = true;
            return;
        }
        std::string field = written_field(all_unknown, path, part);
        failed = field.empty();
        trimmable_bytes_ += part.is_string || part.is_bytes ? 0 : field.size();
        if (known.match_encoding(field)) {
            return;
        }
        failed = failed || field.size() > max_field_bytes;
        if (!failed) {
            append_replace(operations, path, field);
        }
    });
    return failed || seen != parts_.size() ? std::nullopt : std::optional(std::move(operations));
}

} // namespace janus::detail
