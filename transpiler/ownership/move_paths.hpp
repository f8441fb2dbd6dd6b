//! Numbers the places of one body that can be moved separately: its locals, their fields, and the
//! entries that it replaces under an unchanging key. Locals that other code can reach through a
//! reference, a view or a shared cell have no path.
#pragma once

#include "ownership/storage.hpp"

#include <cstdint>
#include <map>

namespace janus::ownership {

/// The numbers of a place and of all its parts. The first number stands for the parts that have
/// none of their own. The range is empty for a place without a path.
struct PathRange {
    std::size_t first = 0;
    std::size_t end = 0;

    explicit operator bool() const { return first != end; }
};

/// A set of the numbers of paths.
class PathSet {
public:
    void add(PathRange range);
    void add(PathSet const& other);
    void remove(PathRange range);
    void remove(PathSet const& other);
    /// Returns whether the set has any number of the range.
    bool overlaps(PathRange range) const;
    /// Returns the numbers that are in both sets.
    PathSet common(PathSet const& other) const;

private:
    static constexpr std::size_t word_bits = 64;

    std::vector<std::uint64_t> words_;
};

class MovePaths {
public:
    explicit MovePaths(semantics::Expr& body);

    bool is_empty() const { return ranges_.empty(); }
    PathRange of(semantics::Local const& local) const;
    /// Returns the path of a local, or of a field or tuple element of one at any depth.
    PathRange of(semantics::Expr const& place) const;
    /// Returns the path of an entry. Entries under different keys may be the same entry.
    PathRange of(EntryAccess const& entry) const;
    /// Returns the entries whose keys depend on `local`.
    PathSet entries_keyed_by(semantics::Local const& local) const;
    /// Returns the locals that the bodies of `defer` statements name.
    std::vector<semantics::Local const*> const& deferred() const { return deferred_; }

private:
    class Collector;
    using Steps = std::vector<std::uintptr_t>; // the local, and then a number for each step

    static Steps steps_to(semantics::Expr const& place);
    Steps steps_to(EntryAccess const& entry) const;
    PathRange find(Steps const& steps) const;

    std::map<Steps, PathRange> ranges_;
    std::vector<semantics::Expr const*> keys_;
    std::multimap<semantics::Local const*, Steps> keyed_by_;
    std::vector<semantics::Local const*> deferred_;
};

} // namespace janus::ownership
