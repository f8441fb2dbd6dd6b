#include "activation/types/schemas.hpp"

#include <map>

#include <janus/grain.hpp>

#include "activation/grain_host.hpp"
#include "schema/migration_rules.hpp"
#include "schema/schema.hpp"
#include "schema/state_types.hpp"
#include "seams/lock.hpp"
#include "store/checksum.hpp"

namespace janus {

namespace {

std::vector<std::pair<std::string_view, std::string_view>>& program_schemas()
{
    static std::vector<std::pair<std::string_view, std::string_view>> all; // written before `main`
    return all;
}

// The schema of a grain without rows, or of the first revision of a generic grain, serves only to
// compute layouts.
bool is_published(std::string_view json)
{
    return json.find(R"("unpublished": true)") == json.npos;
}

// `arguments` is the end of a name such as `shop.Cell[i64, String]`, from the opening bracket on.
// Returns whether the schema describes all of them.
bool bind_type_arguments(schema::Schema& generic, std::string_view arguments)
{
    for (auto const& parameter : generic.type_arguments()) {
        arguments.remove_prefix(arguments.starts_with('[') ? 1 : 2);
        schema::json::object const& known = parameter.value().as_object();
        auto const found = std::ranges::find_if(known, [&](auto const& one) {
            std::string const name(one.key());
            return arguments.starts_with(name + ", ") || arguments == name + ']';
        });
        if (found == known.end()) {
            return false;
        }
        generic.bind(parameter.key(), found->key());
        arguments.remove_prefix(found->key().size());
    }
    return true;
}

std::map<detail::GrainType const*, detail::StateTypes> compute_state_types()
{
    std::map<detail::GrainType const*, detail::StateTypes> all;
    for (detail::GrainType const* const type : detail::program_grain_types()) {
        for (auto const& [name, json] : program_schemas()) {
            if (name == type->name || name == type->name.substr(0, type->name.find('['))) {
                schema::Schema described{schema::parse(json)};
                // Each module that instantiates a generic grain has a schema with its arguments.
                // There is none for an instance that C++ code has made.
                if (name != type->name &&
                    bind_type_arguments(described, type->name.substr(name.size()))) {
                    all.erase(type);
                }
                all.try_emplace(type, described);
            }
        }
    }
    return all;
}

// After a rollback, the tools must use the names of the version that runs again.
void renew_if_superseded(Store& store, StoreWrite write, RowTime published_at)
{
    constexpr std::size_t max_versions = 10'000;
    StoreKey const first{write.key.type, write.key.key.substr(0, write.key.key.rfind(' ') + 1)};
    store.list_type(first, max_versions, [&store, write, first, published_at](ListResult found) {
        for (std::size_t i = 0; i < found.times.size(); ++i) {
            if (found.keys[i].type == first.type && found.keys[i].key.starts_with(first.key) &&
                found.times[i].stored_at > published_at) {
                return store.commit(write, [](CommitResult) {});
            }
        }
    });
}

} // namespace

detail::StateTypes const* detail::state_types_of(GrainType const& type)
{
    static auto const* const all = new auto(compute_state_types()); // `exit` leaves workers running
    auto const found = all->find(&type);
    return found == all->end() ? nullptr : &found->second;
}

GrainSchema::GrainSchema(std::string_view type, std::string_view json)
{
    program_schemas().emplace_back(type, json);
}

std::string_view detail::schema_of(std::string_view type)
{
    for (auto const& [known, json] : program_schemas()) {
        if (known == type && is_published(json)) {
            return json;
        }
    }
    return {};
}

void detail::publish_schemas(Store& store, std::int64_t now_milliseconds)
{
    for (auto const& [type, json] : program_schemas()) {
        if (!is_published(json)) {
            continue;
        }
        StoreWrite write;
        write.bytes = json;
        write.checksum = checksum_of(json);
        write.key = {std::string(schema_type),
                     std::string(type) + ' ' + std::to_string(write.checksum)};
        write.stored_at = RowTime(now_milliseconds);
        store.load(write.key, [&store, write](LoadResult found) mutable {
            if (found.status != StoreStatus::done) {
                return;
            }
            write.expect_etag = found.row.etag;
            write.epoch = found.row.epoch;
            if (found.row.bytes == write.bytes && found.row.checksum == write.checksum) {
                renew_if_superseded(store, std::move(write), found.row.stored_at);
            } else { // a damaged record is replaced
                store.commit(std::move(write), [](CommitResult) {});
            }
        });
    }
}

bool detail::may_lack_step(GrainType const& type, StoreRow const& row)
{
    if (!row.has_fields() || row.revision >= type.revision) {
        return false;
    }
    StateTypes const* const types = state_types_of(type);
    return types != nullptr && !has_all_steps(*types, row.revision);
}

// Reads the history of one type. Checks that arrive meanwhile share its requests and their outcome.
class detail::ReleaseHistories::Entry {
public:
    explicit Entry(GrainType const& type)
        : types_(*state_types_of(type)),
          prefix_(std::string(type.name.substr(0, type.name.find('['))) + ' ')
    {}

