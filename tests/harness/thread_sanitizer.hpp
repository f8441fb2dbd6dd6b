#pragma once
// Configures the thread sanitizer. Include this header in exactly one file of a program. Other
// builds never call these functions.

// libstdc++ updates the reference count of an exception in uninstrumented code, so the final
// release looks unsynchronised.
extern "C" char const* __tsan_default_suppressions();
extern "C" char const* __tsan_default_suppressions()
{
    return "race:^std::__exception_ptr::exception_ptr::_M_release";
}

// The sanitizer would end a forked child that starts threads, which one test of a host does.
extern "C" char const* __tsan_default_options();
extern "C" char const* __tsan_default_options()
{
    return "die_after_fork=0";
}
