// Runs a shop for a simulated week, and checks that its memory and its tables level off.

#include <catch2.hpp>

#include <deque>

#include <janus/grain.hpp>
#include <janus/keyed_ask.hpp>

#include "../tools/sim/sample_cluster.hpp"
#include "heap.hpp"
#include "message/runtime.hpp"
#include "sim/world.hpp"

namespace week_test {

// A customer takes orders with keys, and posts each to a new grain. That order sets a reminder,
// then posts back that it has shipped, and later expires.
struct Customer {
    explicit Customer(std::int64_t) {}
    janus::Behaviour run(janus::Mailbox<std::int64_t>& inbox);
    void on_reminder() { ++statements; }
    std::uint32_t migrate(std::uint32_t revision, janus::OldState const&) { return revision + 1; }
    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& boost::serialization::make_nvp("open_orders", open_orders);
        archive& boost::serialization::make_nvp("statements", statements);
        archive& boost::serialization::make_nvp("profile", profile);
    }

    janus::Set<std::int64_t> open_orders;
    std::int64_t statements = 0;
    janus::String profile; // makes the state so large that it is stored as changes
};

struct Order {
    explicit Order(std::int64_t key) : number(key) {}
    janus::Behaviour run(janus::Mailbox<std::int64_t>& inbox);
    void on_reminder();
    std::uint32_t migrate(std::uint32_t revision, janus::OldState const&) { return revision + 1; }
    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& boost::serialization::make_nvp("customer", customer);
    }

    std::int64_t const number;
    std::int64_t customer = 0;
};

} // namespace week_test

template <> struct janus::actor_traits<week_test::Customer> {
    using message = std::int64_t;
    using key = std::tuple<std::int64_t>;
    static constexpr std::string_view name = "shop.Customer";
    static constexpr bool posts = true;
};

template <> struct janus::actor_traits<week_test::Order> {
    using message = std::int64_t;
    using key = std::tuple<std::int64_t>;
    static constexpr std::string_view name = "shop.Order";
    static constexpr bool posts = true;
    static constexpr std::int64_t expiry_ms = 3'600'000;
};

namespace week_test {

namespace {

using janus::hours;
using janus::detail::GrainType;

constexpr std::int64_t customers = 4;
constexpr std::int64_t orders_per_burst = 32;
constexpr int bursts_per_day = 2;

std::int64_t shipped_orders = 0;

// Finds the type by its name, because each release has its own.
template <class T> janus::ActorRef<std::int64_t> grain_at(std::int64_t key)
{
    janus::detail::Runtime& runtime = janus::detail::current_runtime();
    GrainType const& type =
        **std::ranges::find(runtime.types->grains, janus::actor_traits<T>::name, &GrainType::name);
    return janus::ActorRef<std::int64_t>(
        janus::detail::find_grain(runtime, type, *janus::detail::encode_key(std::tuple{key})));
}

janus::Task<bool> place_order(std::int64_t number)
{
    auto asking = janus::ask_with_key(grain_at<Customer>(number % customers), std::int64_t{number},
                                      janus::to_text(number), janus::seconds(30));
    janus::Result<void> const result = co_await asking;
    co_return result.is_ok();
}

// A node allocates each of its tables of names on first use, which would look like growth.
janus::Task<> touch_name_tables()
{
    for (std::int64_t number = 1; number <= 400; ++number) {
        grain_at<Order>(-number);
    }
    co_return;
}

// Each release raises the revision of both types.
struct Release {
    Release(std::uint32_t revision, bool orders_expire)
    {
        customer.revision = order.revision = revision;
        if (!orders_expire) {
            order.expiry = {};
            order.idle_timeout = hours(24 * 30);
        }
    }

    GrainType customer = janus::detail::grain_type_of<Customer>;
    GrainType order = janus::detail::grain_type_of<Order>;
    janus::detail::ProgramTypes const types{{&customer, &order}, {&janus::detail::number_message}};
};

struct Footprint {
    std::int64_t node_bytes = 0;
    std::int64_t rows = 0;
    std::int64_t row_bytes = 0;
};

// Returns the names of the figures that have grown by more than 15 %. Less is noise, because it
// depends on chance which grains a node hosts.
std::string growth(Footprint const& early, Footprint const& late)
{
    std::string grown;
    for (auto const& [name, figure] :
         {std::pair{"memory", &Footprint::node_bytes}, std::pair{"rows", &Footprint::rows},
          std::pair{"bytes", &Footprint::row_bytes}}) {
        UNSCOPED_INFO(name << ": " << early.*figure << ", then " << late.*figure);
        if (late.*figure > early.*figure + early.*figure * 15 / 100) {
            grown += grown.empty() ? name : std::string(" ") + name;
        }
    }
    return grown;
}

class Shop {
public:
    explicit Shop(bool orders_expire) : orders_expire_(orders_expire), sim_(1, settings()) {}

