#include "scripts.hpp"

#include <janus/detail/node/run_on.hpp>

#include "account.hpp"
#include "roles/cluster_member.hpp"
#include "sim/database/model_session.hpp"

namespace transaction_workload {

namespace {

class ScriptRunner {
public:
    ScriptRunner(janus::detail::World& world, Ledger& ledger) : world_(world), ledger_(ledger) {}

    // The commit of a transfer waits for a lock until its guest is active on another node. Nothing
    // has written the guest's row since, so only the owner and the epoch can stop that commit. If
    // it were stored, the guest would reply with a stale state when the run comes to rest.
    void lose_guest()
    {
        constexpr std::size_t guest_node = 0;
        constexpr std::size_t committer_node = 1;
        place(guest, guest_node);
        place(committer, committer_node);
        world_.store().lock_row(row_of_account(committer), janus::detail::until_healed);
        start(guest_node, call(ledger_.add({Way::ask, transfer()})));
        wait_for("the commit waits for the lock", [&] { return is_blocked(committer_node); });

        world_.crash(guest_node);
        wait_for("the guest's node is declared dead", [&] { return world_.is_stable(); });
        start(committer_node, read(guest));
        wait_for("the guest has a new owner and replies, while the commit still waits",
                 [&] { return ledger_.counts["reads"] != 0 && is_blocked(committer_node); });

        world_.heal();
        wait_for("the commit has ended", [&] { return !is_blocked(committer_node); });
    }

    // A post begins a transfer, and a failover then loses the commit that has made the post. The
    // guest's row is intact, so its condition cannot stop the transfer. The request outlasts the
    // failover in the mailbox of a grain that has no host yet. The guest is killed first, because
    // an active grain would abandon its request when the node drops its grains.
    void outdate_request()
    {
        constexpr std::size_t node = 0;
        world_.drain(1); // with only one member, no link can lose the request
        wait_for("one member is left", [&] { return world_.is_stable(); });
        place(guest, node);
        std::function<void()> const fail_over = world_.store().copy_to_standby();

        world_.store().lock_row(row_of_account(committer), janus::detail::until_healed);
        Job& posting = ledger_.add({Way::ask, {Part{sender}}});
        posting.posted_parts = transfer();
        start(node, call(posting));
        wait_for("the claim of the committer waits for the lock", [&] { return is_blocked(node); });
        start(node, kill_account(guest));
        world_.run_for(janus::milliseconds(10));

        fail_over(); // also ends the lock
        wait_for("the request activates the committer", [&] { return owner_of(committer) != 0; });
    }

private:
    static constexpr std::int64_t guest = 0;
    static constexpr std::int64_t committer = 1;
    static constexpr std::int64_t sender = 2;
    // The longest wait is that for the eviction of a node, which takes about five seconds.
    static constexpr Duration max_wait = janus::seconds(30);
    // A slow link may abort a migration, which then takes a second.
    static constexpr int max_migrations = 10;

    static std::vector<Part> transfer() { return {Part{guest}, Part{committer}}; }

    static janus::Behaviour call(Job& job)
    {
        auto asking = request(job, max_wait);
        (void)co_await asking;
    }

    static janus::Behaviour read(std::int64_t account)
    {
        auto reading = read_account(account, max_wait);
        (void)co_await reading;
    }

    void start(std::size_t node, janus::Behaviour caller)
    {
        janus::detail::start_function(world_.node(node).runtime(), std::move(caller), true);
    }

    void wait_for(std::string_view event, std::function<bool()> const& has_happened)
    {
        if (world_.executor().run_until(has_happened, (ledger_.now() + max_wait).nanoseconds())) {
            ledger_.trace("script: " + std::string(event));
        } else {
            ledger_.fail("the script misses an event", event);
        }
    }

    // Gives the account a stored state, and makes it active on the node.
    void place(std::int64_t account, std::size_t node)
    {
        Job& job = ledger_.add({Way::plain_ask, {Part{account}}});
        start(node, call(job));
        wait_for("an account is stored", [&] { return ledger_.history.committed.contains(&job); });
        auto const has_arrived = [&] {
            return owner_of(account) == world_.member(node).member_id();
        };
        for (int left = max_migrations; left > 0 && !has_arrived(); --left) {
            start(node, migrate_account(account, janus::detail::World::name_of(node)));
            world_.run_for(janus::seconds(1));
        }
        wait_for("the account is on its node", has_arrived);
        world_.run_for(janus::milliseconds(100)); // an initiator that is still busy keeps its write
    }

    std::uint64_t owner_of(std::int64_t account)
    {
        auto const row = world_.store().rows().find(row_of_account(account));
        return row != world_.store().rows().end() ? row->second.owner : 0;
    }

    // Requests to the store take no time here, unless one of them waits for a lock.
    bool is_blocked(std::size_t node) { return world_.store().session(node).queued() != 0; }

    janus::detail::World& world_;
    Ledger& ledger_;
};

} // namespace

void run_script(janus::detail::World& world, Ledger& ledger)
{
    ScriptRunner runner(world, ledger);
    if (ledger.plan.script == Script::lost_guest) {
        runner.lose_guest();
    } else {
        runner.outdate_request();
    }
}

} // namespace transaction_workload
