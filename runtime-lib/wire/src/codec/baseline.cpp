// The baseline is a tree of KnownParts that mirrors the state. Walk builds that tree, compares the
// state with it, and restores the state from it.
#include "codec/baseline.hpp"

#include <algorithm>
#include <utility>
#include <variant>

#include <janus/detail/codec/state_reader.hpp>
#include <janus/values/comparison/hashers.hpp>

#include "codec/unknown_field_keeper.hpp"
#include "values/assertion.hpp"
#include "wire/wire_values.hpp"

namespace janus::detail {

struct KnownPart {
    using Number = Journal::Number;
    enum class Digest : std::uint64_t {};
    struct Fields { // of a struct, a tuple or a case
        std::size_t case_index;
        std::string newer; // see NewerFields
    };
    struct Elements { // of a collection or of bytes
        std::uint64_t baseline;
        Number front;
        Number end; // follows the last number of a list
    };
    using CopyOfBox = std::shared_ptr<void>;
    enum class Change : std::uint8_t { none, inside, whole };

    Number key = 0;                 // the tag of a field, or the number of an element
    WireType const* type = nullptr; // of the part's `content_of`
    std::variant<std::string, Digest, String, CopyOfBox, Fields, Elements> content = {};
    std::vector<KnownPart> parts = {}; // all fields, or the large elements by their numbers
    // An undo has numbered the elements inside differently from the row.
    bool is_renumbered = false;
    // These two are the results of the last comparison.
    Change change = Change::none;
    bool is_written_whole = false;
};

namespace {

using Change = KnownPart::Change;
using Number = Journal::Number;
using FieldOwner = StateParts::Owner;
using Splices = std::span<Journal::Splice const>;

// Returns the value inside any options and `unique` types that add nothing to its encoding.
StatePart content_of(StatePart part)
{
    WireType const& type = *part.type;
    bool const is_wrapper =
        type.form == WireForm::option ||
        (type.form == WireForm::wrapper && type.variety == WireVariety::ordinary);
    return is_wrapper && type.element->kind == WireKind::bytes && type.count(part.value) != 0
               ? content_of({const_cast<void*>(first_part(part.value, type)), type.element})
               : part;
}

// Returns the list inside bytes, and any other part as it is.
StatePart collection_of(StatePart part)
{
    using Octets = List<std::uint8_t>;
    return part.type->form != WireForm::bytes
               ? part
               : StatePart{const_cast<Octets*>(&static_cast<Bytes*>(part.value)->to_list()),
                           &wire_type<Octets>};
}

// Returns the journal of a collection, or null if that has been replaced since the baseline.
Journal const* journal_since(KnownPart::Elements const& known, StatePart all)
{
    Journal const* const journal = all.type->journal->journal(all.value);
    bool const is_open = journal != nullptr && journal->is_open();
    return is_open && journal->baseline() == known.baseline ? journal : nullptr;
}

// Returns the number that an element had before the splices, or nothing if one has inserted it.
std::optional<Number> number_before(Splices splices, Number number)
{
    for (auto splice = splices.rbegin(); splice != splices.rend(); ++splice) {
        if (splice->by > 0 && number == splice->number) {
            return std::nullopt;
        }
        number -= number >= splice->number ? splice->by : 0;
    }
    return number;
}

KnownPart* find_element(KnownPart& known, std::optional<Number> number)
{
    auto const found = std::ranges::lower_bound(known.parts, number, {}, &KnownPart::key);
    return found != known.parts.end() && found->key == number ? &*found : nullptr;
}

// Calls `visit(tag, field)` for the fields of a struct or a case. Returns nothing if the encoding
// has more than those, or if one of them is a temporary.
template <class Visit> std::optional<KnownPart::Fields> for_each_part(StatePart owner, Visit visit)
{
    struct Visitor final : PartVisitor {
        Visitor(StatePart its_owner, Visit& called) : owner(its_owner), visit(called) {}

        void field(std::string_view name, void* value, WireType const& type) override
        {
            auto const offset = std::uintptr_t(value) - std::uintptr_t(owner.value);
            is_plain = is_plain && offset < owner.type->size;
            if (is_plain) {
                visit(field_tag(name), StatePart{value, &type});
            }
        }
        void unencoded_field(void*, WireType const&) override {}
        bool element(void*, WireType const&) override { return is_plain = false; }
        void save_error(ErrorValue const&, String const&) override { is_plain = false; }
        void remaining_fields(Bytes& fields) override { newer = fields.view(); }

        StatePart const owner;
        Visit& visit;
        std::string_view newer;
        bool is_plain = true;
    } visitor(owner, visit);
    owner.type->show(owner.value, visitor);
    std::size_t const index =
        owner.type->form == WireForm::sum ? owner.type->count(owner.value) : 0;
    return visitor.is_plain ? std::optional(KnownPart::Fields{index, std::string(visitor.newer)})
                            : std::nullopt;
}

// Calls `use` with a blank element for the collection, which does not add that element.
void with_placeholder(StatePart all, std::function<void(void*)> use)
{
    struct Visitor final : PartVisitor {
        void field(std::string_view, void*, WireType const&) override {}
        bool element(void* value, WireType const&) override
        {
            use(value);
            return false;
        }

        std::function<void(void*)> use;
    } visitor;
    visitor.use = std::move(use);
    visitor.skipped = SkippedDefaults::encoded;
    all.type->make(all.value, 0, visitor);
}

// The secret keeps a caller from finding a value whose change would go unnoticed.
KnownPart::Digest keyed_digest(std::string_view bytes)
{
    FixedHasher hasher;
    hasher.add(SeededHasher::of_process().finish());
    hasher.add_bytes(bytes);
    return KnownPart::Digest{hasher.finish()};
}

void trim_parts(std::vector<KnownPart>& parts)
{
    for (KnownPart& known : parts) {
        if (auto const* const whole = std::get_if<std::string>(&known.content);
            whole != nullptr && whole->size() > sizeof known.content) {
            known.content = keyed_digest(*whole);
        }
        trim_parts(known.parts);
    }
}

// The methods take the part at the end of `path_`, and what is known of that part.
class Walk {
public:
    Walk(LiveState& state, std::size_t min_part_bytes)
        : state_(state), min_part_bytes_(min_part_bytes), unknown_(state.unknown_fields())
    {}

