//! Finds the entry to which a name in a signature or a comment refers.
#pragma once

#include "doc/outline.hpp"

#include <map>
#include <optional>
#include <span>
#include <string>
#include <vector>

namespace janus::documentation {

/// An entry and the index of its module. Without an entry, it stands for the module itself.
struct Place {
    std::size_t module = 0;
    Entry const* entry = nullptr;
};

class CrossReferences {
public:
    /// The outlines must outlive this object.
    explicit CrossReferences(std::span<Outline const> outlines);

    /// Looks up a dotted name as it is written at `origin`: among the types of the enclosing
    /// namespaces, in the module, and then in the imported modules.
    [[nodiscard]] std::optional<Place> find(Place origin, std::string const& name) const;
    /// Returns the actors and grains that implement a message type.
    [[nodiscard]] std::vector<Place> receivers_of(Entry const& message) const;
    /// Returns the URL of a place, relative to the folder of the modules' pages.
    [[nodiscard]] std::string url(Place place) const;

private:
    [[nodiscard]] std::optional<Place> find_in(std::size_t module, std::string const& name) const;

    std::span<Outline const> outlines_;
    std::vector<std::map<std::string, Entry const*>> entries_by_name_; // for each module
    std::map<Entry const*, std::vector<Place>> receivers_;             // by message type
};

} // namespace janus::documentation
