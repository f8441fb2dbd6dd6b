// The main function of all test programs. With Catch2 2 this file also holds the whole library,
// which is slow to compile.

#if __has_include(<catch2/catch_session.hpp>)
#include <catch2/catch_session.hpp>
#else
#define CATCH_CONFIG_RUNNER
#include <catch2/catch.hpp>
#endif

#include "thread_sanitizer.hpp"

int main(int argc, char** argv)
{
    Catch::Session session;
#ifdef CATCH_CONFIG_RUNNER
    // A name that selects no test must fail, as it does in version 3.
    session.configData().warnings = Catch::WarnAbout::NoTests;
#endif
    return session.run(argc, argv);
}
