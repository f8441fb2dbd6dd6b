// Queries the running workflows that may be waiting in `step.until`, one page at a time, and sends
// each the command `test_condition`. Failed commands are repeated with backoff.
#include "workflows/condition_scan.hpp"

#include <janus/actor_ref.hpp>
#include <janus/detail/node/run_on.hpp>
#include <janus/spawn.hpp>
#include <janus/values/comparison/hash.hpp>
#include <janus/workflow.hpp>

#include "activation/due_work.hpp"
#include "activation/grain_host.hpp"
#include "message/runtime.hpp"
#include "message/timer.hpp"
#include "node/node.hpp"
#include "queries/query.hpp"
#include "seams/backoff.hpp"
#include "store/grain_thresholds.hpp"
#include "store/view/columns.hpp"
#include "task/until.hpp"
#include "workflows/workflows.hpp"

namespace janus::detail {

namespace {

constexpr Duration condition_scan_interval = seconds(1);
// A row that is damaged must not keep the scan busy.
constexpr Duration max_condition_retry_delay = minutes(10);
constexpr Duration condition_test_timeout = seconds(10);
// The pause after a batch is the batch's duration times this factor, and at most
// `condition_scan_interval`.
constexpr std::int64_t condition_scan_pause_factor = 3;
// Repeated passes rarely find anything, so they get only about one per cent of the time.
constexpr std::int64_t condition_repeat_factor = 25;
constexpr Duration max_condition_repeat_interval = minutes(1);

Behaviour request_condition_test(Address target, std::function<void(bool)> report)
{
    ActorRef<WorkflowCommand> const grain(target);
    WorkflowCommand command{WorkflowCommand::test_condition};
    auto asking = grain.ask(std::move(command), condition_test_timeout);
    Result<bool> const outcome = co_await asking;
    report(outcome.is_ok());
}

class ConditionScan final : public Body {
public:
    ConditionScan(GrainHost& host, GrainType const& type) : host_(host), type_(type) {}

    std::string_view name() const noexcept override { return "condition scan"; }
    Behaviour run() override
    {
        while (!host_.is_stopping() && !has_nothing_to_find()) {
            if (host_.runtime().is_starting) {
                auto starting = sleep(startup_poll_interval);
                co_await starting;
                continue;
            }
            Duration const start = now();
            choose_pass();
            bool has_advanced = false;
            if (pass_ && host_.runtime().congested_store.load() == nullptr) {
                Task<bool> advancing = advance(*pass_);
                has_advanced = co_await advancing;
            }
            auto sleeping =
                sleep(has_advanced ? std::min((now() - start) * condition_scan_pause_factor,
                                              condition_scan_interval)
                                   : coalesced_pause(host_.runtime(), condition_scan_interval));
            co_await sleeping;
        }
    }

private:
    struct Pass {
        std::uint64_t membership;
        Duration started_at;
        std::vector<std::size_t> tested_before = {}; // the sorted hashes of keys that need no test
        std::vector<std::size_t> seen = {};
        Duration repeat_at = {};
        Option<ViewRow> last_row = {};
        bool is_complete = false;
        std::deque<std::string> failed_keys = {};
        std::size_t keys_to_retry = 0; // before the next delay
        Duration retry_at = {};
        RetryBackoff backoff{condition_scan_interval, max_condition_retry_delay};
    };

    Duration now() const { return nanoseconds(host_.runtime().clock().boot_nanoseconds()); }
    std::uint64_t membership() const
    {
        return host_.routes != nullptr ? host_.routes->membership_version() : 0;
    }
    bool is_responsible() const
    {
        return host_.routes == nullptr || host_.routes->is_first_scanner_of(type_);
    }
    // Every row in a private store was written by this version.
    bool has_nothing_to_find() const
    try {
        return host_.routes == nullptr && !host_.store().is_shared();
    } catch (StoreError const&) {
        return false; // the first grain that is activated reports the error
    }
    std::size_t column_named(std::string_view name) const
    {
        std::span const columns = type_.exposed->view.columns;
        return static_cast<std::size_t>(std::ranges::find(columns, name, &ViewColumn::name) -
                                        columns.begin());
    }

    // Without a cluster, another version may use the store unnoticed, so the passes repeat. It
    // cannot change the rows of an earlier pass, because this process owns them.
    void choose_pass()
    {
        if (!is_responsible()) {
            pass_.reset();
        } else if (!pass_ || (pass_->is_complete && pass_->membership != membership())) {
            pass_.emplace(Pass{membership(), now()});
        } else if (host_.routes == nullptr && pass_->is_complete && now() >= pass_->repeat_at) {
            pass_->started_at = now();
            pass_->is_complete = false;
            pass_->last_row = none;
            pass_->tested_before = std::exchange(pass_->seen, {});
            std::ranges::sort(pass_->tested_before);
        }
    }

