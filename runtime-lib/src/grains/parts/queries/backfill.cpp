#include "parts/queries/backfill.hpp"

#include <fmt/format.h>

#include <janus/spawn.hpp>

#include "activation/due/due_scan.hpp"
#include "message/runtime.hpp"
#include "parts/queries/row_columns.hpp"
#include "store/key_hash.hpp"
#include "store/store_call.hpp"
#include "store/view/view_script.hpp"

namespace janus::detail {

namespace {

// A query that finds its index incomplete waits for longer than this; see `readiness_timeout`.
constexpr Duration backfill_interval = seconds(1);
// The schema is checked rarely, because a missing permission lasts, and because an index is only
// lost when another version of the program starts.
constexpr Duration schema_check_interval = seconds(60);

class Backfill final : public Body {
public:
    Backfill(GrainHost& host, GrainType const& type) : host_(host), type_(type) {}

    std::string_view name() const noexcept override { return "backfill"; }
    Behaviour run() override
    {
        while (!host_.is_stopping()) {
            Store* const store = try_to_open_store();
            if (store != nullptr && host_.routes == nullptr && !store->is_shared()) {
                co_return; // Every row in such a store was written by this process.
            }
            if (store != nullptr && is_responsible()) {
                Task<> updating = update_schema(*store);
                co_await updating;
                FindIncomplete search;
                Task<bool> filling = fill_all(*store, search);
                co_await filling;
                Task<> retrying = retry_failed(*store);
                co_await retrying;
            } else {
                schema_check_ = {};
            }
            auto sleeping = sleep(backfill_interval);
            co_await sleeping;
        }
    }

private:
    // By default, a check is due at once, and also removes the objects of other versions.
    struct SchemaCheck {
        Duration due;
        UpdateSchema request;
    };

    // The first grain that is activated reports the error.
    Store* try_to_open_store()
    try {
        return &host_.store();
    } catch (StoreError const&) {
        return nullptr;
    }

    bool is_responsible() const
    {
        return !host_.is_stopping() &&
               (host_.routes == nullptr || host_.routes->is_first_scanner_of(type_));
    }
    Duration now() const { return nanoseconds(host_.runtime().clock().boot_nanoseconds()); }

    Task<> update_schema(Store& store)
    {
        if (now() < schema_check_.due) {
            co_return;
        }
        auto updating = call_view(store, {view_, schema_check_.request});
        ViewResult const result = co_await updating;
        if (result.status == StoreStatus::done) {
            schema_check_ = {now() + schema_check_interval, {.only_adds = true}};
        } else if (result.refusal == ViewResult::Refusal::name_taken) {
            // The view is created last, so the indexes are up to date.
            schema_check_ = {now() + schema_check_interval, {.only_adds = true}};
            host_.report_once(LogLevel::warning, describe_name_clash(view_));
        } else if (result.refusal == ViewResult::Refusal::forbidden) {
            schema_check_.due = now() + schema_check_interval;
            host_.report_once(
                LogLevel::warning,
                fmt::format("the indexes or the view of {} cannot be created; `janusc schema sql` "
                            "prints their statements. {}",
                            type_.name, result.failure.text));
        }
    }

    // Each run of the program tries the failed rows once, because it may contain the fix.
    Task<> retry_failed(Store& store)
    {
        if (!failed_search_) {
            co_return;
        }
        Task<bool> filling = fill_all(store, *failed_search_);
        bool const has_finished = co_await filling;
        if (has_finished) {
            failed_search_.reset();
        }
    }

    // Fills the rows that `search` finds, advances `search`, and yields whether it has reached the
    // end. After each page it pauses for as long as the page has taken, so that it leaves the store
    // at least half of the time.
    Task<bool> fill_all(Store& store, FindIncomplete& search)
    {
        search.limit = scan_page_rows(store.shard_count());
        while (is_responsible() && host_.runtime().congested_store.load() == nullptr) {
            Duration const start = now();
            auto searching = call_view(store, {view_, search});
            ViewResult const found = co_await searching;
            if (found.status != StoreStatus::done && schema_check_.request.only_adds) {
                schema_check_ = {}; // a failover may have lost an index
            }
            if (found.rows.empty()) {
                co_return found.status == StoreStatus::done;
            }
            Task<bool> filling = fill_page(store, found.rows);
            bool const is_filled = co_await filling;
            if (!is_filled || found.rows.size() < search.limit) {
                co_return is_filled;
            }
            search.after = found.rows.back().key;
            auto pausing = sleep(now() - start);
            co_await pausing;
        }
        co_return false;
    }

    // Yields false if the store has failed. A row that is skipped here keeps its columns, so the
    // next pass finds it again.
    Task<bool> fill_page(Store& store, std::vector<ViewResult::Row> const& rows)
    {
        std::vector<std::string> keys;
        for (ViewResult::Row const& row : rows) {
            keys.push_back(row.key);
        }
        auto reading = read_rows(host_, type_, keys);
        std::vector<LoadResult> results = co_await reading;
        FillColumns fill;
        bool has_read_all = true;
        for (std::size_t i = 0; i < keys.size(); ++i) {
            StoreRow& row = results[i].row;
            if (results[i].status == StoreStatus::done) {
                fill.rows.push_back({keys[i], row.etag, row.write_id, {}});
                fill.rows.back().columns = compute_columns(host_, type_, keys[i], std::move(row));
            } else if (results[i].failure.is_row_specific) {
                host_.outage().report_permanent(std::string(type_.name) + type_.key_text(keys[i]),
                                                results[i].failure);
            } else {
                has_read_all = false;
            }
        }
        auto filling = call_view(store, {view_, std::move(fill)});
        ViewResult const filled = co_await filling;
        co_return has_read_all&& filled.status == StoreStatus::done;
    }

    GrainHost& host_;
    GrainType const& type_;
    GrainView const& view_ = type_.exposed->view;
    SchemaCheck schema_check_{};
    // The position of the retry among the failed rows. It is empty once all have been retried.
    std::optional<FindIncomplete> failed_search_ =
        FindIncomplete{.after = {}, .lists_failed = true};
};

} // namespace

void start_backfills(GrainHost& host)
{
    for (GrainType const* const type : host.types()) {
        if (type->exposed != nullptr) {
            start_background_scan(host, std::make_unique<Backfill>(host, *type));
        }
    }
}

} // namespace janus::detail