    // Calls `visit(tag, field)` for each field of the state.
    template <class Visit> void for_each_field(Visit visit)
    {
        struct Visitor final : StateParts {
            Visitor(Walk& its_walk, Visit& called) : walk(its_walk), function(called) {}
            void visit(std::uint32_t tag, StatePart part, char const*) override
            {
                walk.owner = owner;
                walk.enter(field_step(tag), [&] { function(tag, part); });
            }

            Walk& walk;
            Visit& function;
        } visitor(*this, visit);
        state_.show(visitor);
    }

    // Compares all fields. Returns false if the state has other fields than the baseline.
    bool try_compare(std::vector<KnownPart>& fields)
    {
        std::size_t seen = 0;
        bool is_same = true;
        for_each_field([&](std::uint32_t tag, StatePart part) {
            is_same = is_same && seen < fields.size() && fields[seen].key == tag;
            if (is_same && !failed) {
                compare(fields[seen], part);
            }
            ++seen;
        });
        return is_same && seen == fields.size() && !failed;
    }

    // -- remembering

    void capture(KnownPart& known, StatePart whole)
    {
        StatePart const part = content_of(whole);
        WireType const& type = *part.type;
        known = {known.key, &type};
        // Unknown fields inside elements and cases are matched to their values only when the whole
        // part is written.
        UnknownFields const* const unknown = unknown_at(path_);
        bool const has_unknown = unknown != nullptr && !unknown->is_empty();
        if (type.form == WireForm::string) {
            known.content = *static_cast<String*>(part.value);
        } else if (has_unknown ? !(whole.type->form == WireForm::record && type.is_aggregate &&
                                   try_capture_fields(known, part))
                               : !try_capture_parts(known, part)) {
            std::string encoded = encode(whole);
            if (type.copy_box != nullptr && !has_unknown && encoded.size() >= min_part_bytes_) {
                known.content = type.copy_box(part.value);
            } else {
                trimmable_bytes += encoded.size();
                known.content = std::move(encoded);
            }
        }
    }

