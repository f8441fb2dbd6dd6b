#include "post_workload.hpp"

#include <set>

#include <fmt/format.h>

#include <janus/keyed_ask.hpp>

#include "../../tools/sim/sample_cluster.hpp"
#include "codec/change_log.hpp"
#include "commit/grain_bugs.hpp"
#include "delivery_ask.hpp"
#include "message/runtime.hpp"
#include "posts/post_messages.hpp"
#include "roles/cluster_member.hpp"
#include "sim/faults/fault_plan.hpp"
#include "sim/faults/sim_faults.hpp"
#include "sim/seeded_random.hpp"
#include "wallet.hpp"

namespace world_test {

janus::ActorRef<std::int64_t> Wallet::at(std::int64_t key)
{
    return janus::ActorRef<std::int64_t>(janus::detail::find_grain(
        janus::detail::current_runtime(), janus::detail::grain_type_of<Wallet>,
        *janus::detail::encode_key(std::tuple{key})));
}

janus::Behaviour Wallet::run(janus::Mailbox<std::int64_t>& inbox)
{
    for (;;) {
        std::int64_t const bits = co_await inbox.next();
        WalletMsg const message = WalletMsg::unpacked(bits);
        if (message.fate == WalletMsg::fills_outbox) {
            for (std::uint32_t i = 0; i < janus::actor_traits<Wallet>::max_outbox_posts; ++i) {
                pay(message.other, WalletMsg::credited);
            }
            continue;
        }
        if (!message.is_deposit) {
            keyed_requests += message.serial;
            pay(message.other, message.fate);
            continue;
        }
        ++balance;
        misplaced += message.serial <= last_serials.get_or(message.other, 0) ? 1 : 0;
        last_serials.set(message.other, message.serial);
        if (message.fate != WalletMsg::credited) {
            pay((key_ + message.serial) % count, WalletMsg::credited);
        }
        if (message.fate == WalletMsg::refused) {
            inbox.acknowledgement().fail(janus::Error("refused"));
        } else if (message.fate == WalletMsg::poisonous) {
            janus::panic("P000", "the deposit is poisonous");
        }
    }
}

void Wallet::pay(std::int64_t payee, std::int64_t fate)
{
    --balance;
    padding = janus::String(std::string(key_ % 2 == 0 ? 4 * janus::large_value : 0, 'x'));
    janus::GrainRef<std::int64_t>(at(payee)).post(WalletMsg{true, key_, fate, ++payments}.packed());
}

namespace {

using janus::detail::PostDelivery;
using janus::detail::StoredPosts;

struct WalletRow {
    std::string key;
    WalletState state = {};
    StoredPosts posts = {};
};

janus::detail::GrainId origin_of(WalletRow const& sender)
{
    janus::String const type(janus::actor_traits<Wallet>::name);
    return {type, janus::Bytes(std::string_view(sender.key))};
}

bool is_credited(std::vector<WalletRow> const& wallets, WalletRow const& sender,
                 janus::detail::PostNumber number)
{
    janus::detail::StoredPost const& post = sender.posts.outbox.at(number);
    auto const receiver = std::ranges::find(wallets, post.receiver.key.view(), &WalletRow::key);
    if (receiver == wallets.end() || post.outcome.is_some()) {
        return false;
    }
    auto const mark = receiver->posts.marks.get_or(origin_of(sender), janus::detail::PostMark{});
    return number < mark.number || (number == mark.number && mark.outcome.is_handled());
}

struct LateDelivery {
    std::int64_t receiver;
    PostDelivery delivery;
    std::size_t failovers = 0; // before the copy was made
};

struct KeyedRequest {
    std::int64_t payer;
    WalletMsg message;
};

class PostWorkload {
public:
    PostWorkload(std::uint64_t seed, std::optional<janus::detail::PlantedBug> planted)
        : random_(janus::detail::mixed(seed + 0x9057)), sim_(seed, choose_settings(planted))
    {
        // Pruning takes a few seconds, so even a run without faults must last that long.
        janus::Duration length = janus::seconds(5);
        for (auto const& fault : janus::detail::plan_faults(world_.settings().faults, seed)) {
            length = std::max(length, fault.time);
        }
        // A failover happens up to two seconds after it was scheduled.
        end_of_faults_ = now() + length + janus::seconds(3);
    }

