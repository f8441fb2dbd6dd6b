// Reads what earlier releases and other programs have recorded in the store, and compares the
// program's types and schemas with it. See docs/internals/layouts.md.

#include "activation/store_fit.hpp"

#include <algorithm>
#include <future>
#include <map>
#include <set>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <janus/codec.hpp>
#include <janus/detail/grain/grain_body.hpp>

#include "activation/grain_types.hpp"
#include "schema/misfits.hpp"
#include "store/hashes.hpp"
#include "store/store_engine.hpp"
#include "wire/type_registry.hpp"

namespace janus::detail {

namespace {

using schema::Misfit;
using schema::Schema;

// A locked table or a silent worker of Citus must not delay a start for longer.
constexpr std::chrono::seconds max_wait_for_types{3};
// The records decide whether the program may start, so they get as long as a connection does.
constexpr std::chrono::seconds max_wait_for_records{30};

// Makes one request to the store, and returns a failure if the result does not arrive in time.
template <class Result> Result wait_for_store(std::chrono::seconds timeout, auto request)
{
    auto const result = std::make_shared<std::promise<Result>>();
    std::future<Result> future = result->get_future();
    request([result](Result done) { result->set_value(std::move(done)); });
    return future.wait_for(timeout) == std::future_status::ready ? future.get() : Result();
}

// Returns false for damage, which must not stop the grains that it has spared.
template <class Result> bool is_read(Result const& result)
{
    if (result.status != StoreStatus::done && !result.failure.is_row_specific) {
        throw StoreError(fmt::format("cannot read the schemas in the store\n{}",
                                     result.failure.text.empty() ? "It does not respond."
                                                                 : result.failure.text));
    }
    return result.status == StoreStatus::done;
}

// Returns the intact rows of one of the runtime's own types, by key.
std::map<std::string, StoreRow> read_records(Store& store, std::string_view type)
{
    auto const listed = wait_for_store<ListResult>(max_wait_for_records, [&](auto done) {
        list_records(store, {std::string(type), {}}, done);
    });
    std::map<std::string, StoreRow> rows;
    for (std::size_t at = 0; is_read(listed) && at < listed.keys.size(); ++at) {
        if (listed.keys[at].type != type) {
            break;
        }
        auto found = wait_for_store<LoadResult>(
            max_wait_for_records, [&](auto done) { store.read(listed.keys[at], done); });
        if (is_read(found) && found.row.checksum == checksum_of(found.row.bytes)) {
            rows.emplace(listed.keys[at].key, std::move(found.row));
        }
    }
    return rows;
}

// Returns the first key of each type that has state, or nothing if a part of the store is away.
std::optional<std::map<std::string, std::string>> find_stored_types(Store& store)
{
    std::map<std::string, std::string> first_keys;
    // Appending the lowest character that text can hold skips all further rows of a type.
    for (std::string from = "\1";;) {
        auto const page = wait_for_store<ListResult>(
            max_wait_for_types, [&](auto done) { store.list({from, {}}, 1, done); });
        if (page.keys.empty() || page.keys[0].type < from) {
            return page.status == StoreStatus::done ? std::optional(first_keys) : std::nullopt;
        }
        if (!is_runtime_row_type(page.keys[0].type)) {
            first_keys.emplace(page.keys[0].type, page.keys[0].key);
        }
        from = page.keys[0].type + '\1';
    }
}

// Removes the type arguments from a name such as `shop.Cell[i64]`, as `@name` expects.
std::string written_name(std::string_view name)
{
    return std::string(name.substr(0, name.find('[')));
}

std::string module_of(std::string_view name)
{
    return written_name(name).substr(0, written_name(name).rfind('.'));
}

class StoreFit {
public:
    StoreFit(Store& store, std::string program)
        : program_(std::move(program)), programs_(read_records(store, program_row_type))
    {
        for (auto& [key, row] : read_records(store, schema_type)) {
            last_rank_ = std::max(last_rank_, row.revision);
            Schema stored{schema::parse(row.bytes)};
            versions_[stored.name()].push_back({stored, std::move(row)});
        }
        if (auto listed = find_stored_types(store)) {
            stored_types_ = *std::move(listed);
        } else {
            for (auto const& entry : versions_) {
                stored_types_[entry.first];
            }
        }
        for (GrainType const* const type : program_grain_types()) {
            if (type->persist != Persist::never) {
                own_types_.emplace(type->name, type);
            }
        }
        for (auto const& [type, json] : published_schemas()) {
            own_schemas_.push_back({schema::parse(json)});
        }
    }