    // Handles one batch, and yields whether the next may follow soon.
    Task<bool> advance(Pass& pass)
    {
        std::vector<std::string> keys;
        if (!pass.is_complete) {
            Task<bool> reading = read_page(pass, keys);
            if (bool const is_read = co_await reading; !is_read) {
                co_return false;
            }
        } else {
            take_failed_keys(pass, keys);
        }
        Task<> testing = test_conditions(keys, pass.failed_keys);
        co_await testing;
        co_return !pass.is_complete || pass.keys_to_retry != 0;
    }

    // The column has the step's name in the version that has entered it, which may be another.
    bool may_be_condition(std::string_view name) const
    {
        auto const& steps = workflow_type_of(type_)->table.steps;
        auto const known = std::ranges::find(steps, name, &WorkflowStep::name);
        return known == steps.end() || !known->was.empty() || known->kind == StepKind::until;
    }

    // A stuck workflow needs no help, because it keeps trying.
    Task<bool> read_page(Pass& pass, std::vector<std::string>& keys)
    try {
        Query<ColumnValue, ViewRow> query;
        query.equals = std::string("Running");
        query.limit = GrainThresholds::due_batch_size.as_signed();
        query.after = pass.last_row;
        auto querying =
            query_rows(type_, find_index(type_.exposed->view, "status").value(), std::move(query));
        Result<std::vector<ViewRow>, Error> const page = co_await querying;
        if (page.is_error()) {
            co_return false;
        }
        for (ViewRow const& row : *page) {
            auto const* const step = std::get_if<std::string>(&row.values[column_named("step")]);
            if (step == nullptr || !may_be_condition(*step)) {
                continue;
            }
            pass.seen.push_back(SeededHash()(row.key));
            if (!std::ranges::binary_search(pass.tested_before, pass.seen.back())) {
                keys.push_back(row.key);
            }
        }
        pass.is_complete = page->size() < GrainThresholds::due_batch_size();
        if (pass.is_complete) {
            pass.tested_before = std::vector<std::size_t>();
            pass.repeat_at = now() + std::max(repetitions_.next_without_jitter(),
                                              (now() - pass.started_at) * condition_repeat_factor);
        } else {
            pass.last_row = page->back();
        }
        co_return true;
    } catch (StoreError const&) {
        co_return false;
    }

    void take_failed_keys(Pass& pass, std::vector<std::string>& keys) const
    {
        if (pass.keys_to_retry == 0 && now() >= pass.retry_at) {
            pass.keys_to_retry = pass.failed_keys.size();
            pass.retry_at = now() + pass.backoff.next(host_.runtime().random());
        }
        for (; pass.keys_to_retry != 0 && keys.size() < GrainThresholds::due_batch_size();
             --pass.keys_to_retry) {
            keys.push_back(std::move(pass.failed_keys.front()));
            pass.failed_keys.pop_front();
        }
    }

    Task<> test_conditions(std::vector<std::string>& keys, std::deque<std::string>& failed_keys)
    {
        if (host_.runtime().is_stopping()) {
            co_return;
        }
        std::vector<Completion<bool>> const outcomes(keys.size());
        for (std::size_t i = 0; i < keys.size(); ++i) {
            // The address is empty if only another version can read the key.
            if (Address const grain = host_.find(type_.name, keys[i], {}); grain.cell != nullptr) {
                start_function(host_.runtime(),
                               request_condition_test(grain, outcomes[i].callback()),
                               /*is_background=*/true);
            } else {
                outcomes[i].callback()(true);
            }
        }
        Deadline const deadline = deadline_in(2 * condition_test_timeout.millis());
        for (std::size_t i = 0; i < keys.size(); ++i) {
            auto waiting = outcomes[i].wait(deadline);
            if (bool const is_done = co_await waiting; !is_done || !outcomes[i].result()) {
                failed_keys.push_back(std::move(keys[i]));
            }
        }
    }

    GrainHost& host_;
    GrainType const& type_;
    std::optional<Pass> pass_; // empty while another node is responsible
    RetryBackoff repetitions_{condition_scan_interval, max_condition_repeat_interval};
};

} // namespace

void start_condition_scans(GrainHost& host)
{
    for (GrainType const* const type : host.types()) {
        if (WorkflowType const* const workflow = workflow_type_of(*type);
            workflow != nullptr &&
            std::ranges::count(workflow->table.steps, StepKind::until, &WorkflowStep::kind) != 0) {
            start_background_scan(host, std::make_unique<ConditionScan>(host, *type));
        }
    }
}

} // namespace janus::detail