    void check(Store& store, std::uint32_t revision, std::function<void(StepCheck)> done)
    {
        bool is_first = false;
        {
            LockGuard const guard(lock_);
            waiters_.emplace_back(revision, std::move(done));
            is_first = pending_ == 0 && !is_known_;
            pending_ += is_first ? 2 : 1;
        }
        if (is_first) {
            list(store, prefix_);
        }
        end_request();
    }

private:
    using Waiters = std::vector<std::pair<std::uint32_t, std::function<void(StepCheck)>>>;

    void list(Store& store, std::string from)
    {
        constexpr std::size_t page = 256;
        StoreKey const first{std::string(schema_type), std::move(from)};
        store.list_type(first, page, [this, &store](ListResult found) {
            std::erase_if(found.keys, [&](StoreKey const& key) {
                return key.type != schema_type || !key.key.starts_with(prefix_);
            });
            bool const has_more = found.keys.size() == page;
            {
                LockGuard const guard(lock_);
                note(found.status, found.failure);
                pending_ += found.keys.size() + (has_more ? 1 : 0);
            }
            for (StoreKey const& key : found.keys) {
                store.read(key, [this](LoadResult const& read) { add(read); });
            }
            if (has_more) {
                list(store, found.keys.back().key + '\0');
            }
            end_request();
        });
    }

    void add(LoadResult const& read)
    {
        {
            LockGuard const guard(lock_);
            note(read.status, read.failure);
            if (read.status == StoreStatus::done && read.row.has_state) {
                parse(read.row);
            }
        }
        end_request();
    }

    void parse(StoreRow const& row)
    try {
        is_damaged_ = is_damaged_ || row.checksum != checksum_of(row.bytes);
        history_.add({schema::parse(row.bytes)});
    } catch (std::exception const&) {
        is_damaged_ = true;
    }

    void note(StoreStatus status, StoreFailure const& failure)
    {
        if (failure.is_row_specific) {
            is_damaged_ = true;
        } else if (status != StoreStatus::done) {
            outcome_ = {StoreStatus::unavailable, failure};
        }
    }

    void end_request()
    {
        std::vector<StepCheck> results;
        Waiters waiters;
        {
            LockGuard const guard(lock_);
            if (--pending_ != 0) {
                return;
            }
            waiters.swap(waiters_);
            for (auto const& [revision, done] : waiters) {
                results.push_back(judge(revision));
            }
            is_known_ = outcome_.status == StoreStatus::done && !is_damaged_;
            outcome_ = {};
            is_damaged_ = false;
        }
        for (std::size_t i = 0; i < waiters.size(); ++i) {
            waiters[i].second(std::move(results[i]));
        }
    }

    StepCheck judge(std::uint32_t revision) const
    {
        if (outcome_.status != StoreStatus::done) {
            return outcome_;
        }
        return {.problem = is_damaged_ ? "it is of an older revision, and a damaged schema in the "
                                         "store may hide its step; see `janusc state verify`"
                                       : find_missing_step(types_, revision, history_)};
    }

    StateTypes const& types_;
    std::string const prefix_; // of the keys of the schemas
    Lock lock_;
    ReleaseHistory history_;
    StepCheck outcome_;       // of the requests in progress
    std::size_t pending_ = 0; // the requests to the store, and the calls of `check` in progress
    bool is_damaged_ = false;
    bool is_known_ = false;
    Waiters waiters_;
};

struct detail::ReleaseHistories::State {
    Lock lock;
    std::map<GrainType const*, Entry> entries;
};

detail::ReleaseHistories::ReleaseHistories() : state_(std::make_unique<State>()) {}
detail::ReleaseHistories::~ReleaseHistories() = default;

void detail::ReleaseHistories::check(Store& store, GrainType const& type, std::uint32_t revision,
                                     std::function<void(StepCheck)> done)
{
    Entry* entry = nullptr;
    {
        LockGuard const guard(state_->lock);
        entry = &state_->entries.try_emplace(&type, type).first->second;
    }
    entry->check(store, revision, std::move(done));
}

} // namespace janus