    void advance(KnownPart& known, StatePart whole)
    {
        if (known.is_written_whole) {
            return capture(known, whole);
        }
        StatePart const part = content_of(whole);
        if (auto* const text = std::get_if<String>(&known.content)) {
            if (known.change != Change::none) {
                *text = *static_cast<String*>(part.value);
            }
        } else if (std::holds_alternative<KnownPart::Fields>(known.content)) {
            for_each_known(known, part, [this](auto& field, auto value) { advance(field, value); });
        } else if (auto const* const encoded = std::get_if<std::string>(&known.content)) {
            trimmable_bytes += encoded->size();
        } else if (auto* const elements = std::get_if<KnownPart::Elements>(&known.content)) {
            advance_elements(known, part, *journal_since(*elements, collection_of(part)));
        }
    }

    void number_elements(KnownPart& known, StatePart whole, EncodedValue& copy)
    {
        StatePart const part = content_of(whole);
        auto const* const elements = std::get_if<KnownPart::Elements>(&known.content);
        if (known.change == Change::whole || part.type->form == WireForm::bytes) {
            return;
        }
        if (std::holds_alternative<KnownPart::Fields>(known.content)) {
            for_each_known(known, part, [&](KnownPart& field, StatePart value) {
                number_elements(field, value, part_of(copy));
            });
        } else if (elements != nullptr) {
            if (part.type->count(part.value) == 0) { // the encoding may leave the collection out
                copy.replace(encode(whole));
            }
            std::vector<std::int64_t> offsets;
            if (auto const list_offsets = part.type->journal->list_offsets) {
                list_offsets(part.value, offsets);
            }
            Number const front = journal_since(*elements, part)->front();
            copy.number_elements(front, offsets);
            std::size_t position = 0;
            visit_elements(part.value, *part.type, [&](void* value) {
                Number const number = offsets.empty() ? Number(position++) : offsets[position++];
                if (KnownPart* const large = find_element(known, front + number)) {
                    enter(element_step(large->key), [&] {
                        number_elements(*large, {value, part.type->element}, part_of(copy));
                    });
                }
                return !known.parts.empty();
            });
        }
    }

    // -- undoing

    // Undoes the change that the last comparison has found. Sets `failed` if it cannot.
    void restore(KnownPart& known, StatePart whole, EncodedValue& copy)
    {
        if (known.change == Change::whole ||
            (known.change == Change::inside && !try_restore_inside(known, whole, copy))) {
            decode(whole, copy);
            recapture(known, whole, copy);
        }
    }

    // Remembers a part that was decoded again, and so has lost its journals and their numbers.
    void recapture(KnownPart& known, StatePart whole, EncodedValue& copy)
    {
        if (!failed) {
            capture(known, whole);
            known.is_renumbered = true;
            if (!copy.is_empty()) { // the runtime leaves its empty fields out
                copy.replace(encode(whole));
            }
        }
    }

    EncodedValue& part_of(EncodedValue& outer) const
    {
        EncodedValue* const found = outer.find(path_.back());
        JANUS_ASSERT(found != nullptr);
        return *found;
    }

    FieldOwner owner = FieldOwner::program;
    // A comparison writes operations only if `max_field_bytes` is set.
    std::optional<std::size_t> max_field_bytes;
    std::string operations;
    std::size_t trimmable_bytes = 0;
    bool failed = false;

private:
    template <class Visit> void enter(PathStep step, Visit visit)
    {
        path_.push_back(step);
        visit();
        path_.pop_back();
    }