    void trade_for_a_day()
    {
        for (int burst = 0; burst < bursts_per_day; ++burst) {
            for (std::int64_t i = 0; i < orders_per_burst; ++i) {
                ++orders_;
                REQUIRE(
                    world_.node(world_.living().front()).run([&] { return place_order(orders_); }));
            }
            world_.run_for(hours(24 / bursts_per_day));
        }
        REQUIRE(shipped_orders == orders_);
    }

    // Replaces the nodes one by one. The last one is killed, and the memory that this frees is that
    // of a node, without the simulator's own records.
    Footprint release()
    {
        releases_.emplace_back(releases_.back().order.revision + 1, orders_expire_);
        Footprint footprint = weigh_tables();
        std::vector<std::size_t> const old_nodes = world_.living();
        for (std::size_t const node : old_nodes) {
            if (node == old_nodes.back()) {
                std::int64_t const before = footprint::heap_bytes();
                world_.crash(node);
                footprint.node_bytes = before - footprint::heap_bytes();
            }
            std::size_t const added = world_.start_another({}, &releases_.back().types);
            REQUIRE(world_.run_until_stable());
            world_.node(added).run(touch_name_tables);
            if (node != old_nodes.back()) {
                world_.drain(node);
                REQUIRE(world_.run_until_stable());
            }
        }
        return footprint;
    }

    std::string finish() { return sim_.finish(); }

private:
    world_test::World::Settings settings()
    {
        shipped_orders = 0;
        auto made = world_test::Cluster::settings(2, "none");
        made.types = &releases_.emplace_back(1, orders_expire_).types;
        made.limits.milliseconds = hours(24 * 30).millis();
        made.may_end_first_node = true;
        return made;
    }

    // The table of members is left out, because it takes a month to reach its 128 former members.
    Footprint weigh_tables()
    {
        Footprint footprint;
        for (auto const& [key, row] : world_.store().rows()) {
            ++footprint.rows;
            footprint.row_bytes += std::ssize(key.key) + std::ssize(row.bytes);
        }
        return footprint;
    }

    bool const orders_expire_;
    std::deque<Release> releases_;
    world_test::Cluster sim_;
    world_test::World& world_ = sim_.world;
    janus::detail::IdleSkipper const skipper_{world_, sim_.clock};
    std::int64_t orders_ = 0;
};

} // namespace

janus::Behaviour Customer::run(janus::Mailbox<std::int64_t>& inbox)
{
    for (;;) {
        std::int64_t const order = co_await inbox.next(); // negative if it has shipped
        if (profile.is_empty()) {
            profile = janus::String("x").repeat(2 * janus::large_value);
            janus::grain_remind("statement", hours(24), hours(24));
        }
        if (order > 0) {
            open_orders.insert(order);
            janus::GrainRef<std::int64_t>(grain_at<Order>(order)).post(order % customers);
        } else {
            shipped_orders += open_orders.remove(-order) ? 1 : 0;
        }
    }
}

janus::Behaviour Order::run(janus::Mailbox<std::int64_t>& inbox)
{
    for (;;) {
        customer = co_await inbox.next();
        janus::grain_remind("ship", janus::minutes(30));
    }
}

void Order::on_reminder()
{
    janus::GrainRef<std::int64_t>(grain_at<Customer>(customer)).post(-number);
}

TEST_CASE("the memory and the tables of a service level off within a week", "[footprint]")
{
    Shop shop(true);
    std::vector<Footprint> days;
    while (days.size() < 7) {
        shop.trade_for_a_day();
        days.push_back(shop.release());
    }
    CHECK(growth(days[2], days[6]) == "");
    // A daily release would hide a leak, so the last nodes run for longer.
    for (int day = 0; day < 3; ++day) {
        shop.trade_for_a_day();
    }
    CHECK(growth(days[6], shop.release()) == "");
    CHECK(shop.finish() == "");
}

std::string growth_on_second_day(bool orders_expire)
{
    Shop shop(orders_expire);
    shop.release();
    shop.trade_for_a_day();
    Footprint const first = shop.release();
    shop.trade_for_a_day();
    return growth(first, shop.release());
}

TEST_CASE("the memory and the tables of a service do not grow on its second day", "[footprint]")
{
    CHECK(growth_on_second_day(true) == "");
}

TEST_CASE("the memory and the tables of a service grow if its orders never expire", "[footprint]")
{
    CHECK(growth_on_second_day(false) ==
          (footprint::is_heap_counted() ? "memory rows bytes" : "rows bytes"));
}

} // namespace week_test
