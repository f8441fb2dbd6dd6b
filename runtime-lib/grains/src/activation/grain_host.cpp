// Implements the index of names, and the GrainHost that owns its shards.

#include "activation/grain_host.hpp"

#include <algorithm>
#include <functional>
#include <utility>

#include <fmt/format.h>

#include <janus/detail/grain/grain_body.hpp>
#include <janus/grain.hpp>
#include <janus/mailbox.hpp>
#include <janus/spawn.hpp>
#include <janus/values/panic.hpp>

#include "activation/grain_types.hpp"
#include "activation/incarnation.hpp"
#include "activation/part_kind.hpp"
#include "activation/store_fit.hpp"
#include "actor/cold_state.hpp"
#include "actor/lifecycle.hpp"
#include "commit/grain_bugs.hpp"
#include "commit/grain_metrics.hpp"
#include "message/node_directory.hpp"
#include "message/runtime.hpp"
#include "message/signal.hpp"
#include "store/hashes.hpp"
#include "store/purging.hpp"
#include "store/store_decorators.hpp"
#include "store/tables.hpp"
#include "store/view/view_request.hpp"

namespace janus::detail {

// -- NameTable

NameTable::~NameTable()
{
    for (NameRecord* const name : by_generation_) {
        delete name;
    }
}

std::uint32_t NameTable::shard_of(GrainType const& type, std::string_view key) noexcept
{
    // This hash has no seed, because the shard decides the generation and the order of the records.
    std::hash<std::string_view> const hash;
    return (hash(key) * 31 + hash(type.name)) % shards;
}

NameRecord* NameTable::find_known(GrainType const& type, std::string_view key)
{
    if (auto const known = by_identity_.find(Identity{type.name, key});
        known != by_identity_.end()) {
        return *known;
    }
    if (std::ranges::count(archived_types_, type.name, &GrainType::name) != 0) {
        if (auto archived = archive_.find(type.name, key)) {
            return &add(type, *std::move(archived));
        }
    }
    return nullptr;
}

NameRecord& NameTable::find(GrainType const& type, std::string key)
{
    if (NameRecord* const known = find_known(type, key)) {
        return *known;
    }
    if (next_generation_ % range == range - 1) {
        panic("P004", "this process has used two billion different grains and must be restarted");
    }
    return add(type, {next_generation_++, 0, {}, std::move(key)});
}

NameRecord& NameTable::find(std::uint32_t generation)
{
    if (auto const known = by_generation_.find(generation); known != by_generation_.end()) {
        return **known;
    }
    NameArchive::Entry archived = archive_.find(generation).value();
    GrainType const* const type =
        *std::ranges::find(archived_types_, archived.type, &GrainType::name);
    return add(*type, std::move(archived));
}

NameRecord& NameTable::add(GrainType const& type, NameArchive::Entry entry)
{
    auto* const name =
        new NameRecord{{}, &type, std::move(entry.key), entry.generation, entry.number};
    by_generation_.insert(name);
    by_identity_.insert(name);
    mark_inactive(*name);
    return *name;
}

void NameTable::mark_inactive(NameRecord& name)
{
    if (inactive_.size() >= limit_) {
        archive_inactive();
    }
    inactive_.insert(&name);
}

void NameTable::archive_inactive()
{
    std::vector<NameArchive::Entry> entries;
    for (NameRecord const* const name : inactive_) {
        entries.push_back(
            {name->generation, name->number, std::string(name->type->name), name->key});
        if (std::ranges::count(archived_types_, name->type) == 0) {
            archived_types_.push_back(name->type);
        }
    }
    if (!archive_.add(entries)) {
        limit_ *= 2;
        return;
    }
    limit_ = GrainThresholds::max_inactive_names();
    for (NameRecord* const name : std::exchange(inactive_, {})) {
        by_generation_.erase(name);
        by_identity_.erase(name);
        delete name;
    }
}

// -- GrainHost

namespace {

// Closes a cell that has neither a message nor a signal. The caller holds the shard's lock, which a
// sender takes when it finds the cell closed. That sender thus posts to the grain's next cell
// before it continues, so that its signals and messages keep their order.
bool try_close(Cell& cell)
{
    Signal* no_signal = nullptr;
    if (!cell.signal_list.compare_exchange_strong(no_signal, no_signals, std::memory_order_acq_rel,
                                                  std::memory_order_relaxed)) {
        return false;
    }
    std::uintptr_t empty = 0;
    if (!cell.inbox.compare_exchange_strong(empty, closed, std::memory_order_acq_rel,
                                            std::memory_order_relaxed)) {
        cell.signal_list.store(nullptr, std::memory_order_release);
        return false;
    }
    return true;
}

// Throws StoreError if the node cannot know the time.
void compare_clocks(Store& store, Runtime& runtime)
{
    if (!runtime.should_inject(bugs::trusts_machine_clock)) {
        store.watch_clock(runtime.clock());
    }
    Duration const period = runtime.get<PurgePeriod>().length();
    if (std::string const problem = runtime.clock().start_problem(period); !problem.empty()) {
        throw StoreError(problem);
    }
}

} // namespace

GrainHost::GrainHost(Runtime& runtime, Stores* stores, std::string where, std::string program)
    : runtime_(runtime), stores_(stores), store_address_(std::move(where)),
      program_(std::move(program)), outage_(runtime), archive_([this](std::string const& problem) {
          report_once(LogLevel::warning, problem + "; they stay in memory until TMPDIR or /var/tmp "
                                                   "is a writable folder with free space");
      })
{
    for (std::uint32_t shard = 0; shard < NameTable::shards; ++shard) {
        shards_.emplace_back(archive_, shard);
    }
}

// The cells outlive their grains, so they get their own generations back.
GrainHost::~GrainHost()
{
    store_gates_.close();
    runtime_.grains = nullptr;
    runtime_.slots.set<GrainHost>(nullptr);
    for (NameTable& shard : shards_) {
        for (NameRecord const* const name : shard.records()) {
            if (auto const* const activation = name->state_as<GrainActivation>()) {
                activation->cell().generation.store(activation->former_generation(),
                                                    std::memory_order_release);
            }
        }
    }
}

std::vector<GrainType const*> GrainHost::types() const
{
    return runtime_.types != nullptr ? runtime_.types->grains : program_grain_types();
}

Address GrainHost::find(std::string_view type, std::string key, Protocols const& protocols)
{
    if (key.size() > max_grain_key_bytes) {
        return {};
    }
    bool is_foreign = routes != nullptr;
    bool const is_for_runtime = protocols.size() == 1 && protocols[0]->is_for_runtime;
    for (GrainType const* const known : types()) {
        if (known->name == type &&
            (is_for_runtime || takes_all(protocols_of(*known->kind), protocols)) &&
            !known->key_text(key).empty()) {
            return find(*known, std::move(key));
        }
        is_foreign = is_foreign && known->name != type;
    }
    GrainType const* const foreign = is_foreign ? foreign_types_.find_or_add(type) : nullptr;
    return foreign != nullptr ? find(*foreign, std::move(key)) : Address{};
}

GrainType const* find_grain_type(GrainHost const& host, std::string_view name)
{
    std::vector<GrainType const*> const types = host.types();
    auto const found = std::ranges::find(types, name, &GrainType::name);
    return found != types.end() ? *found : nullptr;
}

GrainType const& GrainHost::type_of(Address grain)
{
    return *inspect(grain.generation, [](NameRecord const& name) { return name.type; });
}

GrainName GrainHost::name_of(std::uint32_t generation)
{
    return inspect(generation,
                   [](NameRecord const& name) { return GrainName{name.type->name, name.key}; });
}

std::string GrainHost::text_of(std::uint32_t generation)
{
    GrainType const& type = type_of({.generation = generation});
    return std::string(shown_name(type.name)) + type.key_text(name_of(generation).key);
}

bool GrainHost::lacks_store(std::uint32_t generation)
{
    return outage_.has_retries() &&
           outage_.is_away(StoreAccess::write, store_shard_of(*this, name_of(generation).key)) &&
           type_of({.generation = generation}).persist != Persist::never;
}

Cell* GrainHost::congested_store_of(std::uint32_t generation)
{
    Cell* const own = store_gates_[store_shard_of(*this, name_of(generation).key)].congested_cell();
    return own != nullptr ? own : store_gates_.stalled_lookups().congested_cell();
}

void GrainHost::tell(Address grain, GrainControl note)
{
    post_call(grain, make_call([note = std::move(note)](Cell& cell) {
                  activation_of(cell).route()->on_control(note);
              }));
}

void GrainHost::accept_transferred(Address grain, OwnedEnvelope message)
{
    post_call(grain, make_call([message = std::move(message)](Cell& cell) mutable {
                  activation_of(cell).route()->accept_transferred(std::move(message));
              }));
}

// The cell is woken because it may already have decided to wait.
bool GrainHost::try_intercept(Cell& cell, Envelope& request)
{
    GrainActivation& grain = activation_of(cell);
    if (!grain.is_active() || !grain.incarnation().try_intercept(request)) {
        return false;
    }
    wake(cell);
    return true;
}

std::string GrainHost::name_of_request(Envelope& call)
{
    return kind_for_request(call)->name_of_call(call);
}

// A full shard passes new names on to the next, so that keys with the same hash cannot exhaust it.
Address GrainHost::find(GrainType const& type, std::string key)
{
    std::uint32_t const home = NameTable::shard_of(type, key);
    for (std::uint32_t step = 0; step < NameTable::shards; ++step) {
        NameTable& shard = shards_[(home + step) % NameTable::shards];
        LockGuard const guard(shard.lock);
        if (!shard.is_full()) [[likely]] {
            return address_of_name(shard, shard.find(type, std::move(key)));
        }
        if (NameRecord* const known = shard.find_known(type, key)) {
            return address_of_name(shard, *known);
        }
    }
    report_once(LogLevel::error, "this process has used two billion different grains, so it shuts "
                                 "down and must be started again");
    runtime_.root_failed();
    runtime_.request_end();
    NameTable& shard = shards_[home];
    LockGuard const guard(shard.lock);
    return address_of_name(shard, shard.find(type, std::move(key)));
}

Address GrainHost::find(std::uint32_t generation, bool for_message)
{
    NameTable& shard = shards_[NameTable::shard_of(generation)];
    LockGuard const guard(shard.lock);
    Address const found = address_of_name(shard, shard.find(generation));
    // Releasing a cell needs this lock, so a closed inbox here means that the node is ending.
    bool const stops = (found.cell->inbox.load(std::memory_order_acquire) & closed) != 0;
    return for_message && stops ? Address{} : found;
}

// Gives the grain a cell if it has none. The caller holds the shard's lock.
Address GrainHost::address_of_name(NameTable& shard, NameRecord& name)
{
    if (auto const* const activation = name.state_as<GrainActivation>()) {
        return address_of(activation->cell());
    }
    Cell& made = cell_of_kind(open_cell(runtime_), *name.type->kind);
    made.owner.store(Owner::grain, std::memory_order_relaxed);
    made.phase.store(Phase::inactive, std::memory_order_relaxed);
    if (name.number == 0) {
        name.number = made.number.load(std::memory_order_relaxed);
    }
    made.number.store(name.number, std::memory_order_relaxed);
    auto activation = std::make_unique<GrainActivation>(*this, *name.type, name.key, made);
    made.generation.store(name.generation, std::memory_order_release);
    cold_state_of(made).grain = activation.get();
    if (auto* const hibernation = std::get_if<std::unique_ptr<Hibernation>>(&name.state)) {
        activation->resume(std::move(*hibernation));
    } else if (auto* const alarm = std::get_if<std::unique_ptr<PendingAlarm>>(&name.state)) {
        activation->resume(std::move(*alarm));
    } else if (auto* const location = std::get_if<std::unique_ptr<CachedLocation>>(&name.state)) {
        activation->route()->resume(std::move(*location));
        --cached_location_count_;
    }
    name.state = std::move(activation);
    shard.mark_active(name);
    cell_count_.fetch_add(1, std::memory_order_relaxed);
    // The first turn parks the cell, so that a message can wake it.
    runtime_.ready(made);
    return address_of(made);
}

bool GrainHost::is_under_memory_pressure() noexcept
{
    return (cell_count_.load(std::memory_order_relaxed) > GrainThresholds::max_cells.as_signed() ||
            memory_guard.is_short() || runtime_.should_inject(Faults::Site::memory_pressure)) &&
           runtime_.observer() == nullptr && !is_stopping();
}

bool GrainHost::try_release(Cell& cell, std::function<NameRecord::State()> const& pack)
{
    // An observer may still ask for the cell's counters.
    if (runtime_.observer() != nullptr) {
        return false;
    }
    std::uint32_t const generation = cell.generation.load(std::memory_order_relaxed);
    std::unique_ptr<GrainActivation> activation;
    {
        NameTable& shard = shards_[NameTable::shard_of(generation)];
        LockGuard const guard(shard.lock);
        if (!try_close(cell)) {
            return false;
        }
        NameRecord& name = shard.find(generation);
        activation = std::get<std::unique_ptr<GrainActivation>>(std::exchange(name.state, {}));
        if (pack) {
            name.state = pack();
            if (name.state_as<CachedLocation>() != nullptr) {
                ++cached_location_count_;
            }
        } else if (!is_stopping()) { // archiving the name would be wasted during shutdown
            shard.mark_inactive(name);
        }
    }
    cell_count_.fetch_sub(1, std::memory_order_relaxed);
    cell.generation.store(activation->former_generation(), std::memory_order_release);
    dispose(cell, ExitReason{});
    return true;
}

namespace {

// Only an `@atomic` arm can call `enlist` or assign a `@unique` field.
void require_support_for_transactions(Store const& store,
                                      std::vector<GrainType const*> const& types)
{
    for (GrainType const* const type : types) {
        if (!type->atomic_messages.empty() && !store.has_one_database()) {
            throw StoreError(fmt::format(
                "the grain type {} handles {} in an `@atomic` arm, but Citus supports neither "
                "transactions across grains nor `@unique`\n"
                "Use plain PostgreSQL. Or use `post` or a workflow instead of `enlist`, and a "
                "grain for each value instead of `@unique`.",
                type->name, type->atomic_messages.front()));
        }
    }
}

} // namespace

Store& GrainHost::store()
{
    if (is_client(runtime_)) {
        throw StoreError("a client has no access to the store");
    }
    LockGuard const guard(store_lock_);
    if (!store_) {
        std::unique_ptr<Store> opened = stores_ != nullptr ? stores_->open(store_address_, program_)
                                                           : open_store(store_address_, program_);
        compare_clocks(*opened, runtime_);
        if (stores_ == nullptr) { // a simulation may link types that it never activates
            require_support_for_transactions(*opened, types());
        }
        StoreFeatures const features = opened->features();
        if (std::ranges::any_of(types(), &GrainType::exposed)) {
            if (features.views == nullptr) {
                throw StoreError("the store's engine does not support `@index` and `@column`\n"
                                 "Choose another engine with --store.");
            }
            features.views->require_utf8();
        }
        if (features.diagnosis != nullptr) {
            features.diagnosis->set_log(runtime_.log());
            features.diagnosis->exit_when_replaced(runtime_.log());
        }
        RowTime const now(runtime_.clock().wall_nanoseconds() / 1'000'000);
        if (stores_ == nullptr && opened->is_shared()) {
            require_fitting_store(runtime_.log(), *opened, store_address_, program_, now);
        }
        if (std::ranges::any_of(types(), &GrainType::has_tables)) {
            if (features.tables != nullptr) {
                features.tables->allow_tables();
            } else if (stores_ == nullptr) {
                throw StoreError("the store's engine does not support `Table`\n"
                                 "Choose another engine with --store.");
            }
        }
        // Edits share their format with tables, so release 0.2.0 opens no store that has any.
        may_store_edits = features.tables != nullptr && features.tables->may_have_tables();
        // Loading or rewriting a state takes up to five times its size.
        max_state_bytes = std::min(features.max_state_bytes,
                                   static_cast<std::size_t>(runtime_.memory_limit_bytes) / 8);
        lock_term = routes == nullptr ? features.lock_term : nullptr;
        store_gates_.set_shard_count(opened->shard_count());
        store_ = std::move(opened);
        if (routes != nullptr) {
            store_.reset(fenced_ = new FencedStore(std::move(store_)));
        }
        if (Faults* const faults = runtime_.faults()) {
            store_ = make_faulty(std::move(store_), *faults);
        }
        if (stores_ != nullptr && store_->is_shared()) {
            publish_schemas(*store_, now);
        }
        // The backfill does this too, but a short program could end before the backfill has run.
        for (GrainType const* const type : types()) {
            if (type->exposed != nullptr && routes == nullptr && store_->is_shared()) {
                store_->features().views->use_view({type->exposed->view, UpdateSchema{}},
                                                   [](ViewResult const&) {});
            }
        }
        on_store_opened(*store_);
    }
    return *store_;
}

FencedStore& GrainHost::shared_store()
{
    store();
    return *fenced_;
}

std::uint64_t GrainHost::lossy_timeline() const noexcept
{
    return fenced_ != nullptr ? fenced_->lossy_timeline.load() : 0;
}

void GrainHost::report_once(LogLevel level, std::string line)
{
    LockGuard const guard(reported_lock_);
    auto const [reported, is_new] = reported_.insert(std::move(line));
    if (is_new) {
        runtime_.log().write(level, *reported);
    }
}

void GrainHost::release(StoreKey key)
{
    LockGuard const guard(store_lock_);
    if (store_) {
        store_->release(std::move(key));
    }
}

void GrainHost::for_each_cell(std::function<void(Cell&)> const& visit)
{
    for (NameTable& shard : shards_) {
        LockGuard const guard(shard.lock);
        for (NameRecord const* const name : shard.records()) {
            if (auto const* const activation = name->state_as<GrainActivation>()) {
                visit(activation->cell());
            }
        }
    }
}

std::vector<std::uint32_t> GrainHost::hibernating()
{
    std::vector<std::uint32_t> found;
    for (NameTable& shard : shards_) {
        LockGuard const guard(shard.lock);
        for (NameRecord const* const name : shard.records()) {
            if (name->state_as<Hibernation>() != nullptr) {
                found.push_back(name->generation);
            }
        }
    }
    return found;
}

void GrainHost::forget_if(std::uint32_t shard_number, NameFilter const& is_forgotten)
{
    NameTable& shard = shards_[shard_number];
    std::vector<NameRecord::State> forgotten; // destroyed after the lock has been released
    LockGuard const guard(shard.lock);
    for (NameRecord* const name : shard.records()) {
        if (std::holds_alternative<std::monostate>(name->state) || !is_forgotten(*name)) {
            continue;
        }
        JANUS_ASSERT(name->state_as<GrainActivation>() == nullptr);
        if (name->state_as<Hibernation>() != nullptr) {
            runtime_.get<GrainMetrics>().grains.add(-1, name->type->name);
        } else if (name->state_as<CachedLocation>() != nullptr) {
            --cached_location_count_;
        }
        forgotten.push_back(std::exchange(name->state, {}));
        shard.mark_inactive_quickly(*name);
    }
}

void forget_grains_if(GrainHost& host, NameFilter const& is_forgotten)
{
    for (std::uint32_t shard = 0; shard < NameTable::shards; ++shard) {
        host.forget_if(shard, is_forgotten);
    }
}

void GrainHost::sweep(std::int64_t elapsed_milliseconds)
{
    auto const sweep = make_call([=](Cell& cell) {
        GrainActivation& grain = activation_of(cell);
        if (grain.is_active() && !has_message(cell) &&
            milliseconds(elapsed_milliseconds) >= grain.incarnation().idle().timeout_at()) {
            grain.request_deactivation(DeactivationReason::idle);
        }
    });
    for_each_cell([&](Cell& cell) { post_call(address_of(cell), sweep); });
    for (std::uint32_t const generation : hibernating()) {
        post_call(find(generation, /*for_message=*/false), sweep);
    }
}

void GrainHost::note_overdue_row(Address grain)
{
    if (routes != nullptr) {
        tell(grain, {GrainControl::overdue});
    } else {
        post_call(grain, make_call([](Cell& cell) { activation_of(cell).note_overdue_row(); }));
    }
}

void GrainHost::close()
{
    completions_.close();
    lock_term = nullptr;
    std::unique_ptr<Store> store;
    {
        LockGuard const guard(store_lock_);
        store = std::move(store_);
    }
}

GrainHost& host_of(Runtime& runtime) noexcept
{
    return runtime.get<GrainHost>();
}

std::size_t store_shard_of(GrainHost& host, std::string_view key)
{
    return shard_of(key, host.store_gates().shard_count());
}

} // namespace janus::detail
