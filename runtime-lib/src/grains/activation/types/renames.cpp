#include "activation/types/renames.hpp"
#include "activation/grain_host.hpp"
#include "activation/types/schemas.hpp"
#include "message/runtime.hpp"
#include <algorithm>
#include <utility>

namespace janus::detail {

namespace {

// A process relies on what it has read for this time, and so a new name is not used any sooner.
constexpr Duration rename_cache_time = seconds(1);
// A record that seems younger may have been written just now, by a machine with another clock.
constexpr Duration min_age_of_announced_rename = seconds(10);
// A listing continues into the rows of other types, which most programs would read in vain.
constexpr std::size_t rename_page_size = 16;

bool declares_name(GrainType const& type, std::string_view name)
{
    return type.name == name || std::ranges::count(type.former_names, name) != 0;
}

} // namespace

RenameKeys renames_in(std::span<GrainType const* const> program)
{
    RenameKeys keys;
    for (GrainType const* const type : program) {
        if (type->persist != Persist::never && !copies_former_rows(*type, program)) {
            std::string_view next = type->name;
            for (std::string_view const former : type->former_names) {
                keys.insert(std::string(former) + '\n' + std::string(std::exchange(next, former)));
            }
        }
    }
    return keys;
}

bool copies_former_rows(GrainType const& type, std::span<GrainType const* const> program)
{
    return std::ranges::any_of(type.former_names, [&](std::string_view name) {
        return std::ranges::any_of(program, [&](GrainType const* other) {
            return other != &type && declares_name(*other, name);
        });
    });
}

std::vector<std::string_view> names_after(std::vector<std::string_view> names,
                                          RenameKeys const& keys,
                                          std::span<GrainType const* const> program)
{
    auto const given = std::ssize(names);
    for (std::size_t i = 0; i < names.size(); ++i) {
        std::string const prefix = std::string(names[i]) + '\n';
        for (auto key = keys.lower_bound(prefix); key != keys.end() && key->starts_with(prefix);
             ++key) {
            std::string_view const next = std::string_view(*key).substr(prefix.size());
            auto const declares = [next](GrainType const* type) {
                return declares_name(*type, next);
            };
            if (std::ranges::count(names, next) == 0 && std::ranges::none_of(program, declares)) {
                names.push_back(next);
            }
        }
    }
    return std::vector<std::string_view>(names.rbegin(), names.rend() - given);
}

std::vector<std::string_view> declared_names_of(GrainType const& type)
{
    std::vector<std::string_view> names{type.name};
    names.insert(names.end(), type.former_names.begin(), type.former_names.end());
    return names;
}

struct Renames::Refresh {
    Store& store;
    Duration fresh_until;
    RenameKeys unrecorded;
    std::vector<Store::Listed> waiters; // guarded by `lock_`
};

Duration Renames::now() const
{
    return nanoseconds(host_.runtime().clock().boot_nanoseconds());
}

Duration Renames::wall_now() const
{
    return nanoseconds(host_.runtime().clock().wall_nanoseconds());
}

bool Renames::is_fresh(Store const& store) const
{
    return !store.is_shared() || now().millis() < fresh_until_ms_;
}

void Renames::refresh(Store& store, Store::Listed done)
{
    if (is_fresh(store)) {
        return done({StoreStatus::done});
    }
    SharedRefresh begun;
    {
        LockGuard const guard(lock_);
        if (running_ == nullptr || now() >= running_->fresh_until) {
            running_ = begun = std::make_shared<Refresh>(
                Refresh{store, now() + rename_cache_time, renames_in(host_.types()), {}});
        }
        running_->waiters.push_back(std::move(done));
    }
    if (begun != nullptr) {
        list_from({std::string(rename_row_type), {}}, begun);
    }
}

void Renames::list_from(StoreKey const& from, SharedRefresh const& refresh)
{
    refresh->store.list_type(from, rename_page_size, [this, refresh](ListResult const& page) {
        if (page.status != StoreStatus::done) {
            return finish(*refresh, page);
        }
        std::size_t at = 0;
        for (; at < page.keys.size() && page.keys[at].type == rename_row_type; ++at) {
            add(*refresh, page.keys[at].key, wall_now() - milliseconds(page.times[at].stored_at));
        }
        if (at == rename_page_size) {
            list_from({page.keys.back().type, page.keys.back().key + '\0'}, refresh);
        } else {
            record_next(refresh);
        }
    });
}

// Another process may be writing the same record. That counts as a transient failure.
void Renames::record_next(SharedRefresh const& refresh)
{
    if (refresh->unrecorded.empty()) {
        return finish(*refresh, {StoreStatus::done});
    }
    StoreKey const key{std::string(rename_row_type), *refresh->unrecorded.begin()};
    auto const proceed = [this, refresh, key](CommitResult result) {
        if (result.status == StoreStatus::done) {
            add(*refresh, key.key, Duration());
            return record_next(refresh);
        }
        if (result.failure.text.empty()) {
            result.failure.text = "another process is recording the new name of a grain type.";
        }
        finish(*refresh, {.failure = result.failure});
    };
    refresh->store.load(key, [this, refresh, key, proceed](LoadResult const& found) {
        if (found.status != StoreStatus::done || found.row.has_state) {
            return proceed({found.status, 0, found.failure});
        }
        refresh->store.commit({.key = key,
                               .expect_etag = found.row.etag,
                               .epoch = found.row.epoch,
                               .stored_at = wall_now().millis()},
                              proceed);
    });
}

void Renames::add(Refresh& refresh, std::string const& key, Duration age)
{
    bool const is_own = refresh.unrecorded.erase(key) != 0;
    LockGuard const guard(lock_);
    if (keys_.insert(key).second && is_own && age < min_age_of_announced_rename) {
        announced_at_ = now() + rename_cache_time;
    }
    has_keys_ = true;
}

void Renames::finish(Refresh& refresh, ListResult const& outcome)
{
    std::vector<Store::Listed> waiters;
    {
        LockGuard const guard(lock_);
        if (outcome.status == StoreStatus::done) {
            fresh_until_ms_ = std::max(fresh_until_ms_.load(), refresh.fresh_until.millis());
        }
        waiters.swap(refresh.waiters);
        if (running_.get() == &refresh) {
            running_.reset();
        }
    }
    for (Store::Listed const& done : waiters) {
        done(outcome);
    }
}

Duration Renames::announced_at() const
{
    LockGuard const guard(lock_);
    return announced_at_;
}

std::vector<std::string_view> Renames::later_names(GrainType const& type) const
{
    if (!has_keys_) {
        return {};
    }
    LockGuard const guard(lock_);
    return names_after(declared_names_of(type), keys_, host_.types());
}

std::vector<std::string_view> Renames::later_names(std::string_view type) const
{
    LockGuard const guard(lock_);
    return names_after({type}, keys_, {});
}

std::span<std::string_view const> Renames::other_names(GrainType const& type)
{
    std::vector<std::string_view> names = later_names(type);
    if (names.empty()) {
        return type.former_names;
    }
    names.insert(names.begin(), type.former_names.begin(), type.former_names.end());
    LockGuard const guard(lock_);
    return *name_lists_.insert(std::move(names)).first;
}

GrainView Renames::view_of(GrainType const& type)
{
    GrainView view = type.exposed->view;
    view.former_types = other_names(type);
    return view;
}

Renames& GrainHost::renames() const noexcept
{
    return runtime_.get<Renames>();
}

} // namespace janus::detail
