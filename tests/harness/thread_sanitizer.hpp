#pragma once
// Suppresses a false positive of the thread sanitizer. libstdc++ updates the reference count of an
// exception in uninstrumented code, so the final release looks unsynchronised. Include this header
// in exactly one file of a program.

#if defined(__SANITIZE_THREAD__)
extern "C" char const* __tsan_default_suppressions();
extern "C" char const* __tsan_default_suppressions()
{
    return "race:^std::__exception_ptr::exception_ptr::_M_release";
}
#endif
