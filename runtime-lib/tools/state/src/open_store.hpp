#pragma once
// OpenStore gives the tool blocking access to a store that running programs may be using, and
// resolves the names of its types. It sends requests one page at a time. Its methods throw Problem
// if the store fails.

#include <functional>
#include <future>
#include <map>
#include <set>
#include <span>
#include <string>

#include <janus/store.hpp>

#include "membership/membership_view.hpp"
#include "schema/schema.hpp"
#include "seams/node_clock.hpp"
#include "store/member_table.hpp"
#include "store/store_engine.hpp"
#include "store/tables.hpp"

namespace janus::tool {

using namespace janus::schema;

/// Every command accepts the full name of a type, such as `bank.Account`, and any unambiguous end
/// of that name, such as `Account`.
using FullNames = std::set<std::string>;

/// Returns the types in the output of `janusc schema show`.
FullNames type_names_in(boost::json::array const& schemas);

/// Returns `name` if it is one of the full names, and otherwise all that end with `.name`.
FullNames names_matching(FullNames const& full_names, std::string const& name);

/// Returns the message for a name that has several `matches`.
std::string ambiguity_text(std::string const& name, FullNames const& matches);

/// Returns the one full name that matches, or `name` if none does. Throws Problem if several do.
std::string full_name_of(FullNames const& full_names, std::string const& name);

/// Returns a place such as `Order.charge` with the full name of its type. Throws like the above.
std::string full_place_of(FullNames const& full_names, std::string const& place);

/// Folds the row's changes into its snapshot. Returns false if the row is damaged.
bool fold_and_verify(StoreKey const& key, StoreRow& row);
/// Says what is wrong with a row for which `fold_and_verify` has returned false.
char const* describe_damage(StoreRow const& row);

/// Returns the result of a request, or throws Problem if it has failed for more than one row.
template <class Result> Result unless_transient(Result result)
{
    if (result.status != StoreStatus::done && !result.failure.is_row_specific) {
        throw Problem(result.failure.text);
    }
    return result;
}

/// What the write of a row does to the tables of its grain. The default keeps them.
struct TableEdit {
    bool retires_all = false;
    std::shared_ptr<detail::TableWrite> entries = {};
    /// More entries follow, so the row gets a checksum with which it counts as damaged.
    bool is_unfinished = false;
};

/// Makes an unverified row intact if it was written with `is_unfinished`, and returns whether so.
bool try_finish(StoreRow& row);

class OpenStore {
public:
    using Keys = std::span<StoreKey const>;

    /// `read` changes nothing. Only `restore` makes a missing file, and accepts a store whose
    /// restore is unfinished.
    enum class Access : std::uint8_t { read, write, restore };
    /// Throws Problem or StoreError.
    OpenStore(std::string const& where, Access access);
    /// Gives back the rows that running programs have lent.
    ~OpenStore();

    enum class Rows : std::uint8_t { with_state, with_fields }; // see StoreRow
    /// Visits the keys of the rows of `type` that have state. An empty `type` means all types.
    void for_each_page(std::string const& type, std::function<void(Keys)> const& visit,
                       Rows rows = Rows::with_state);
    /// Reads each row as one snapshot. A damaged row yields a result with a row-specific failure.
    std::vector<LoadResult> read(Keys keys);
    StoreRow read(StoreKey const& key);
    /// Says whether a command changes a part of a row, for which an active grain is deactivated, or
    /// discards what the row holds.
    enum class Purpose : std::uint8_t { edit, replace };
    /// Makes this process the owner of the rows until it ends, and returns them without verifying
    /// them. Throws if a running program does not give one of them up.
    std::vector<StoreRow> own(Keys keys, Purpose purpose = Purpose::edit);
    /// Writes changed copies of rows that `own` has returned. `tables` is empty, or is as long.
    void write(Keys keys, std::span<StoreRow const> rows, std::span<TableEdit const> tables = {});
    /// Writes new rows of one type without owning them first; see `RestoreMarking::try_insert`.
    bool try_insert(Keys keys, std::span<StoreRow const> rows, std::span<TableEdit const> tables);

    /// Returns false if the store or the layout of the folded row shows that it has no tables.
    bool may_have_tables(StoreKey const& key, StoreRow const& row);
    /// Returns the requests for tables. Throws if the engine has none.
    detail::StoreTables& tables();
    /// These begin a request of `tables`, and leave the check of its result to the caller.
    std::future<detail::TableList> list_tables(StoreKey const& key);
    std::future<detail::EntryPage> read_entries(detail::EntryQuery const& query);
    /// Deletes the entries of all retired tables, and shows its progress.
    void purge_entries();

    /// Returns how many rows a command should read or write at once.
    std::size_t page_rows() const;

    /// Calls `StoreEngine::find_damage`, if the engine has it.
    std::vector<detail::StoreDamage> find_damage(detail::DamageCheck check) const;
    /// Calls `StoreEngine::export_rows`. Use it only after `find_damage` has found some.
    void scan(detail::RowVisitor const& visit) const;
    /// Calls `StoreEngine::export_in_order`.
    void scan_in_order(detail::OrderedExport const& wanted) const;

    /// Returns the clock from which a command takes every time that it writes.
    detail::NodeClock& clock() { return *clock_; }

    /// Returns the store itself, for a row that is not owned in the way of a grain.
    Store& engine() { return *store_; }

    detail::TableResult exchange(detail::TableRequest request);
    /// See `StoreDiagnosis::find_problems`.
    StoreDiagnosis::Findings find_problems();

    /// Returns the schema of the type in the version that was started last.
    /// Given a row, it skips the schemas and fields that would misread that row, and prefers the
    /// schemas of the row's revision.
    Schema schema_of(std::string const& type, StoreRow const& row = {});
    /// Returns the schemas of all types and versions.
    std::span<Schema const> schemas() const { return schemas_; }
    /// Returns the types that have a schema or a row.
    FullNames type_names();
    /// Reads the schemas again. Call it after writing any.
    void load_schemas();

private:
    std::vector<LoadResult> try_to_own(Keys keys);
    void take_from_owners(Keys keys, Purpose purpose);
    void ask_single_program(StoreKey const& key);
    void ask_members(Keys keys, List<detail::HandoverRequest> const& requests);

    std::string where_;
    std::unique_ptr<detail::NodeClock> clock_;
    std::unique_ptr<Store> store_;
    std::unique_ptr<detail::MemberTable> members_; // opened on first use
    std::vector<Schema> schemas_;                  // the newest first
    std::map<StoreKey, std::uint64_t> lenders_;    // the owners that were asked for rows
    std::map<std::string, bool> has_tables_;       // by encoded layout
};

} // namespace janus::tool
