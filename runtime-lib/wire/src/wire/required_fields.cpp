// Finds the fields of a message that differ from their defaults and belong to a stored type, and
// keeps the table of the types that the program's grains store.
#include "wire/required_fields.hpp"

#include <algorithm>
#include <bit>
#include <cstdlib>
#include <map>
#include <memory>
#include <unordered_map>
#include <vector>

#include <fmt/format.h>

#include "codec/encoded_fields.hpp"
#include "seams/planted_bugs.hpp"
#include "wire/references.hpp"
#include "wire/value_codec.hpp"
#include "wire/wire_values.hpp"

namespace janus::detail {

namespace {

struct StoredTypeTable {
    std::map<std::string_view, std::vector<std::uint64_t>> grains; // by the type that they store
    std::map<std::uint64_t, std::uint32_t> revisions;              // by the tag of the grain
};

StoredTypeTable& stored_type_table()
{
    static auto* const table = new StoredTypeTable; // `exit` leaves workers running
    return *table;
}

std::uint64_t required_field_id(std::uint32_t holder, std::uint32_t tag)
{
    return std::rotl(holder, 16) ^ tag;
}

// Encodes the fields of a placeholder that have a constant default.
struct DefaultsWriter final : PartVisitor {
    DefaultsWriter(WireType const& type, std::size_t index) : owner(type), case_index(index) {}

    bool element(void* value, WireType const&) override
    {
        skipped = SkippedDefaults::all;
        if (owner.form == WireForm::sum) {
            owner.make(value, case_index, *this);
        } else {
            owner.show(value, *this);
        }
        return true;
    }
    void field(std::string_view name, void* value, WireType const& type) override
    {
        renamed_field(name, name, value, type);
    }
    void renamed_field(std::string_view name, std::string_view key, void* value,
                       WireType const& type) override
    {
        FieldDefault const computed = std::exchange(next_default, nullptr);
        if (declares_default(*owner.defaults, case_index, name) &&
            !stored_type_table().grains.contains(fmt::format("{}.{}", owner.name, name))) {
            try {
                if (computed != nullptr) {
                    computed(value);
                }
                writer.field(key, value, type);
            } catch (Panic const&) { // No value has a default that panics.
            }
        }
    }

    WireType const& owner;
    std::size_t const case_index;
    NoReferences references;
    ValueWriter writer{references};
};

// Collects the tags of the fields that this program knows in a value.
struct TagCollector final : PartVisitor {
    void field(std::string_view key, void*, WireType const&) override
    {
        tags.push_back(field_tag(key));
    }
    bool element(void*, WireType const&) override { return true; }

    std::vector<std::uint32_t> tags;
};

} // namespace

void declare_stored_types(std::string_view grain, std::uint32_t revision,
                          std::span<std::string_view const> types)
{
    std::uint64_t const tag = field_tag(grain);
    stored_type_table().revisions[tag] = revision;
    for (std::string_view const type : types) {
        stored_type_table().grains[type].push_back(tag << 32 | revision);
    }
}

RequiredFields::RequiredFields(std::string_view message)
{
    auto const& revisions = stored_type_table().revisions;
    ByteCursor from(
        find_encoded_field(message, field_tag(wire_field::required)).content.value_or(""));
    // A program has far fewer fields, so the limit bounds only the memory of a hostile list.
    constexpr std::size_t max_entries = 100'000;
    while (!from.at_end() && !from.failed() && entries_.size() < max_entries) {
        auto const entry = static_cast<std::uint64_t>(from.varint());
        entries_.insert(entry);
        if (auto const own = revisions.find(entry >> 32);
            own != revisions.end() && own->second > static_cast<std::uint32_t>(entry)) {
            entries_.clear();
            return;
        }
    }
}

std::string const* RequiredFields::begin_value(void const* value, WireType const& type)
{
    struct Cached {
        std::span<std::uint64_t const> grains;
        std::map<std::size_t, std::string> defaults; // by case
    };
    // The map is on the heap, because all plug-ins of a process share little thread-local space.
    thread_local auto const cache = std::make_unique<std::unordered_map<WireType const*, Cached>>();

    auto const [entry, is_new] = cache->try_emplace(&type);
    Cached& cached = entry->second;
    if (is_new && stored_type_table().grains.contains(type.name)) {
        cached.grains = stored_type_table().grains.at(type.name);
    }
    if (cached.grains.empty()) {
        return nullptr;
    }
    entries_.insert(cached.grains.begin(), cached.grains.end());
    // The entry exists before it is computed, because a default may hold a value of this type.
    std::size_t const case_index = type.form == WireForm::sum ? type.count(value) : 0;
    auto const [defaults, is_first] = cached.defaults.try_emplace(case_index);
    if (is_first && type.defaults->show_placeholder != nullptr) {
        DefaultsWriter visitor(type, case_index);
        type.defaults->show_placeholder(visitor);
        defaults->second = visitor.writer.take_bytes();
    }
    return &defaults->second;
}

void RequiredFields::add(std::uint32_t holder, std::uint32_t tag, std::string_view field,
                         std::string_view defaults)
{
    if (!contains(holder, tag) && find_encoded_field(defaults, tag).bytes != field) {
        entries_.insert(required_field_id(holder, tag));
    }
}

void RequiredFields::append_to(std::string& message) const
{
    if (!entries_.empty()) {
        std::string list;
        for (std::uint64_t const entry : entries_) {
            append_varint(list, entry);
        }
        append_counted_field(message, field_tag(wire_field::required), list);
    }
}

bool RequiredFields::contains(std::uint32_t holder, std::uint32_t tag) const
{
    return entries_.contains(required_field_id(holder, tag));
}

bool RequiredFields::is_missing_any(std::uint32_t holder, std::string_view record,
                                    void const* value, WireType const& type) const
{
    // A rehearsal starts whole programs, so its test can plant a bug only in the environment.
    if (has_planted_bugs && std::getenv("PLANTED_BUG_STRIPS_FIELDS") != nullptr) {
        return false;
    }
    TagCollector known;
    if (type.show != nullptr) { // An enum has no fields, but another version may give it some.
        type.show(value, known);
    }
    for (FieldCursor fields(record); auto const field = fields.next();) {
        if (std::ranges::count(known.tags, field->tag) == 0 && contains(holder, field->tag)) {
            return true;
        }
    }
    return false;
}

} // namespace janus::detail
