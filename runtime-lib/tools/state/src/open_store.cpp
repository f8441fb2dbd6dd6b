#include "open_store.hpp"

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <future>
#include <iostream>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <janus/options.hpp>

#include "activation/grain_types.hpp"
#include "cluster_view.hpp"
#include "codec/change_log.hpp"
#include "commands.hpp"
#include "commit/grain_session.hpp"
#include "commit/grain_state.hpp"
#include "membership/membership_view.hpp"
#include "program/declared_options.hpp"
#include "progress.hpp"
#include "schema/state_types.hpp"
#include "seams/real_world.hpp"
#include "seams/threads.hpp"
#include "store/hashes.hpp"
#include "store/purging.hpp"
#include "store/runtime_rows.hpp"
#include "store/store_engine.hpp"

namespace janus::tool {

// -- the names of types

FullNames type_names_in(boost::json::array const& schemas)
{
    FullNames names;
    for (boost::json::value const& facts : schemas) {
        names.insert(schema::Schema{facts}.name());
    }
    return names;
}

FullNames names_matching(FullNames const& full_names, std::string const& name)
{
    if (full_names.contains(name)) {
        return {name};
    }
    FullNames matches = full_names;
    std::erase_if(matches, [&](std::string const& full) { return !full.ends_with('.' + name); });
    return matches;
}

std::string ambiguity_text(std::string const& name, FullNames const& matches)
{
    return fmt::format("'{}' is ambiguous; write {}", name, fmt::join(matches, " or "));
}

std::string full_name_of(FullNames const& full_names, std::string const& name)
{
    FullNames const matches = names_matching(full_names, name);
    if (matches.size() > 1) {
        throw schema::Problem(ambiguity_text(name, matches));
    }
    return matches.empty() ? name : *matches.begin();
}

std::string full_place_of(FullNames const& full_names, std::string const& place)
{
    for (std::size_t end = place.size(); end != place.npos && end != 0;
         end = place.rfind('.', end - 1)) {
        if (std::string const name = full_name_of(full_names, place.substr(0, end));
            full_names.contains(name)) {
            return name + place.substr(end);
        }
    }
    return place;
}

// -- the store

namespace {

constexpr int handover_poll_interval_us = 50'000;

// Shows the user why a command is waiting.
struct StandardErrorLog final : Log {
    void write(LogLevel, std::string_view line) noexcept override { std::cerr << line << '\n'; }
};

// Starts `call(i, done)` for every i, and then waits for all results.
template <class Result, class Call> std::vector<Result> all_at_once(std::size_t count, Call call)
{
    auto const promises = std::make_shared<std::vector<std::promise<Result>>>(count);
    for (std::size_t i = 0; i < count; ++i) {
        call(i, [promises, i](Result result) { (*promises)[i].set_value(std::move(result)); });
    }
    std::vector<Result> results;
    for (std::promise<Result>& promise : *promises) {
        results.push_back(promise.get_future().get());
    }
    return results;
}

// Starts `call(done)`, and waits for its result.
template <class Result, class Call> Result result_of(Call call)
{
    return all_at_once<Result>(1, [&](std::size_t, auto done) { call(done); })[0];
}

// Starts `call(done)`, and returns at once.
template <class Result, class Call> std::future<Result> future_of(Call call)
{
    auto const promise = std::make_shared<std::promise<Result>>();
    std::future<Result> future = promise->get_future();
    call([promise](Result result) { promise->set_value(std::move(result)); });
    return future;
}

StoreWrite write_of(StoreKey const& key, StoreRow const& row, TableEdit const& edit)
{
    static detail::RealRandom random;
    bool const is_for_purge = needs_purge(row) || key.type == detail::handover_row_type;
    std::string bytes = row.bytes + detail::layout_trailer(row.layout);
    std::uint64_t const checksum =
        edit.is_unfinished ? detail::unfinished_checksum_of(bytes) : detail::checksum_of(bytes);
    return {.key = key,
            .expect_etag = row.etag,
            .epoch = row.epoch,
            .write_id = detail::write_id_of_edit(row.write_id, random.next()),
            .stored_at = row.stored_at,
            .revision = row.revision,
            .next_reminder = row.has_state ? row.next_reminder : RowTime(),
            .erase = !row.has_state,
            .checksum = row.has_state ? checksum : 0,
            .bytes = std::move(bytes),
            .purge_at = is_for_purge ? detail::purge_at_once : RowTime(),
            .tables = edit.entries,
            .retires_tables = edit.retires_all};
}

template <class Result> Result& succeeded(Result& result)
{
    if (result.status == StoreStatus::unknown) {
        throw Problem(result.failure.text + "\nThe last write may have happened. Repeating the "
                                            "command is safe.");
    }
    if (result.status != StoreStatus::done) {
        throw Problem(result.failure.text);
    }
    return result;
}

// The structure of the store is damaged, and not only one row.
struct DamagedListing : Problem {
    using Problem::Problem;
};

// A damaged index could otherwise lead a listing in a circle.
ListResult const& require_ordered(ListResult const& listed, StoreKey const& from)
{
    if (listed.failure.is_row_specific) {
        throw DamagedListing(listed.failure.text);
    }
    if (!listed.keys.empty() && listed.keys.back() < from) {
        throw DamagedListing("an index of the store is damaged; see `janusc state verify`");
    }
    return succeeded(listed);
}

bool is_any_elsewhere(std::vector<LoadResult> const& results)
{
    return std::ranges::count(results, StoreStatus::elsewhere, &LoadResult::status) != 0;
}

// The store does not record the period that its programs use.
Duration purge_period()
{
    char const* const text = std::getenv("JANUS_PURGE_AFTER");
    return detail::read_duration(text != nullptr ? text : "").value_or(Options().purge_after);
}

} // namespace

bool fold_and_verify(StoreKey const& key, StoreRow& row)
{
    return key.type == detail::schema_type && row.has_state
               ? row.checksum == detail::checksum_of(row.bytes)
               : detail::StoredState().load(row);
}

char const* describe_damage(StoreRow const& row)
{
    if (!row.has_state) {
        return "its row looks erased, but is damaged";
    }
    return detail::is_restore_unfinished(row)
               ? "the restore of its entries is unfinished; repeat it"
               : "the state is damaged; use `restore DUMP TYPE KEY...`, or `rm`";
}

bool try_finish(StoreRow& row)
{
    if (!row.has_state || !detail::is_restore_unfinished(row)) {
        return false;
    }
    row.checksum = detail::checksum_of(row.bytes);
    return detail::StoredState().load(row);
}

OpenStore::OpenStore(std::string const& where, Access access) : where_(where)
{
    auto const [engine, location] = detail::parse_store_address(where);
    if (where.empty() || engine.kind == detail::StoreKind::memory) {
        throw Problem(
            "no store was given; name a file or postgresql://… with --store or JANUS_STORE, "
            "or in janus.toml");
    }
    if (access != Access::restore && engine.kind == detail::StoreKind::file &&
        !std::filesystem::exists(location)) {
        throw Problem(fmt::format("there is no store '{}'", where));
    }
    if (access == Access::restore && engine.open_for_restore == nullptr) {
        throw Problem("the store's engine cannot restore a dump; use the tools of the database");
    }
    if (access == Access::restore) {
        store_ = engine.open_for_restore(location);
    } else if (access == Access::read && engine.open_for_reading != nullptr) {
        store_ = engine.open_for_reading(location);
    } else {
        store_ = open_store(where, "janusc");
    }
    static StandardErrorLog log;
    if (StoreDiagnosis* const diagnosis = store_->features().diagnosis) {
        diagnosis->set_log(log);
    }
    static detail::RealClock machine_clock;
    clock_ = std::make_unique<detail::NodeClock>(machine_clock, log);
    store_->watch_clock(*clock_);
    if (std::string const problem = clock_->start_problem(purge_period());
        !problem.empty() && access != Access::read) {
        throw Problem(problem);
    }
    load_schemas();
}

// A lender holds the grain's messages back until the row returns. If a claim fails, the row is free
// once this process has ended.
OpenStore::~OpenStore()
{
    for (auto const& loan : lenders_) {
        auto const found =
            result_of<LoadResult>([&](auto done) { store_->locate(loan.first, done); });
        if (StoreRow const& row = found.row;
            found.status == StoreStatus::done && row.owner == store_->owner()) {
            result_of<LoadResult>([&](auto done) {
                store_->claim({loan.first, row.owner, row.epoch, loan.second}, done);
            });
        }
    }
}

// A listing that fails leaves the types that have a schema, so that a damaged store can be
// repaired.
FullNames OpenStore::type_names()
{
    FullNames names;
    for (Schema const& schema : schemas_) {
        names.insert(schema.name());
    }
    // Appending the lowest character that text can hold skips all further rows of a type.
    for (std::string from = "\1";;) {
        auto const found =
            result_of<ListResult>([&](auto done) { store_->list({from, {}}, 1, done); });
        if (found.keys.empty() || found.keys[0].type < from) {
            return names;
        }
        from = *names.insert(found.keys[0].type).first + '\1';
    }
}

void OpenStore::load_schemas()
{
    schemas_.clear();
    std::vector<StoreRow> rows;
    try {
        for_each_page(std::string(detail::schema_type), [&](Keys keys) {
            for (LoadResult& found : read(keys)) {
                if (found.status == StoreStatus::done && found.row.has_state) {
                    rows.push_back(std::move(found.row));
                }
            }
        });
    } catch (DamagedListing const& problem) { // `verify` and `dump` work without schemas
        std::cerr << "janusc: warning: the schemas cannot be read: " << problem.what() << '\n';
    }
    std::ranges::sort(rows, std::greater(), &StoreRow::stored_at);
    for (StoreRow const& row : rows) {
        schemas_.push_back({parse(row.bytes)});
    }
}

std::vector<detail::StoreDamage> OpenStore::find_damage(detail::DamageCheck check) const
{
    auto const [engine, location] = detail::parse_store_address(where_);
    return engine.find_damage != nullptr ? engine.find_damage(location, check)
                                         : std::vector<detail::StoreDamage>();
}

void OpenStore::scan(detail::RowVisitor const& visit) const
{
    auto const [engine, location] = detail::parse_store_address(where_);
    engine.export_rows(location, visit);
}

void OpenStore::scan_in_order(detail::OrderedExport const& wanted) const
{
    auto const [engine, location] = detail::parse_store_address(where_);
    if (engine.export_in_order == nullptr) {
        throw Problem("the store's engine cannot export its rows; use the tools of the database");
    }
    engine.export_in_order(location, wanted);
}

StoreDiagnosis::Findings OpenStore::find_problems()
{
    StoreDiagnosis* const diagnosis = store_->features().diagnosis;
    return diagnosis != nullptr ? diagnosis->find_problems() : StoreDiagnosis::Findings();
}

detail::TableResult OpenStore::exchange(detail::TableRequest request)
{
    if (members_ == nullptr) {
        members_ = store_->open_members();
    }
    auto const found =
        result_of<detail::TableResult>([&](auto done) { members_->exchange(request, done); });
    if (!found.failure.empty()) {
        throw Problem(found.failure);
    }
    return found;
}

Schema OpenStore::schema_of(std::string const& type, StoreRow const& row)
{
    auto const found = std::ranges::find(schemas_, type, &Schema::name);
    if (found == schemas_.end()) {
        return {};
    }
    auto const fits = [&](Schema version) {
        return version.name() == type && !detail::remove_conflicting_fields(version, row.layout);
    };
    auto const fitting = std::find_if(found, schemas_.end(), fits);
    Schema newest = fitting != schemas_.end() ? *fitting : *found;
    auto const writer = std::find_if(fitting, schemas_.end(), [&](Schema const& version) {
        return row.has_fields() && version.revision() == row.revision && fits(version);
    });
    if (writer != schemas_.end()) {
        newest = *writer;
    }
    newest.lookup = [this](std::string const& target) { return schema_of(target); };
    for (Schema const& version : schemas_) {
        if (version.name() == type) {
            newest.add_secrets_of(version);
            if (writer != schemas_.end() && version.revision() > newest.revision() &&
                fits(version)) {
                newest.mask_fields_missing_in(version);
            }
        }
    }
    detail::remove_conflicting_fields(newest, row.layout);
    return newest;
}

std::size_t OpenStore::page_rows() const
{
    return detail::scan_page_rows(store_->shard_count());
}

void OpenStore::for_each_page(std::string const& type, std::function<void(Keys)> const& visit,
                              Rows rows)
{
    std::size_t const page = page_rows();
    for (StoreKey from{type, {}};; from.key += '\0') {
        auto found = result_of<ListResult>([&](auto done) {
            std::invoke(type.empty() ? &Store::list : &Store::list_type, *store_, from, page, done);
        });
        ListResult const& listed = require_ordered(found, from);
        auto const is_of_type = [&](StoreKey const& key) {
            return type.empty() || key.type == type;
        };
        std::vector<StoreKey> keys;
        for (std::size_t at = 0; at < listed.keys.size(); ++at) {
            if (is_of_type(listed.keys[at]) &&
                (rows == Rows::with_state || listed.revisions[at] != no_fields_revision)) {
                keys.push_back(listed.keys[at]);
            }
        }
        visit(keys);
        if (listed.keys.size() < page || !is_of_type(listed.keys.back())) {
            return;
        }
        from = listed.keys.back();
    }
}

std::vector<LoadResult> OpenStore::read(Keys keys)
{
    auto all = all_at_once<LoadResult>(
        keys.size(), [&](std::size_t i, auto done) { store_->read(keys[i], done); });
    for (std::size_t i = 0; i < keys.size(); ++i) {
        if (!all[i].failure.is_row_specific && !fold_and_verify(keys[i], succeeded(all[i]).row)) {
            char const* const text = describe_damage(all[i].row);
            all[i] = {StoreStatus::unavailable, {}, 0, {text, /*is_row_specific=*/true}};
        }
    }
    return all;
}

StoreRow OpenStore::read(StoreKey const& key)
{
    return succeeded(read(Keys(&key, 1))[0]).row;
}

std::vector<LoadResult> OpenStore::try_to_own(Keys keys)
{
    return all_at_once<LoadResult>(keys.size(),
                                   [&](std::size_t i, auto done) { store_->load(keys[i], done); });
}

// See `handover_row_type`.
void OpenStore::ask_single_program(StoreKey const& key)
{
    constexpr int max_polls = 60; // covers two scans of the program
    StoreKey const request{std::string(detail::handover_row_type), key.type + ' ' + key.key};
    LoadResult owned = try_to_own({&request, 1})[0];
    if (owned.status == StoreStatus::elsewhere) { // Another command wants the same grain.
        detail::EventCount().sleep_for(0, max_polls * handover_poll_interval_us);
        return;
    }
    StoreRow& row = succeeded(owned).row;
    row.has_state = true;
    row.revision = 1;
    row.stored_at = RowTime(clock_->wall_time());
    row.next_reminder = row.stored_at - seconds(1);
    write({&request, 1}, {&row, 1});
    for (int polls = 0; polls < max_polls && is_any_elsewhere(try_to_own({&key, 1})); ++polls) {
        detail::EventCount().sleep_for(0, handover_poll_interval_us);
    }
    row.has_state = false;
    ++row.etag;
    write({&request, 1}, {&row, 1});
}

// Shows the requests to the members of a cluster for two seconds, or until they have given all rows
// up. They read the membership view every second, and RowHandover is their side.
void OpenStore::ask_members(Keys keys, List<detail::HandoverRequest> const& requests)
{
    constexpr int max_polls = 40;
    auto const make = [&](ClusterView const& view) {
        return OperatorRequest{view.membership.view, none, requests, store_->owner()};
    };
    with_operator_request(*this, make, [&] {
        for (int polls = 0; polls < max_polls && is_any_elsewhere(try_to_own(keys)); ++polls) {
            detail::EventCount().sleep_for(0, handover_poll_interval_us);
        }
    });
}

// A program without a cluster cannot activate a grain whose row is damaged, so such a row is
// claimed without its consent, which also fences an earlier activation.
void OpenStore::take_from_owners(Keys keys, Purpose purpose)
{
    detail::MembershipView const members =
        detail::MembershipView::read(exchange({}).document).value_or(detail::MembershipView());
    List<detail::HandoverRequest> requests;
    auto found = all_at_once<LoadResult>(
        keys.size(), [&](std::size_t i, auto done) { store_->read(keys[i], done); });
    for (std::size_t i = 0; i < keys.size(); ++i) {
        StoreRow& row = succeeded(found[i]).row;
        if (row.owner == store_->owner() || row.owner == 0) {
            continue;
        }
        if (members.is_live(row.owner)) {
            lenders_[keys[i]] = row.owner;
            requests.push(detail::HandoverRequest{.type = String(keys[i].type),
                                                  .key = Bytes(keys[i].key),
                                                  .owner = row.owner,
                                                  .deactivates = purpose == Purpose::edit ||
                                                                 !row.has_fields()});
        } else if (purpose == Purpose::edit) {
            lenders_[keys[i]] = row.owner;
            ask_single_program(keys[i]);
        } else if (!fold_and_verify(keys[i], row)) {
            result_of<LoadResult>(
                [&](auto done) { store_->claim({keys[i], row.owner, row.epoch}, done); });
        }
    }
    if (!requests.is_empty()) {
        ask_members(keys, requests);
    }
}

std::vector<StoreRow> OpenStore::own(Keys keys, Purpose purpose)
{
    constexpr int max_rounds = 3; // a grain may migrate meanwhile
    std::vector<LoadResult> results = try_to_own(keys);
    for (int round = 0; round < max_rounds && is_any_elsewhere(results); ++round) {
        take_from_owners(keys, purpose);
        results = try_to_own(keys);
    }
    std::vector<StoreRow> rows;
    for (LoadResult& one : results) {
        if (one.status == StoreStatus::elsewhere) {
            throw Problem(fmt::format(
                "the grain belongs to process {}; stop that program, or send the grain a message. "
                "{}",
                one.owner_process,
                purpose == Purpose::edit
                    ? "The program has not deactivated the grain in time, perhaps because a "
                      "handler is still running"
                    : "For this command, a node of a cluster gives a grain up only while it is not "
                      "active"));
        }
        rows.push_back(std::move(succeeded(one).row));
    }
    return rows;
}

void OpenStore::write(Keys keys, std::span<StoreRow const> rows, std::span<TableEdit const> tables)
{
    auto results = all_at_once<CommitResult>(keys.size(), [&](std::size_t i, auto done) {
        store_->commit(write_of(keys[i], rows[i], tables.empty() ? TableEdit() : tables[i]), done);
    });
    std::ranges::for_each(results, &succeeded<CommitResult>);
}

bool OpenStore::try_insert(Keys keys, std::span<StoreRow const> rows,
                           std::span<TableEdit const> tables)
{
    std::vector<StoreWrite> writes;
    writes.reserve(keys.size());
    for (std::size_t i = 0; i < keys.size(); ++i) {
        writes.push_back(write_of(keys[i], rows[i], tables[i]));
        writes.back().epoch = 1;
    }
    return store_->features().marking->try_insert(std::move(writes));
}

// -- tables

// A grain that is written in C++ has no layout.
bool OpenStore::may_have_tables(StoreKey const& key, StoreRow const& row)
{
    detail::StoreTables const* const requests = store_->features().tables;
    if (requests == nullptr || !requests->may_have_tables() ||
        detail::is_runtime_row_type(key.type)) {
        return false;
    }
    auto const [known, is_new] = has_tables_.try_emplace(row.layout, true);
    if (is_new && !row.layout.empty()) {
        known->second = Layout::decode(row.layout).transform(&Layout::has_tables).value_or(true);
    }
    return known->second;
}

detail::StoreTables& OpenStore::tables()
{
    if (store_->features().tables == nullptr) {
        throw Problem("the store's engine has no tables");
    }
    return *store_->features().tables;
}

std::future<detail::TableList> OpenStore::list_tables(StoreKey const& key)
{
    return future_of<detail::TableList>([&](auto done) { tables().list_tables(key, done); });
}

std::future<detail::EntryPage> OpenStore::read_entries(detail::EntryQuery const& query)
{
    return future_of<detail::EntryPage>([&](auto done) { tables().read_entries(query, done); });
}

void OpenStore::purge_entries()
{
    constexpr std::size_t batch = 10'000; // holds up the commits of a program only briefly
    Progress progress("deleting");
    for (detail::EntryPurge purge{.has_more = true}; purge.has_more;) {
        purge =
            result_of<detail::EntryPurge>([&](auto done) { tables().purge_entries(batch, done); });
        if (purge.status != StoreStatus::done) {
            throw Problem(purge.failure.text + "\nThe grain is erased, and the purge of a running "
                                               "program will delete its remaining entries.");
        }
        progress.add(0, purge.deleted);
    }
}

} // namespace janus::tool