    std::string run()
    {
        while (is_sound() && (now() < end_of_faults_ || !has_recovered())) {
            start_callers();
            check_money();
            copy_a_delivery();
            pass(janus::milliseconds(100));
            expect(now() < janus::seconds(300), "the nodes have not come together again");
        }
        is_over_ = true;
        world_.heal();
        wait_until_settled();
        repeat_keyed_requests();
        if (is_sound()) { // otherwise the faults may still be ending nodes
            world_.node(world_.living().front()).run([] { return fill_own_outbox(); });
            for (LateDelivery const& late : copies_) {
                world_.node(world_.living().front()).run([&] { return deliver(late); });
            }
        }
        wait_until_settled();
        check_money();
        check_keys();
        std::string const first = problem_.empty() ? world_.violation() : problem_;
        std::string const last = sim_.finish();
        return first.empty() ? last : first;
    }

    std::vector<std::string> log; // of all nodes, with the approximate time of each line

private:
    World::Settings choose_settings(std::optional<janus::detail::PlantedBug> planted)
    {
        static janus::detail::ProgramTypes const types{{&janus::detail::grain_type_of<Wallet>},
                                                       {&janus::detail::number_message}};
        constexpr std::array<std::size_t, 6> sizes{2, 3, 3, 3, 4, 5};
        World::Settings made = Cluster::settings(sizes[random_.below(6)], "none", planted);
        made.thresholds = janus::detail::DrawnThresholds::invisible;
        for (janus::detail::FaultKind const& kind : janus::detail::fault_table()) {
            made.faults.set(kind.name, random_.below(kind.severity == kind.mild ? 2 : 3) == 0);
        }
        made.faults.always = true;
        made.may_end_first_node = true;
        made.types = &types;
        if (!made.faults.has("failover")) { // otherwise the seed decides
            made.replication = janus::detail::Replication::synchronous;
        }
        return made;
    }

    janus::Duration now() { return janus::nanoseconds(sim_.clock.boot_nanoseconds()); }
    std::int64_t below(std::int64_t limit)
    {
        return static_cast<std::int64_t>(random_.below(static_cast<std::uint64_t>(limit)));
    }
    bool is_sound() const { return problem_.empty() && world_.violation().empty(); }
    void expect(bool holds, std::string const& otherwise)
    {
        if (!holds && problem_.empty()) {
            problem_ = otherwise;
        }
    }
    void pass(janus::Duration time)
    {
        world_.run_for(time);
        for (auto const& lines = sim_.log.lines(); log.size() < lines.size();) {
            log.push_back(fmt::format("{:6} ms  {}", now().millis(), lines[log.size()]));
        }
    }
    bool has_recovered()
    {
        return !world_.network().has_cuts() && !world_.store().has_faults() &&
               world_.frozen().empty() && world_.is_stable() &&
               std::ranges::none_of(world_.living(),
                                    [&](auto node) { return world_.store().is_behind(node); });
    }

    std::vector<WalletRow> stored_wallets()
    {
        std::vector<WalletRow> wallets;
        for (auto const& [key, row] : world_.store().rows()) {
            if (key.type == janus::actor_traits<Wallet>::name && row.has_state) {
                std::string bytes = row.bytes;
                janus::detail::fold_changes(bytes);
                WalletRow& wallet = wallets.emplace_back(WalletRow{key.key});
                janus::StateReader reader{std::string_view(bytes)};
                reader.read_field(StoredPosts::tag, wallet.posts);
                reader.read_record(wallet.state);
                expect(!reader.failed(), "the row of a wallet cannot be read");
            }
        }
        return wallets;
    }

