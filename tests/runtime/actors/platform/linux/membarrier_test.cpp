#include <catch2.hpp>

#include <linux/membarrier.h>
#include <sys/syscall.h>
#include <unistd.h>

// The runtime registers early, because registering after threads have started took 10 to 20 ms,
// during which the worker was locked out.
TEST_CASE("the process is already registered for the membarrier of worker takeover", "[scheduler]")
{
    long const offered = ::syscall(SYS_membarrier, MEMBARRIER_CMD_QUERY, 0, 0);
    if (offered > 0 && (offered & MEMBARRIER_CMD_PRIVATE_EXPEDITED) != 0) {
        REQUIRE(::syscall(SYS_membarrier, MEMBARRIER_CMD_PRIVATE_EXPEDITED, 0, 0) == 0);
    }
}