    // Calls `visit(known field, field)` for each field. Returns false if the value has other
    // fields.
    template <class Visit> bool for_each_known(KnownPart& known, StatePart part, Visit visit)
    {
        auto const& before = std::get<KnownPart::Fields>(known.content);
        bool const is_case = part.type->form == WireForm::sum;
        if (is_case && part.type->count(part.value) != before.case_index) {
            return false;
        }
        std::size_t seen = 0;
        bool is_same = true;
        auto const now = for_each_part(part, [&](std::uint32_t tag, StatePart field) {
            is_same = is_same && seen < known.parts.size() && known.parts[seen].key == tag;
            if (is_same) {
                enter(field_step(tag, is_case), [&] { visit(known.parts[seen++], field); });
            }
        });
        return now && now->newer == before.newer && is_same && seen == known.parts.size();
    }

    // Returns the unknown fields of the value at `path`, or null if it has none.
    UnknownFields const* unknown_at(std::span<PathStep const> path) const
    {
        UnknownFields const* fields = &unknown_;
        for (PathStep const step : path) {
            auto const found = fields->nested.find(static_cast<std::uint32_t>(step));
            if (found == fields->nested.end() || field_step(found->first) != step) {
                return nullptr;
            }
            fields = &found->second;
        }
        return fields;
    }

    bool is_at_element() const { return path_.back() >= element_step(0); }
    // The runtime's own fields may change before a copy of the state is made, and are stored after
    // it. The copy thus gets their operations twice, which an edit does not allow.
    bool may_edit() const { return owner == FieldOwner::program && state_.may_store_edits(); }

    // Returns an empty string if the part cannot be encoded.
    std::string encode(StatePart part) const
    {
        auto const outer = std::span(path_).first(path_.size() - 1);
        StateWriter writer(static_cast<int>(outer.size()));
        if (is_at_element()) {
            writer.write_element(part.value, *part.type);
        } else {
            writer.write_keyed(static_cast<std::uint32_t>(path_.back()), part.value, *part.type);
        }
        if (writer.failed()) {
            return {};
        }
        UnknownFields const* const unknown = unknown_.nested.empty() ? nullptr : unknown_at(outer);
        return unknown == nullptr ? writer.take()
                                  : with_nested_unknown_fields(writer.bytes(), *unknown);
    }

    void decode(StatePart part, EncodedValue const& copy)
    {
        std::string stored;
        copy.try_write(stored);
        // The reader takes a field, so the part gets the tag 1 in the place of its key or kind.
        ByteCursor from(stored);
        bool const has_head = !is_at_element() || part.type->kind == WireKind::mixed;
        auto const kind = has_head ? from.varint() & 7 : std::to_underlying(part.type->kind);
        stored.replace(0, stored.size() - from.rest().size(), 1, static_cast<char>(1 << 3 | kind));
        StateReader reader{std::string_view(stored)};
        reader.read_keyed(1, part.value, *part.type, {});
        failed = failed || from.failed() || reader.failed() || reader.saw_unknown();
    }

    // -- remembering

    bool try_capture_fields(KnownPart& known, StatePart part)
    {
        auto fields = for_each_part(part, [&](std::uint32_t tag, StatePart field) {
            enter(field_step(tag, part.type->form == WireForm::sum),
                  [&] { capture(known.parts.emplace_back(tag), field); });
        });
        if (!fields) {
            known.parts.clear();
            return false;
        }
        known.content = *std::move(fields);
        return true;
    }

    bool try_capture_parts(KnownPart& known, StatePart part)
    {
        WireType const& type = *part.type;
        if (type.form == WireForm::sum || type.variety == WireVariety::tuple ||
            (type.form == WireForm::record && type.is_aggregate)) {
            return try_capture_fields(known, part);
        }
        StatePart const all = collection_of(part);
        std::size_t const min_count = type.form == WireForm::bytes ? min_part_bytes_ : 1;
        if (all.type->journal == nullptr || all.type->count(all.value) < min_count ||
            !try_begin_journal(known, all, /*renumber=*/true, 0)) {
            return false;
        }
        if (!all.type->element->is_trivial && owner == FieldOwner::program) {
            Number number = 0;
            visit_elements(all.value, *all.type, [&](void* element) {
                capture_if_large(known, number++, {element, all.type->element});
            });
        }
        return true;
    }