    std::set<std::string> find_misfits() const
    {
        std::set<std::string> lines;
        for (Schema const& own : own_schemas_) {
            for (Misfit const& one : compare_with_earlier_versions(own)) {
                lines.insert(fmt::format("{}: {}", one.place, one.text));
            }
        }
        for (auto const& [name, key] : stored_types_) {
            for (auto const& [own, type] : own_types_) {
                if (is_unread(name) && is_new(own) && may_be_renamed(name, own)) {
                    lines.insert(describe_renamed_type(name, own));
                }
            }
        }
        return lines;
    }

    bool is_store_new() const { return programs_.empty() && stored_types_.empty(); }

    void warn_of_unread_state(Log& log) const
    {
        for (auto const& [name, key] : stored_types_) {
            auto const is_other_program_with_type = [&](auto const& entry) {
                return entry.first != program_ && has_type(entry.second, name);
            };
            auto const own = own_types_.find(name);
            if (is_unread(name) && std::ranges::none_of(programs_, is_other_program_with_type)) {
                log.write(LogLevel::warning,
                          fmt::format("the store has grains of type '{0}', which this program does "
                                      "not know: their state is not read. If the grain has another "
                                      "name now, write @name(\"{1}\") before it. If not, write "
                                      "@ignores(\"{0}\") before any grain",
                                      name, written_name(name)));
            } else if (own != own_types_.end() && !key.empty() &&
                       own->second->key_text(key).empty()) {
                log.write(LogLevel::warning,
                          fmt::format("the store has grains of type '{}' under keys that no longer "
                                      "match the type of its key: their state is not read",
                                      name));
            }
        }
    }

    void record(Store& store, RowTime now) const
    {
        publish_schemas(store, now, last_rank_ + 1);
        List<String> names;
        for (auto const& entry : own_types_) {
            names.push(String(entry.first));
        }
        publish_record(store, {std::string(program_row_type), program_}, *encode(names), now);
    }

private:
    struct Version {
        Schema schema;
        StoreRow row;
    };

    static bool has_type(StoreRow const& program, std::string const& name)
    {
        auto const names = decode<List<String>>(program.bytes);
        return names && names->contains(String(name));
    }

    // Rows are converted lazily, so they may come from the newest release, or from the one that has
    // run last after a rollback. A name that both lack was given up in between.
    std::vector<Misfit> compare_with_earlier_versions(Schema const& own) const
    {
        auto const found = versions_.find(own.name());
        auto const is_own = [&](Version const& one) { return one.schema.facts == own.facts; };
        auto const is_instance = [&](auto& one) { return written_name(one.first) == own.name(); };
        if (found == versions_.end() || std::ranges::any_of(found->second, is_own) ||
            std::ranges::none_of(stored_types_, is_instance)) {
            return {};
        }
        auto const newest = std::ranges::max_element(found->second, {}, [](Version const& one) {
            return std::pair(one.row.revision, one.row.stored_at);
        });
        auto const last_run = std::ranges::max_element(
            found->second, {}, [](Version const& one) { return one.row.stored_at; });
        // A release that only repeats the names of the last one has renamed nothing.
        auto const changes =
            compare_layouts(last_run->schema.state(), own.state(), LayoutUse::state);
        bool const adds_name = std::ranges::count(changes, LayoutDifference::Kind::added,
                                                  &LayoutDifference::kind) != 0;
        std::vector<Misfit> all;
        for (Version const& version : found->second) {
            auto pairs = bind_shared_arguments(version.schema, own);
            pairs.emplace_back(version.schema, own);
            for (auto const& [before, now] : pairs) {
                if (find_key_misfits(version.schema, newest->schema).empty()) {
                    std::ranges::move(find_key_misfits(before, now), std::back_inserter(all));
                }
                if ((adds_name && &version == &*newest) || &version == &*last_run) {
                    std::ranges::move(find_renames(before, now), std::back_inserter(all));
                    std::ranges::move(find_table_misfits(before, now), std::back_inserter(all));
                }
            }
        }
        return all;
    }

