#include "placement/row_handover.hpp"

#include <fmt/format.h>

#include "commit/store_retry.hpp"
#include "task/completion.hpp"

namespace janus::detail {

namespace {

// A tool that still waits has repeated its request by then.
constexpr Duration handover_request_lifetime = seconds(3);

} // namespace

RowHandover::RowHandover(RouteContext& context, std::uint64_t epoch, std::uint64_t tool)
    : context_(context), epoch_(epoch), tool_(tool),
      deadline_(context.now() + handover_request_lifetime)
{}

bool RowHandover::poll()
{
    if (!task_) {
        task_.emplace(run());
    }
    return task_->poll();
}

// A claim whose outcome is unknown could still succeed during the next activation, so it is
// repeated until the row has another epoch.
PolledTask<> RowHandover::run()
{
    context_.runtime().log().write(LogLevel::warning,
                                   fmt::format("cluster: `janusc state` takes the row of {}; calls "
                                               "to it fail until the command has ended",
                                               context_.grain.text()));
    StoreRetry retry(context_.grain, StoreAccess::read);
    for (;;) {
        auto claiming = context_.claim_row({row_of(context_.grain), context_.self, epoch_, tool_});
        LoadResult const result = co_await claiming;
        bool const is_still_owned = result.status == StoreStatus::done &&
                                    result.row.owner == context_.self && result.row.epoch == epoch_;
        if (!is_still_owned && !is_transient(result)) {
            co_return;
        }
        auto waiting = context_.back_off(retry, result.failure);
        co_await waiting;
    }
}

} // namespace janus::detail
