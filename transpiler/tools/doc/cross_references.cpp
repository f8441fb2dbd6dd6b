#include "doc/cross_references.hpp"

#include <algorithm>
#include <fmt/format.h>

namespace janus::documentation {

namespace {

void index_entries(std::vector<Entry> const& entries, std::map<std::string, Entry const*>& index)
{
    for (Entry const& entry : entries) {
        if (entry.kind != EntryKind::child) { // A child has the name of the actor that it starts.
            index.emplace(entry.name, &entry);
        }
        index_entries(entry.members, index);
    }
}

/// Encodes all but the unreserved characters of RFC 3986.
std::string percent_encoded(std::string_view text)
{
    std::string encoded;
    for (char const each : text) {
        bool const is_letter = (each >= 'a' && each <= 'z') || (each >= 'A' && each <= 'Z');
        if (is_letter || std::string_view{"0123456789-._~"}.find(each) != std::string_view::npos) {
            encoded += each;
        } else {
            encoded += fmt::format("%{:02X}", static_cast<unsigned char>(each));
        }
    }
    return encoded;
}

} // namespace

CrossReferences::CrossReferences(std::span<Outline const> outlines) : outlines_(outlines)
{
    for (Outline const& outline : outlines) {
        index_entries(outline.entries, entries_by_name_.emplace_back());
    }
    for (std::size_t module = 0; module < outlines.size(); ++module) {
        for (Entry const& actor : outlines[module].entries) {
            for (std::string const& protocol : actor.protocols) {
                if (auto const message = find({module, &actor}, protocol)) {
                    receivers_[message->entry].push_back({module, &actor});
                }
            }
        }
    }
}

std::optional<Place> CrossReferences::find_in(std::size_t module, std::string const& name) const
{
    auto const found = entries_by_name_[module].find(name);
    if (found == entries_by_name_[module].end()) {
        return std::nullopt;
    }
    return Place{module, found->second};
}

std::optional<Place> CrossReferences::find(Place origin, std::string const& name) const
{
    std::string scope = origin.entry ? origin.entry->name : "";
    while (!scope.empty()) {
        // A case or a field often has the name of a type, as in `Order(Order)`. The type wins.
        auto const found = find_in(origin.module, fmt::format("{}.{}", scope, name));
        if (found && is_type(found->entry->kind)) {
            return found;
        }
        std::size_t const dot = scope.rfind('.');
        scope.resize(dot == std::string::npos ? 0 : dot);
    }
    if (auto const found = find_in(origin.module, name)) {
        return found;
    }
    std::string const first = name.substr(0, name.find('.'));
    for (Import const& import : outlines_[origin.module].imports) {
        std::optional<Place> found;
        if (first == import.qualifier && first != name) {
            found = find_in(import.module, name.substr(first.size() + 1));
        } else if (import.names.empty() || std::ranges::count(import.names, first) > 0) {
            found = find_in(import.module, name);
        }
        if (found) {
            return found;
        }
    }
    return std::nullopt;
}

std::vector<Place> CrossReferences::receivers_of(Entry const& message) const
{
    auto const found = receivers_.find(&message);
    return found == receivers_.end() ? std::vector<Place>{} : found->second;
}

std::string CrossReferences::url(Place place) const
{
    std::string const page = percent_encoded(outlines_[place.module].name) + ".html";
    return place.entry ? fmt::format("{}#{}", page, percent_encoded(place.entry->anchor)) : page;
}

} // namespace janus::documentation
