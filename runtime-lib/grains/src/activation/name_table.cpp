#include "activation/name_table.hpp"

#include <algorithm>

#include <janus/values/panic.hpp>

#include "store/grain_thresholds.hpp"

namespace janus::detail {

NameTable::~NameTable()
{
    for (NameRecord* const name : by_generation_) {
        delete name;
    }
}

std::uint32_t NameTable::shard_of(GrainType const& type, std::string_view key) noexcept
{
    // This hash has no seed, because the shard decides the generation and the order of the records.
    std::hash<std::string_view> const hash;
    return (hash(key) * 31 + hash(type.name)) % shards;
}

NameRecord* NameTable::find_known(GrainType const& type, std::string_view key)
{
    if (auto const known = by_identity_.find(Identity{type.name, key});
        known != by_identity_.end()) {
        return *known;
    }
    if (std::ranges::count(archived_types_, type.name, &GrainType::name) != 0) {
        if (auto archived = archive_.find(type.name, key)) {
            return &add(type, *std::move(archived));
        }
    }
    return nullptr;
}

NameRecord& NameTable::find(GrainType const& type, std::string key)
{
    if (NameRecord* const known = find_known(type, key)) {
        return *known;
    }
    if (next_generation_ % range == range - 1) {
        panic("P004", "this process has used two billion different grains and must be restarted");
    }
    return add(type, {next_generation_++, 0, {}, std::move(key)});
}

NameRecord& NameTable::find(std::uint32_t generation)
{
    if (auto const known = by_generation_.find(generation); known != by_generation_.end()) {
        return **known;
    }
    NameArchive::Entry archived = archive_.find(generation).value();
    GrainType const* const type =
        *std::ranges::find(archived_types_, archived.type, &GrainType::name);
    return add(*type, std::move(archived));
}

NameRecord& NameTable::add(GrainType const& type, NameArchive::Entry entry)
{
    auto* const name =
        new NameRecord{{}, &type, std::move(entry.key), entry.generation, entry.number};
    by_generation_.insert(name);
    by_identity_.insert(name);
    mark_inactive(*name);
    return *name;
}

void NameTable::mark_inactive(NameRecord& name)
{
    if (inactive_.size() >= limit_) {
        archive_inactive();
    }
    inactive_.insert(&name);
}

void NameTable::archive_inactive()
{
    std::vector<NameArchive::Entry> entries;
    for (NameRecord const* const name : inactive_) {
        entries.push_back(
            {name->generation, name->number, std::string(name->type->name), name->key});
        if (std::ranges::count(archived_types_, name->type) == 0) {
            archived_types_.push_back(name->type);
        }
    }
    if (!archive_.add(entries)) {
        limit_ *= 2;
        return;
    }
    limit_ = GrainThresholds::max_inactive_names();
    for (NameRecord* const name : std::exchange(inactive_, {})) {
        by_generation_.erase(name);
        by_identity_.erase(name);
        delete name;
    }
}

} // namespace janus::detail
