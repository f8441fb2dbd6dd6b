#include "peer/pacing.hpp"

#include "scheduler/this_thread.hpp"

namespace janus::detail {

bool Pacing::try_yield(Cell& cell)
{
    Worker* const worker = this_thread().worker;
    if (worker != nullptr) {
        worker->push_back(cell);
    }
    return worker != nullptr;
}

bool Pacing::waits_for_more(Cell& cell, std::size_t unwritten)
{
    Worker* const worker = this_thread().worker;
    std::int64_t const now = cell.runtime->elapsed_nanoseconds();
    if (worker == nullptr || worker->is_empty() || unwritten >= std::size_t{128} << 10 ||
        now - written_ > 300'000) {
        written_ = now;
        return false;
    }
    return try_yield(cell);
}

void Pacing::poll(Cell& cell, Stream* stream)
{
    Runtime& runtime = *cell.runtime;
    Worker* const worker = this_thread().worker;
    if (stream == nullptr || worker == nullptr || !worker->is_empty()) {
        return;
    }
    polling_.with([&](auto has_time) {
        return stream->poll(
            [&] { return has_time() && cell.signals.load() == nullptr && !runtime.has_shared(); });
    });
}

} // namespace janus::detail
