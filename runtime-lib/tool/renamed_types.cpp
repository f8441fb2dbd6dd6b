#include "renamed_types.hpp"

#include <algorithm>
#include <iostream>

#include <fmt/format.h>

#include "activation/types/schemas.hpp"
#include "store/retired_row.hpp"

namespace janus::tool {

// Once a program has dropped its `@was`, the former name may belong to an unrelated type.
RenamedTypes::RenamedTypes(OpenStore& store) : store_(store)
{
    store.for_each_page(std::string(detail::rename_row_type), [&](OpenStore::Keys records) {
        for (StoreKey const& record : records) {
            std::size_t const end = record.key.find('\n');
            Schema const next = store.schema_of(record.key.substr(end + 1));
            if (next.facts.is_null() || next.was_called(record.key.substr(0, end))) {
                renames_.insert(record.key);
            } else {
                dropped_names_[record.key.substr(0, end)] = next.name();
            }
        }
    });
}

std::vector<std::string> const& RenamedTypes::names_of(std::string const& type)
{
    std::vector<std::string>& names = names_[type];
    if (!names.empty()) {
        return names;
    }
    std::vector<std::string_view> known{type}; // followed by the former names
    for (std::size_t i = 0; i < known.size(); ++i) {
        for (std::string_view const rename : renames_) {
            std::size_t const end = rename.find('\n');
            if (rename.substr(end + 1) == known[i] &&
                std::ranges::count(known, rename.substr(0, end)) == 0) {
                known.push_back(rename.substr(0, end));
            }
        }
    }
    std::vector<std::string_view> const later = detail::names_after(known, renames_, {});
    names.assign(later.begin(), later.end());
    names.insert(names.end(), known.begin(), known.end());
    return names;
}

std::vector<RenamedTypes::Location> RenamedTypes::locate(OpenStore::Keys keys)
{
    std::vector<StoreKey> candidates;
    for (StoreKey const& key : keys) {
        for (std::string const& name : names_of(key.type)) {
            candidates.push_back({name, key.key});
        }
    }
    std::vector<LoadResult> results = store_.read(candidates);
    auto next = results.begin();
    std::vector<Location> locations(keys.size());
    for (std::size_t i = 0; i < keys.size(); ++i) {
        Location& location = locations[i];
        for (std::string const& name : names_of(keys[i].type)) {
            LoadResult& found = *next++;
            if (!location.live &&
                (found.status != StoreStatus::done || detail::is_in_effect(found.row))) {
                location = {StoreKey{name, keys[i].key}, std::move(found)};
            } else if (found.row.has_state) {
                location.hidden_stored_at =
                    std::max(location.hidden_stored_at, found.row.stored_at);
            }
        }
    }
    return locations;
}

void RenamedTypes::warn_if_dropped(std::string const& type)
{
    if (auto const dropped = dropped_names_.extract(type)) {
        std::cerr << fmt::format(
            "janusc: warning: {0} was renamed to {1}, which no longer reads the rows of that name; "
            "if they are its grains, write @was(\"{0}\") again and repeat the command\n",
            type, dropped.mapped());
    }
}

void RenamedTypes::require_live(StoreKey const& key)
{
    if (StoreKey const live = locate({&key, 1})[0].live.value_or(key); live != key) {
        throw Problem(fmt::format(
            "the type was renamed, and this grain is stored as {}; use that name", live.type));
    }
}

} // namespace janus::tool
