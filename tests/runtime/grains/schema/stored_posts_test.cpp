#include "delivery/stored_posts.hpp"

#include <catch2.hpp>

namespace {

struct FieldCounter {
    template <class Field> void operator&(Field const&) { ++count; }
    int count = 0;
};

template <class Record> int count_stored_fields()
{
    FieldCounter counter;
    Record().serialize(counter, 0);
    return counter.count;
}

} // namespace

// Janus 0.1 refuses the row of a grain with `@evolve(.refuse)` if one of these has a further field.
// versions/janus_upgrade shows that too, but is too slow for CI.
TEST_CASE("the records of posts have only the fields that allow a rollback of Janus")
{
    CHECK(count_stored_fields<janus::detail::StoredPosts>() == 8);
    CHECK(count_stored_fields<janus::detail::StoredPost>() == 5);
    CHECK(count_stored_fields<janus::detail::StoredMessage>() == 4);
    CHECK(count_stored_fields<janus::detail::PostOrigin>() == 2);
    CHECK(count_stored_fields<janus::detail::PostMark>() == 2);
    CHECK(count_stored_fields<janus::detail::StoredReply>() == 3);
    CHECK(count_stored_fields<janus::detail::KeyedReply>() == 2);
}
