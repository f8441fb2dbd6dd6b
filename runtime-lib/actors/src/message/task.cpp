#include <janus/task.hpp>

#include <janus/detail/message/cell.hpp>

#include "scheduler/this_thread.hpp"

namespace janus::detail {

void continue_with(std::coroutine_handle<> caller) noexcept
{
    this_thread().cell->next = caller;
}

} // namespace janus::detail
