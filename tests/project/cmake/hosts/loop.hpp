#pragma once

#include <cstdint>

#include <janus/task.hpp>

// Yields twice the number, which the host's event loop computes on its own thread.
janus::Task<std::int64_t> double_in_loop(std::int64_t number);
