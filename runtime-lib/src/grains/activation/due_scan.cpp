#include "activation/due_scan.hpp"

#include <algorithm>
#include <vector>

#include <janus/spawn.hpp>

#include "activation/grain_host.hpp"
#include "activation/part_kind.hpp"
#include "activation/scan_cursor.hpp"
#include "actor/lifecycle.hpp"
#include "commit/grain_bugs.hpp"
#include "message/runtime.hpp"
#include "store/store_call.hpp"

namespace janus::detail {

namespace {

constexpr Duration scan_interval = seconds(1);
// A process that has a reminder in memory has usually fired and stored it within this time.
constexpr Duration scan_margin = milliseconds(200);
// One page is read in each interval, which spreads the backlog of a long downtime.
constexpr std::size_t scan_page_size = 4'096;
// While the store is congested, the pages are small, so that reminders are slowed down like sends.
constexpr std::size_t congested_page_size = 32;

using GrainTypes = std::vector<GrainType const*>;

ScanNeed scan_need_of(GrainType const* type)
{
    ScanNeed need = ScanNeed::none;
    for (PartKind const* const kind : part_kinds()) {
        need = std::max(need, kind->scan_need(*type));
    }
    return type->persist == Persist::never ? ScanNeed::none : need;
}

GrainTypes types_to_scan(GrainHost const& host)
{
    GrainTypes types = host.types();
    std::erase_if(types,
                  [](GrainType const* type) { return scan_need_of(type) == ScanNeed::none; });
    return types;
}

class DueScan final : public Body {
public:
    DueScan(GrainHost& host, GrainTypes types) : host_(host), types_(std::move(types)) {}

    std::string_view name() const noexcept override { return "reminder scan"; }
    Behaviour run() override
    {
        while (!host_.is_stopping()) {
            if (Store* const store = try_to_open_store()) {
                if (host_.routes == nullptr && !store->is_shared() && !always_needs_scan(host_)) {
                    co_return; // Every reminder in such a store was set by this process.
                }
                Task<> scanned = scan_page(*store);
                co_await scanned;
            }
            auto sleeping = sleep(scan_interval);
            co_await sleeping;
        }
    }

private:
    Store* try_to_open_store()
    {
        try {
            return &host_.store();
        } catch (StoreError const& error) {
            // A program that cannot open its store usually ends at once, with its own message.
            if (std::exchange(has_failed_to_open_, true)) {
                host_.outage().report_permanent("the scan for reminders", {error.what()});
            }
            return nullptr;
        }
    }

    Task<> scan_page(Store& store)
    {
        GrainTypes types = types_;
        std::erase_if(types, [this](GrainType const* type) {
            return host_.routes != nullptr && !host_.routes->scans_reminders_of(*type);
        });
        if (types.empty() || host_.runtime().should_inject(bugs::forgets_reminder)) {
            co_return;
        }
        std::int64_t const until = wall_milliseconds(current_cell()) - scan_margin.millis();
        bool const is_store_congested = host_.runtime().congested_store.load() != nullptr;
        std::size_t const page_size = is_store_congested ? congested_page_size : scan_page_size;
        ScanCursor::Query const query = cursor_.next_query(until, page_size);
        auto listing = call_store<ListResult>(
            [&](auto done) { store.due(query.from, query.until, query.limit, done); });
        ListResult const page = co_await listing;
        std::vector<StoreKey> const rows = cursor_.advance(page, page_size);
        for (StoreKey const& row : rows) {
            for (GrainType const* const type : types) {
                Task<bool> checking = is_state_of(store, row, *type);
                bool const is_state = co_await checking;
                if (is_state) {
                    host_.note_overdue_row(host_.find(type->name, row.key, {}));
                }
            }
        }
    }

    // A row under a former name (`@was`) counts until the grain is stored under its present name.
    static Task<bool> is_state_of(Store& store, StoreKey const& row, GrainType const& type)
    {
        if (std::ranges::count(type.former_names, row.type) == 0) {
            co_return row.type == type.name;
        }
        auto locating = call_store<LoadResult>(
            [&](auto done) { store.locate({std::string(type.name), row.key}, done); });
        LoadResult const present = co_await locating;
        co_return present.status == StoreStatus::done&& present.row.etag == 0;
    }

    GrainHost& host_;
    GrainTypes const types_;
    ScanCursor cursor_;
    bool has_failed_to_open_ = false;
};

} // namespace

bool always_needs_scan(GrainHost const& host)
{
    return std::ranges::count(host.types(), ScanNeed::always, &scan_need_of) != 0;
}

void start_due_scan(GrainHost& host)
{
    GrainTypes types = types_to_scan(host);
    if (!types.empty()) {
        start_background_scan(host, std::make_unique<DueScan>(host, std::move(types)));
    }
}

void start_background_scan(GrainHost& host, std::unique_ptr<Body> scan)
{
    // It has no number, so that the numbers of the actors of the program do not depend on it.
    Cell& cell = open_cell(host.runtime().allocate_unused_cell(0));
    cell.body = scan.release();
    cell.idleness.store(in_background, std::memory_order_relaxed);
    // Like the other services of the runtime, it is not listed or stopped with the actors.
    cell.owner.store(Owner::supervisor, std::memory_order_relaxed);
    host.runtime().ready(cell);
}

} // namespace janus::detail