    void start_callers()
    {
        for (std::size_t const node : world_.living()) {
            if (world_.member(node).placement().lease.is_held() && callers_.insert(node).second) {
                janus::detail::start_function(world_.node(node).runtime(), call(node), true);
            }
        }
    }

    // Half of the payments go to wallet 0, so that it has more marks than it keeps.
    janus::Behaviour call(std::size_t node)
    {
        while (!is_over_ && !world_.member(node).placement().is_draining) {
            std::int64_t const dice = below(60);
            WalletMsg request;
            request.other = below(2) == 0 ? 0 : below(Wallet::count);
            request.fate = dice == 0   ? WalletMsg::poisonous
                           : dice < 8  ? WalletMsg::refused
                           : dice < 20 ? WalletMsg::passed_on
                                       : WalletMsg::credited;
            if (below(4) == 0) {
                request.serial = 1;
                keyed_.push_back({below(Wallet::count), request});
                for (std::size_t const index : {keyed_.size() - 1, random_.below(keyed_.size())}) {
                    janus::Task<bool> asking = ask_keyed(index);
                    (void)co_await asking;
                }
                continue;
            }
            auto const payer = Wallet::at(below(Wallet::count));
            for (std::int64_t burst = below(8) == 0 ? below(5) : 0; burst > 0; --burst) {
                payer.send(WalletMsg{.other = request.other}.packed());
            }
            auto asking = payer.ask(request.packed(), janus::seconds(3));
            (void)co_await asking;
            if (!copies_.empty() && below(4) == 0) {
                janus::Task<> delivering = deliver(copies_[random_.below(copies_.size())]);
                co_await delivering;
            }
            auto pause = janus::sleep(janus::milliseconds(1 << (2 + below(8))));
            co_await pause;
        }
    }

    janus::Task<bool> ask_keyed(std::size_t index)
    {
        auto asking =
            janus::ask_with_key(Wallet::at(keyed_[index].payer), keyed_[index].message.packed(),
                                janus::to_text(index), janus::seconds(3));
        janus::Result<void> const result = co_await asking;
        co_return result.is_ok();
    }

    // Afterwards every keyed request must have been carried out.
    void repeat_keyed_requests()
    {
        for (std::size_t index = 0; index < keyed_.size() && is_sound(); ++index) {
            bool has_succeeded = false;
            for (int attempt = 0; attempt < 10 && !has_succeeded; ++attempt) {
                pass(janus::seconds(attempt)); // a poisonous post may have filled the outbox
                has_succeeded =
                    world_.node(world_.living().front()).run([&] { return ask_keyed(index); });
            }
            expect(has_succeeded, "a call with a key keeps failing after healing");
        }
    }

    // Makes the delivery that a sender with this row would make.
    void copy_a_delivery()
    {
        std::vector<WalletRow> const wallets = stored_wallets();
        if (wallets.empty()) {
            return;
        }
        WalletRow const& sender = wallets[random_.below(wallets.size())];
        // A server without its standby may hold a commit that the sender would not deliver yet.
        janus::detail::ModelShards const& shards = world_.store().shards();
        if (shards.healthy_time(shards.part_of({"", sender.key})) == janus::Duration() ||
            world_.store().lacks_standby()) {
            return;
        }
        auto const oldest = sender.posts.outbox.first();
        if (oldest.is_none() || std::get<1>(*oldest).outcome.is_some()) {
            return;
        }
        auto const& [number, post] = *oldest;
        PostDelivery delivery{origin_of(sender), sender.posts.clock};
        delivery.lossy_timeline = world_.store().membership().settings.lossy_timeline;
        if (world_.settings().faults.planted == janus::detail::bugs::delivers_unstored_clock) {
            delivery.clock = janus::detail::lowest_number_at(sim_.clock.wall_time());
        }
        delivery.posts.push(janus::detail::DeliveredPost::of(number, post));
        auto const receiver = janus::decode<std::tuple<std::int64_t>>(post.receiver.key.view());
        copies_.push_back(
            {std::get<0>(*receiver), std::move(delivery), world_.store().failovers()});
    }