    static bool try_begin_journal(KnownPart& known, StatePart all, bool renumber, Number front)
    {
        std::uint64_t const baseline = all.type->journal->begin(all.value, renumber, front);
        known.content =
            KnownPart::Elements{baseline, front, front + Number(all.type->count(all.value))};
        return baseline != 0;
    }

    void capture_if_large(KnownPart& known, Number number, StatePart element)
    {
        if (footprint_of(element.value, *element.type) >= min_part_bytes_) {
            auto const place = std::ranges::lower_bound(known.parts, number, {}, &KnownPart::key);
            enter(element_step(number),
                  [&] { capture(*known.parts.insert(place, {number}), element); });
        }
    }

    void advance_elements(KnownPart& known, StatePart part, Journal const& journal)
    {
        std::vector<Number> const noted = journal.noted();
        if (noted.empty() && journal.splices().empty()) {
            return;
        }
        for (auto const& [number, by] : journal.splices()) {
            if (KnownPart* const removed = by < 0 ? find_element(known, number) : nullptr) {
                known.parts.erase(known.parts.begin() + (removed - known.parts.data()));
            }
            for (KnownPart& large : known.parts) {
                large.key += large.key >= number ? by : 0;
            }
        }
        Number const front = journal.front();
        StatePart const all = collection_of(part);
        if (!all.type->element->is_trivial && owner == FieldOwner::program) {
            for (Number const number : noted) {
                StatePart const element{all.type->journal->element(all.value, number - front, true),
                                        all.type->element};
                KnownPart* const large = find_element(known, number);
                if (large != nullptr && element.value != nullptr) {
                    enter(element_step(number), [&] { advance(*large, element); });
                } else if (large != nullptr) {
                    known.parts.erase(known.parts.begin() + (large - known.parts.data()));
                } else if (element.value != nullptr) {
                    capture_if_large(known, number, element);
                }
            }
        }
        try_begin_journal(known, all, /*renumber=*/false, front);
    }

    // -- comparing

    void compare(KnownPart& known, StatePart whole)
    {
        std::size_t const start = operations.size();
        std::string encoded;
        known.change = find_change(known, whole, encoded);
        bool const needs_edit = is_at_element() || known.type->form == WireForm::sum;
        known.is_written_whole =
            known.change == Change::whole || (known.change == Change::inside &&
                                              (known.is_renumbered || (needs_edit && !may_edit())));
        if (known.is_written_whole) {
            operations.resize(start);
            write_whole(whole, std::move(encoded));
        }
    }

    void write_whole(StatePart part, std::string encoded = {})
    {
        if (!max_field_bytes || failed) {
            return;
        }
        // A huge value is not encoded only to be discarded.
        if (encoded.empty() && footprint_of(part.value, *part.type) <= *max_field_bytes) {
            encoded = encode(part);
        }
        failed = encoded.empty() || encoded.size() > *max_field_bytes;
        if (failed) {
            return;
        }
        if (is_at_element()) {
            append_operation(operations, std::span(path_).first(path_.size() - 1),
                             ChangeOperation::put, number_of_element(path_.back()), encoded);
        } else {
            append_operation(operations, path_, ChangeOperation::replace, 0, encoded);
        }
    }

    void write(ChangeOperation code, Number number, std::string_view bytes = {})
    {
        if (max_field_bytes) {
            append_operation(operations, path_, code, number, bytes);
        }
    }