    bool is_unread(std::string const& name) const
    {
        return !own_types_.contains(name) &&
               std::ranges::none_of(own_schemas_,
                                    [&](Schema const& own) { return own.ignores(name); });
    }

    // A type that a later release has replaced on purpose is not new after a rollback. A grain that
    // is written in C++ has no schema, and so could not declare that it is no rename.
    bool is_new(std::string const& own) const
    {
        auto const is_replaced = [&](auto& entry) { return entry.second[0].schema.ignores(own); };
        return !stored_types_.contains(own) && !versions_.contains(own) &&
               !schema_of(written_name(own)).empty() &&
               std::ranges::none_of(versions_, is_replaced);
    }

    // Any other unknown type belongs to another program, or was given up by an earlier release.
    bool may_be_renamed(std::string const& stored, std::string const& own) const
    {
        if (shown_name(stored) == shown_name(own) && module_of(stored) != module_of(own)) {
            return true;
        }
        if (auto const record = programs_.find(program_); record != programs_.end()) {
            return has_type(record->second, stored);
        }
        auto const former = versions_.find(written_name(stored));
        return module_of(stored) == module_of(own) && former != versions_.end() &&
               std::ranges::any_of(former->second, [&](Version const& one) {
                   return one.schema.facts.at("state") ==
                          schema::parse(schema_of(written_name(own))).at("state");
               });
    }

    static std::string describe_renamed_type(std::string const& stored, std::string const& own)
    {
        return fmt::format(
            "{0}: is stored but unknown, and {1} is new. If it was renamed, {2}. If not, write "
            "@ignores(\"{0}\") before that grain",
            stored, own,
            written_name(stored) == written_name(own)
                ? "restore the names of its type arguments"
                : fmt::format("write @name(\"{}\") before the new grain", written_name(stored)));
    }

    std::string const program_;
    std::map<std::string, StoreRow> const programs_; // by name
    std::map<std::string, std::vector<Version>> versions_;
    std::uint32_t last_rank_ = 0;
    std::map<std::string, std::string> stored_types_; // with their first key, if it is known
    std::map<std::string, GrainType const*> own_types_;
    std::vector<Schema> own_schemas_;
};

} // namespace

void require_fitting_store(Log& log, Store& store, std::string const& address,
                           std::string const& program, RowTime now)
{
    StoreFit const fit(store, program);
    if (std::set<std::string> const misfits = fit.find_misfits(); !misfits.empty()) {
        throw StoreError(fmt::format("this program does not fit its store, and has not changed it"
                                     "\n{}",
                                     fmt::join(misfits, "\n")));
    }
    if (fit.is_store_new()) {
        auto const [engine, location] = resolve_store_address(address, program);
        log.write(LogLevel::info,
                  fmt::format("starting on the new, empty store '{}'",
                              engine.kind == StoreKind::file
                                  ? std::filesystem::absolute(location).string()
                                  : store_without_passwords(location).value_or("")));
    }
    fit.warn_of_unread_state(log);
    fit.record(store, now);
}

} // namespace janus::detail
