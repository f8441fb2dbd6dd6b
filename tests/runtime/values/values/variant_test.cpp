// Checks that Variant and Option manage the lifetimes of their contents correctly.

#include <catch2.hpp>

#include <memory>

#include <janus/values.hpp>

namespace variant_test {

using janus::Option;
using janus::Variant;

// A program built with clang may call a runtime built with g++, so both compilers must pass these
// types in the same registers. For a case in which g++ 12.2 does not, see
// tests/upstream/gcc_and_clang_pass_a_constrained_type_differently.sh.
static_assert(std::is_trivially_copyable_v<Variant<int, double>>);
static_assert(std::is_trivially_copyable_v<Option<long>>);
static_assert(!std::is_trivially_copyable_v<Variant<int, janus::String>>);
static_assert(sizeof(Variant<int, char>) == 8 && sizeof(Option<int>) == 8);
static_assert(!std::is_copy_constructible_v<Variant<int, std::unique_ptr<int>>>);
static_assert(!std::is_copy_constructible_v<Option<std::unique_ptr<int>>>);

struct Tree {
    Variant<int, std::unique_ptr<Tree>> content;
    Option<std::unique_ptr<Tree>> next;
};

TEST_CASE("a variant copies and moves and destroys the case it holds", "[values]")
{
    using Shared = std::shared_ptr<int>;
    auto const counted = std::make_shared<int>(1);
    {
        Variant<int, Shared> one = counted;
        Variant<int, Shared> two;
        CHECK((two.index() == 0 && janus::get<0>(two) == 0 && one != two));
        two = one;
        CHECK((counted.use_count() == 3 && one == two));
        Variant<int, Shared> const three = std::move(one);
        two = 5;
        CHECK(counted.use_count() == 2);
        CHECK(janus::get_if<Shared>(&two) == nullptr);
        CHECK(*janus::get_if<Shared>(&three) == counted);
    }
    CHECK(counted.use_count() == 1);
}

TEST_CASE("a variant or an option may be given a part of itself", "[values]")
{
    Tree tree{std::make_unique<Tree>(Tree{7, {}}), std::make_unique<Tree>(Tree{8, {}})};
    tree.content = std::move(janus::get<1>(tree.content)->content);
    tree.next = std::move((*tree.next)->next);
    CHECK(janus::get<0>(tree.content) == 7);
    CHECK(tree.next.is_none());
}

} // namespace variant_test
