// Tests how a node tells a restore from a failover, by the age of the writes that a server lacks.

#include <catch2.hpp>

#include "postgresql/known_writes.hpp"

namespace known_writes_test {

using janus::detail::KnownWrites;
using Loss = KnownWrites::Loss;

janus::detail::WriteMark mark(std::uint64_t count, std::uint64_t slot = 0, std::string type = "t")
{
    return {{janus::detail::Tables::plain(), std::move(type)}, slot, count};
}

// The count rises by one in each second.
KnownWrites written_for(int seconds)
{
    KnownWrites writes;
    for (int second = 1; second <= seconds; ++second) {
        writes.note(mark(static_cast<std::uint64_t>(second)));
        writes.finish_check(janus::seconds(second));
    }
    return writes;
}

TEST_CASE("a loss is old if the lost writes can no longer be written back", "[store]")
{
    CHECK(written_for(600).compare(mark(600), 600) == Loss::none);
    CHECK(written_for(600).compare(mark(600), 599) == Loss::recent);
    CHECK(written_for(600).compare(mark(600), 480) == Loss::recent);
    CHECK(written_for(600).compare(mark(600), 440) == Loss::old);
    CHECK(written_for(600).compare(mark(600), 0) == Loss::old);

    KnownWrites idle = written_for(2);
    for (int second = 3; second < 200; ++second) {
        idle.finish_check(janus::seconds(second));
    }
    CHECK(idle.compare(mark(2), 1) == Loss::old);
}

TEST_CASE("a loss that was tolerated is forgotten", "[store]")
{
    KnownWrites writes = written_for(10);
    writes.note(mark(3, 1));
    writes.note(mark(1, 0, "u"));
    CHECK(writes.newest_of(mark(0).table)->slot == 1);
    CHECK(writes.compare(mark(10), 8) == Loss::recent);
    CHECK(writes.compare(mark(10), 8) == Loss::none);
    CHECK(writes.compare(mark(1, 0, "u"), 0) == Loss::recent);
    CHECK(writes.all().size() == 2);
}

} // namespace known_writes_test