    // Writes the operations for a change inside the part. Sets `encoded` if it encodes the part.
    Change find_change(KnownPart& known, StatePart whole, std::string& encoded)
    {
        auto const* const digest = std::get_if<KnownPart::Digest>(&known.content);
        if (auto const* const before = std::get_if<std::string>(&known.content); before || digest) {
            encoded = encode(whole);
            trimmable_bytes += encoded.size();
            if (digest ? *digest != keyed_digest(encoded) : *before != encoded) {
                return Change::whole;
            }
            if (digest) {
                known.content = std::move(encoded); // comparing is faster than hashing
            }
            return Change::none;
        }
        StatePart const part = content_of(whole);
        if (part.type != known.type) {
            return Change::whole;
        }
        if (auto* const text = std::get_if<String>(&known.content)) {
            return find_change_of_text(*text, *static_cast<String*>(part.value));
        }
        if (auto const* const box = std::get_if<KnownPart::CopyOfBox>(&known.content)) {
            bool const is_shared =
                first_part(box->get(), *part.type) == first_part(part.value, *part.type);
            return is_shared ? Change::none : Change::whole;
        }
        if (auto const* const elements = std::get_if<KnownPart::Elements>(&known.content)) {
            Journal const* const journal = journal_since(*elements, collection_of(part));
            return journal ? find_change_of_elements(known, part, *journal) : Change::whole;
        }
        Change change = Change::none;
        bool const has_same_fields = for_each_known(known, part, [&](auto& field, auto value) {
            compare(field, value);
            change = field.change == Change::none ? change : Change::inside;
        });
        return has_same_fields ? change : Change::whole;
    }

    Change find_change_of_text(String& known, String const& live)
    {
        std::string_view const before = known;
        std::string_view const now = live;
        bool const is_shared = now.data() == before.data() && now.size() >= before.size();
        if (!is_shared && !now.starts_with(before)) {
            return Change::whole;
        }
        if (now.size() != before.size()) {
            return append(before.size(), now);
        }
        if (!is_shared) {
            known = live;
        }
        return Change::none;
    }

    Change append(std::size_t known_size, std::string_view text)
    {
        if (known_size == 0 || (max_field_bytes && (!may_edit() || text.size() / 2 > known_size))) {
            return Change::whole;
        }
        write(ChangeOperation::append, 0, text.substr(known_size));
        return Change::inside;
    }

    Change find_change_of_elements(KnownPart& known, StatePart part, Journal const& journal)
    {
        std::vector<Number> const noted = journal.noted();
        Splices const splices = journal.splices();
        if (part.type->form == WireForm::bytes) {
            auto const& [baseline, front, end] = std::get<KnownPart::Elements>(known.content);
            std::string_view const bytes = static_cast<Bytes*>(part.value)->view();
            if (!splices.empty() || journal.front() != front ||
                (!noted.empty() && noted[0] < end)) {
                return Change::whole;
            }
            return std::ssize(bytes) == end ? Change::none : append(std::size_t(end), bytes);
        }
        if (!splices.empty() && max_field_bytes && !may_edit()) {
            return Change::whole;
        }
        for (auto const& [number, by] : splices) {
            write(by > 0 ? ChangeOperation::open_gap : ChangeOperation::close_gap, number);
        }
        bool is_changed = !splices.empty();
        for (Number const number : noted) {
            StatePart const element{
                part.type->journal->element(part.value, number - journal.front(), false),
                part.type->element};
            KnownPart* const large =
                known.parts.empty() ? nullptr : find_element(known, number_before(splices, number));
            if (element.value == nullptr) {
                write(ChangeOperation::remove, number);
            } else {
                enter(element_step(number),
                      [&] { large ? compare(*large, element) : write_whole(element); });
            }
            is_changed = is_changed || !element.value || !large || large->change != Change::none;
        }
        return is_changed ? Change::inside : Change::none;
    }

    // -- undoing

