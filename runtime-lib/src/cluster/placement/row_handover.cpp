#include "placement/row_handover.hpp"

#include <fmt/format.h>

#include "activation/types/type_names.hpp"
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
    for (std::string_view const name : context_.grain.type().former_names) {
        if (type_known_as(context_.placement.host, name) == &context_.grain.type()) {
            auto giving = give_former_row(name);
            co_await giving;
        }
    }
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

// If this fails, the tool asks again.
PolledTask<> RowHandover::give_former_row(std::string_view type)
{
    StoreKey const key{std::string(type), context_.grain.key()};
    Completion<LoadResult> reading(context_.cell());
    context_.placement.host.store().locate(key, reading.callback());
    LoadResult const found = co_await reading;
    if (found.status == StoreStatus::done && found.row.owner == context_.self) {
        auto claiming = context_.claim_row({key, context_.self, found.row.epoch, tool_});
        co_await claiming;
    }
}

} // namespace janus::detail
