// Tests that undoing a turn is exact and cheap, also after an upgrade that has added a field.
#include <catch2.hpp>

#include <janus/grain.hpp>
#include <janus/keyed_ask.hpp>

#include "../tools/sim/sample_cluster.hpp"
#include "message/runtime.hpp"

namespace undo_test {

using wire_sample::PortMsg;

enum Order : std::int64_t { stock_up, sell, refuse, change_and_refuse, erase_and_refuse };

int decodings = 0;
std::int64_t last_key = 100'000;

// Only version 2 stores the tips.
template <int version> class Shop {
public:
    explicit Shop(std::int64_t) {}

    janus::Behaviour run(janus::Mailbox<PortMsg>& inbox)
    {
        for (;;) {
            PortMsg& message = co_await inbox.next();
            auto& request = janus::as<PortMsg::Count>(message);
            handle(request.by);
            if (request.by >= refuse) {
                request.reply.fail(janus::AskError{janus::AskError::Overloaded{}});
            } else {
                request.reply.send(tips_);
            }
        }
    }
    void on_reminder() {}

    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        decodings += std::is_same_v<Archive, janus::StateReader> ? 1 : 0;
        archive& boost::serialization::make_nvp("products", products_);
        if constexpr (version == 2) {
            archive& boost::serialization::make_nvp("tips", tips_);
        }
    }
    template <class Archive> void janus_session(Archive& archive)
    {
        archive& boost::serialization::make_nvp("visits", visits_);
    }

private:
    void handle(std::int64_t order)
    {
        if (order == stock_up) {
            for (std::int64_t number = 0; number < 200; ++number) {
                products_.set(number, janus::String("x").repeat(50));
            }
            janus::grain_remind("restock", janus::hours(1));
        } else if (order == sell || order == change_and_refuse) {
            products_.remove(2 * ++tips_);
            janus::grain_remind(janus::to_text(++visits_ % 2), janus::hours(1));
        } else if (order == erase_and_refuse) {
            janus::erase();
        }
    }

    janus::HashMap<std::int64_t, janus::String> products_;
    std::int64_t tips_ = 0;
    std::int64_t visits_ = 0;
};

} // namespace undo_test

template <int version> struct janus::actor_traits<undo_test::Shop<version>> {
    using message = wire_sample::PortMsg;
    using key = std::tuple<std::int64_t>;
    static constexpr std::string_view name = "undo_test.Shop";
};

namespace undo_test {

using janus::detail::grain_type_of;

template <int version> janus::detail::ProgramTypes const* program()
{
    static janus::detail::ProgramTypes const types{{&grain_type_of<Shop<version>>},
                                                   {&janus::type_info<PortMsg>::wire}};
    return &types;
}

// Calls the shop with a new key. Yields its tips, or -1 if the call is refused.
template <int version> janus::Task<std::int64_t> place(Order order)
{
    janus::ActorRef<PortMsg> const shop(
        janus::detail::find_grain(janus::detail::current_runtime(), grain_type_of<Shop<version>>,
                                  *janus::detail::encode_key(std::tuple{std::int64_t{1}})));
    auto asking = janus::ask_with_key(shop, PortMsg::Count{order, {}}, janus::to_text(++last_key));
    auto const reply = co_await asking;
    CHECK((reply.is_ok() || reply.error().name() == "Overloaded"));
    co_return reply.is_ok() ? *reply : -1;
}

// Returns what the simulator's own checks report.
std::string refuse_after_upgrade(std::uint64_t seed)
{
    auto settings = world_test::Cluster::settings(2, "none");
    settings.types = program<1>();
    settings.thresholds = janus::detail::DrawnThresholds::invisible;
    world_test::Cluster sim(seed, settings);
    REQUIRE(sim.world.node(0).run([] { return place<1>(stock_up); }) == 0);
    std::vector<std::size_t> const old_nodes = sim.world.living();
    std::size_t const node = sim.world.start_another({}, program<2>());
    REQUIRE(sim.world.run_until_stable());
    for (std::size_t const old : old_nodes) {
        sim.world.drain(old);
        REQUIRE(sim.world.run_until_stable());
    }
    REQUIRE(sim.world.node(node).run([] { return place<2>(change_and_refuse); }) == -1);
    return sim.finish();
}

TEST_CASE("undoing a turn restores a field that an upgrade has added", "[undo]")
{
    // Half of the seeds make the state count as huge.
    for (std::uint64_t seed = 1; seed <= 4; ++seed) {
        CHECK(refuse_after_upgrade(seed) == "");
    }
}

TEST_CASE("only an undone erasure decodes the whole state, or forces a snapshot", "[undo]")
{
    auto settings = world_test::Cluster::settings(2, "none");
    settings.types = program<2>();
    world_test::Cluster sim(1, settings);
    auto const call = [&](Order order) {
        return sim.world.node(0).run([order] { return place<2>(order); });
    };
    auto const row = [&] {
        std::string largest;
        for (auto const& [key, stored] : sim.world.store().rows()) {
            largest = stored.bytes.size() > largest.size() ? stored.bytes : largest;
        }
        return largest;
    };
    call(stock_up);
    std::int64_t tips = call(sell);
    for (Order const order : {refuse, change_and_refuse, erase_and_refuse, change_and_refuse}) {
        CAPTURE(order);
        std::string const before = row();
        decodings = 0;
        CHECK(call(order) == -1);
        CHECK(decodings == (order == erase_and_refuse ? 1 : 0));
        CHECK(call(sell) == ++tips);
        CHECK((order == erase_and_refuse || row().starts_with(before)));
        CHECK(row().size() < before.size() + 500);
    }
    CHECK(sim.finish() == "");
}

} // namespace undo_test
