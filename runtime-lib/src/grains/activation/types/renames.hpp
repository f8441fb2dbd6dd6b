#pragma once
// A program records the renames of its grain types in the store, so that a version from before a
// rename finds the grains too. Renames is a node's cache of these records, and any thread may use
// it. See docs/internals/renames.md.

#include "seams/lock.hpp"
#include <atomic>
#include <functional>
#include <janus/detail/grain/grain_base.hpp>
#include <janus/grain_view.hpp>
#include <janus/store.hpp>
#include <memory>
#include <set>
#include <span>
#include <string>
#include <vector>

namespace janus::detail {

class GrainHost;

/// Holds the keys of rows of `rename_row_type`. A key is a name, a newline and the next name.
using RenameKeys = std::set<std::string>;

/// Returns the renames that the program records.
RenameKeys renames_in(std::span<GrainType const* const> program);
/// Returns whether another type has one of the former names too. The grains of `type` then start
/// from copies, and no row moves.
bool copies_former_rows(GrainType const& type, std::span<GrainType const* const> program);
/// Returns the names that have followed any of `names`, the latest first, except for those that
/// the program declares. The results refer to `keys`.
std::vector<std::string_view> names_after(std::vector<std::string_view> names,
                                          RenameKeys const& keys,
                                          std::span<GrainType const* const> program);
/// Returns the present name and then the former ones.
std::vector<std::string_view> declared_names_of(GrainType const& type);

class Renames {
public:
    explicit Renames(GrainHost& host) : host_(host) {}

    /// Returns true if every name that another process may have used so far is known.
    bool is_fresh(Store const& store) const;
    /// Learns every name that may have been used so far, and records the renames of this program.
    /// Concurrent calls share their requests. Calls `done` as the store would, without keys.
    void refresh(Store& store, Store::Listed done);
    /// Returns when, by the boot clock, all processes know of the renames of this program. Call it
    /// after a refresh.
    Duration announced_at() const;

    /// Returns the names that other versions have given to the type, the latest first.
    std::vector<std::string_view> later_names(GrainType const& type) const;
    /// Does the same for a type that the program lacks.
    std::vector<std::string_view> later_names(std::string_view type) const;
    /// Returns the former and then the later names. The result lives as long as this object.
    std::span<std::string_view const> other_names(GrainType const& type);
    /// Returns the view of a type that exposes fields, with the later names among the former ones.
    GrainView view_of(GrainType const& type);

private:
    struct Refresh;
    using SharedRefresh = std::shared_ptr<Refresh>;

    Duration now() const;
    Duration wall_now() const;
    void list_from(StoreKey const& from, SharedRefresh const& refresh);
    void record_next(SharedRefresh const& refresh);
    void add(Refresh& refresh, std::string const& key, Duration age);
    void finish(Refresh& refresh, ListResult const& outcome);

    GrainHost& host_;
    std::atomic<std::int64_t> fresh_until_ms_{INT64_MIN};
    std::atomic<bool> has_keys_{false};
    mutable Lock lock_;
    RenameKeys keys_; // never shrinks, because results refer to it
    std::set<std::vector<std::string_view>> name_lists_; // the results of `other_names`
    SharedRefresh running_;
    Duration announced_at_;
};

} // namespace janus::detail
