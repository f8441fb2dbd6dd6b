#pragma once
// Counts the bytes that this test program holds from `operator new`. Any thread may call these.

#include <cstdint>

namespace footprint {

/// Returns false in a build with a sanitizer, which has its own `operator new`.
bool is_heap_counted();
std::int64_t heap_bytes();
/// Returns the highest `heap_bytes` since the last call.
std::int64_t take_heap_peak();

} // namespace footprint