    // A full wallet that pays itself is the shortest cycle of full outboxes.
    static janus::Task<> fill_own_outbox()
    {
        Wallet::at(1).send(WalletMsg{.other = 1, .fate = WalletMsg::fills_outbox}.packed());
        co_return;
    }

    janus::Task<> deliver(LateDelivery late)
    {
        // Only a node that has outlived a failover can hold an earlier delivery, and such a node
        // records a possible loss before it serves again.
        janus::detail::ModelStore const& store = world_.store();
        if (store.replication == janus::detail::Replication::asynchronous &&
            late.failovers != store.failovers() &&
            late.delivery.lossy_timeline == store.membership().settings.lossy_timeline) {
            co_return;
        }
        janus::ActorRef<PostDelivery> const receiver(Wallet::at(late.receiver).address());
        auto asking = receiver.ask(std::move(late.delivery), janus::seconds(1));
        (void)co_await asking;
    }

    // A sender may back off for a minute, and a poisonous post then needs a few attempts.
    void wait_until_settled()
    {
        auto const has_posts = [](WalletRow const& row) { return row.posts.recover_at != 0; };
        auto const has_many_marks = [](WalletRow const& row) { return row.posts.marks.len() > 8; };
        pass(janus::seconds(4)); // until the last requests have been handled
        for (janus::Duration const limit = now() + janus::seconds(150); is_sound();) {
            std::vector<WalletRow> const wallets = stored_wallets();
            bool const is_delivered = std::ranges::none_of(wallets, has_posts);
            // With this fault, a grain seldom stays active until a query has its reply.
            bool const must_prune = !world_.settings().faults.has("deactivate");
            if (is_delivered && !(must_prune && std::ranges::any_of(wallets, has_many_marks))) {
                return;
            }
            expect(now() < limit, is_delivered ? "marks are not pruned" : "an outbox is stuck");
            // Only an active grain prunes. An empty delivery activates it and changes nothing.
            for (WalletRow const& wallet : wallets) {
                if (is_delivered && has_many_marks(wallet)) {
                    auto const key = janus::decode<std::tuple<std::int64_t>>(wallet.key);
                    world_.node(world_.living().front()).run([&] {
                        return deliver({std::get<0>(*key), {}, world_.store().failovers()});
                    });
                }
            }
            pass(janus::milliseconds(500));
        }
    }

    // At any moment, each coin is in a wallet, or in a post that has not been credited. A returned
    // post becomes a dead letter if its node is lost in each attempt to refund it.
    void check_money()
    {
        std::int64_t total = 0;
        std::vector<WalletRow> const wallets = stored_wallets();
        for (WalletRow const& wallet : wallets) {
            expect(wallet.state.misplaced == 0, "a deposit was credited twice or out of order");
            total += wallet.state.balance + wallet.posts.dead_letters.len();
            for (auto const& [number, post] : wallet.posts.outbox) {
                total += is_credited(wallets, wallet, number) ? 0 : 1;
            }
        }
        expect(total == 0, fmt::format("money is not conserved: the total is {}", total));
    }

    void check_keys()
    {
        std::int64_t turns = 0;
        for (WalletRow const& wallet : stored_wallets()) {
            turns += wallet.state.keyed_requests;
        }
        expect(turns == std::ssize(keyed_),
               fmt::format("{} keys have committed {} turns", keyed_.size(), turns));
    }

    janus::detail::SeededRandom random_;
    Cluster sim_;
    World& world_ = sim_.world;
    janus::Duration end_of_faults_;
    std::set<std::size_t> callers_;
    std::vector<LateDelivery> copies_;
    std::vector<KeyedRequest> keyed_; // the index is the key
    std::string problem_;
    bool is_over_ = false;
};

} // namespace

std::string run_posts(std::uint64_t seed, std::optional<janus::detail::PlantedBug> planted,
                      std::vector<std::string>* log)
{
    PostWorkload workload(seed, planted);
    std::string const problem = workload.run();
    if (log != nullptr) {
        *log = workload.log;
    }
    return problem;
}

} // namespace world_test