    bool try_restore_inside(KnownPart& known, StatePart whole, EncodedValue& copy)
    {
        StatePart const part = content_of(whole);
        if (auto* const text = std::get_if<String>(&known.content)) {
            // The string keeps its new buffer, because the former one may be full. Appending
            // nothing to the only string of a buffer frees the bytes after its end.
            String& live = *static_cast<String*>(part.value);
            live = live.substring(0, std::exchange(*text, {}).len());
            *text = live += {};
            return true;
        }
        if (std::holds_alternative<KnownPart::Fields>(known.content)) {
            return for_each_known(known, part, [&](KnownPart& field, StatePart value) {
                restore(field, value, part_of(copy));
            });
        }
        auto const before = std::get<KnownPart::Elements>(known.content);
        StatePart const all = collection_of(part);
        if (part.type->form == WireForm::bytes) {
            static_cast<List<std::uint8_t>*>(all.value)->truncate(before.end);
        } else if (!try_restore_elements(known, all, copy)) {
            return false;
        }
        return try_begin_journal(known, all, /*renumber=*/false, before.front);
    }

    bool try_restore_elements(KnownPart& known, StatePart all, EncodedValue& copy)
    {
        // Each splice moves many elements, so with more of them it is faster to decode all.
        constexpr std::size_t max_undone_splices = 64;
        auto const before = std::get<KnownPart::Elements>(known.content);
        Journal const journal = *journal_since(before, all);
        Splices const splices = journal.splices();
        JournalAccess const& access = *all.type->journal;
        if (splices.size() > max_undone_splices) {
            return false;
        }
        std::vector<Number> changed; // has the numbers of the baseline
        auto const add_changed = [&](Splices earlier, Number number) {
            if (auto const former = number_before(earlier, number)) {
                changed.push_back(*former);
            }
        };
        for (Number const number : journal.noted()) {
            add_changed(splices, number);
        }
        for (std::size_t at = 0; at < splices.size(); ++at) {
            if (splices[at].by < 0) {
                add_changed(splices.first(at), splices[at].number);
            }
        }
        if (access.list_offsets == nullptr) {
            restore_length(all, before, journal);
        }
        // The added entries go first, because one of them may have the key of a removed one.
        std::erase_if(changed, [&](Number number) {
            bool const is_added = copy.find(element_step(number)) == nullptr;
            if (is_added && access.element(all.value, number - before.front, false) != nullptr) {
                access.try_splice(all.value, number - before.front, nullptr);
            }
            return is_added;
        });
        return std::ranges::all_of(changed, [&](Number number) {
            bool is_restored = false;
            enter(element_step(number), [&] {
                is_restored = try_restore_element(find_element(known, number), all,
                                                  number - before.front, part_of(copy));
            });
            return is_restored;
        });
    }

    // Gives a list the positions that it had at the baseline. Lost elements become placeholders.
    static void restore_length(StatePart all, KnownPart::Elements before, Journal const& journal)
    {
        Number front = journal.front();
        auto const end = [&] { return front + Number(all.type->count(all.value)); };
        auto const remove = [&](Number number) {
            all.type->journal->try_splice(all.value, number - front, nullptr);
        };
        auto const insert = [&](Number number) {
            with_placeholder(all, [&](void* placeholder) {
                all.type->journal->try_splice(all.value, number - front, placeholder);
            });
        };
        for (auto splice = journal.splices().rbegin(); splice != journal.splices().rend();
             ++splice) {
            if (splice->number < front) {
                front -= splice->by;
            } else if (splice->number < end()) {
                splice->by > 0 ? remove(splice->number) : insert(splice->number);
            }
        }
        for (; front < before.front && front < end(); ++front) {
            remove(front);
        }
        while (end() > before.end && front < end()) {
            remove(end() - 1);
        }
        for (front = front < end() ? front : before.front; front > before.front; --front) {
            insert(front);
        }
        while (end() < before.end) {
            insert(end());
        }
    }

    bool try_restore_element(KnownPart* large, StatePart all, Number offset, EncodedValue& copy)
    {
        JournalAccess const& access = *all.type->journal;
        if (access.element(all.value, offset, false) == nullptr) {
            with_placeholder(all, [&](void* entry) {
                decode({entry, all.type->element}, copy);
                access.try_splice(all.value, offset, entry);
            });
        }
        StatePart const element{access.element(all.value, offset, true), all.type->element};
        if (element.value != nullptr && large != nullptr) {
            compare(*large, element);
            restore(*large, element, copy);
        } else if (element.value != nullptr) {
            decode(element, copy);
        }
        return element.value != nullptr;
    }

    LiveState& state_;
    std::size_t const min_part_bytes_;
    UnknownFields const& unknown_;
    std::vector<PathStep> path_;
};

} // namespace

Baseline::Baseline(std::size_t min_part_bytes) : min_part_bytes_(min_part_bytes) {}
Baseline::~Baseline() = default;

void Baseline::trim()
{
    trim_parts(fields_);
    trimmable_bytes_ = 0;
}

void Baseline::advance(LiveState& state)
{
    Walk walk(state, min_part_bytes_);
    std::size_t seen = 0;
    walk.for_each_field([&](std::uint32_t tag, StatePart field) {
        if (seen == fields_.size()) {
            fields_.push_back({.key = tag, .is_written_whole = true});
        }
        walk.advance(fields_[seen++], field);
    });
    trimmable_bytes_ = walk.trimmable_bytes;
}

std::optional<std::string> Baseline::changes(LiveState& state, std::size_t max_field_bytes)
{
    Walk walk(state, min_part_bytes_);
    walk.max_field_bytes = max_field_bytes;
    bool const is_expressed = walk.try_compare(fields_);
    trimmable_bytes_ = walk.trimmable_bytes;
    return is_expressed ? std::optional(std::move(walk.operations)) : std::nullopt;
}

bool Baseline::try_number_elements(LiveState& state, EncodedValue& copy)
{
    Walk walk(state, min_part_bytes_);
    if (!walk.try_compare(fields_)) {
        return false;
    }
    auto known = fields_.begin();
    walk.for_each_field([&](std::uint32_t, StatePart field) {
        walk.failed |= known->change != Change::none && walk.owner != FieldOwner::bookkeeping;
        if (!walk.failed) {
            walk.number_elements(*known, field, walk.part_of(copy));
        }
        ++known;
    });
    return !walk.failed;
}

void Baseline::undo(LiveState& state, EncodedValue& copy, UndoScope scope,
                    DecodeFields const& decode)
{
    std::string fields;
    if (scope != UndoScope::everything) {
        try {
            Walk walk(state, min_part_bytes_);
            walk.failed = !walk.try_compare(fields_);
            auto known = fields_.begin();
            std::vector<EncodedValue const*> of_runtime;
            walk.for_each_field([&](std::uint32_t, StatePart field) {
                if (walk.failed) {
                    return;
                }
                if (walk.owner == FieldOwner::program) {
                    walk.restore(*known, field, walk.part_of(copy));
                } else if (walk.owner == FieldOwner::runtime) {
                    of_runtime.push_back(&walk.part_of(copy));
                    scope = known->change != Change::none ? UndoScope::runtime : scope;
                }
                ++known;
            });
            for (std::size_t i = 0; scope == UndoScope::runtime && i < of_runtime.size(); ++i) {
                of_runtime[i]->try_write(fields);
            }
            scope = walk.failed ? UndoScope::everything : scope;
        } catch (EscapedError const&) { // the turn has left a value that cannot be encoded
            scope = UndoScope::everything;
        }
    }
    if (scope == UndoScope::everything) {
        fields.clear();
        copy.try_write_content(fields);
    }
    decode(fields, scope);
    if (scope == UndoScope::nothing) {
        return;
    }
    Walk walk(state, min_part_bytes_);
    walk.for_each_field([&](std::uint32_t tag, StatePart field) {
        auto const known = std::ranges::find(fields_, tag, &KnownPart::key);
        if (known != fields_.end() &&
            (walk.owner == FieldOwner::runtime ||
             (walk.owner == FieldOwner::program && scope == UndoScope::everything))) {
            walk.recapture(*known, field, walk.part_of(copy));
        }
    });
}

} // namespace janus::detail
