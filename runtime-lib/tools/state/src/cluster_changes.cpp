// The commands of `janusc cluster` that change the membership view, which nodes read every second.

#include <fmt/format.h>

#include "cluster_view.hpp"
#include "seams/threads.hpp"

namespace janus::tool {

namespace {

int wait_for(int seconds, std::function<bool()> const& holds, std::string const& otherwise)
{
    for (int looks = seconds * 20; !holds(); detail::EventCount().sleep_for(0, 50'000)) {
        if (--looks == 0) {
            throw Problem(otherwise);
        }
    }
    return 0;
}

// Returns false if the table has changed since the view was read.
bool try_store(OpenStore& store, ClusterView& view)
{
    ++view.membership.view;
    return store.exchange({.document = view.membership.document(), .version = view.table.version})
        .was_replaced;
}

// The heartbeats in a fresh copy are recent too, so only a counter that rises shows a running node.
void require_no_heartbeats(OpenStore& store)
{
    constexpr std::int64_t observation_microseconds = 2'500'000; // more than two heartbeats
    ClusterView const before(store);
    if (std::ranges::all_of(before.living,
                            [&](auto const& one) { return before.is_silent(one.id); })) {
        return;
    }
    detail::EventCount().sleep_for(0, observation_microseconds);
    ClusterView const after(store);
    for (detail::Member const& member : after.living) {
        if (member.status == detail::Member::active &&
            after.heartbeat(member.id).counter != before.heartbeat(member.id).counter) {
            throw Problem(fmt::format("node '{}' still sends heartbeats to this store; check "
                                      "--store, or stop all nodes first",
                                      member.name.view()));
        }
    }
}

} // namespace

int change_membership(OpenStore& store, std::function<void(ClusterView&)> const& change)
{
    for (bool is_done = false; !is_done;) {
        ClusterView view(store);
        change(view);
        is_done = try_store(store, view);
    }
    return 0;
}

void with_operator_request(OpenStore& store,
                           std::function<OperatorRequest(ClusterView const&)> const& make,
                           std::function<void()> const& wait)
{
    // After 2.5 s every node has seen a request, and its command may have been killed.
    constexpr int max_polls = 50;
    constexpr int poll_interval_us = 50'000;
    OperatorRequest seen;
    for (int polls = 0;; ++polls) {
        ClusterView view(store);
        OperatorRequest& request = view.membership.settings.request;
        OperatorRequest own = make(view);
        polls = std::exchange(seen, request) == request ? polls : 0;
        if (request.number != 0 && polls < max_polls) {
            detail::EventCount().sleep_for(0, poll_interval_us);
            continue;
        }
        seen = request = std::move(own);
        if (try_store(store, view)) {
            break;
        }
    }
    wait();
    change_membership(store, [&](ClusterView& view) {
        if (view.membership.settings.request == seen) {
            view.membership.settings.request = {};
        }
    });
}

int migrate_grain(Command const& command)
{
    std::string const& type = command.words[0];
    ClusterView(command.store).check_type(type);
    StoreKey const key =
        key_of(command.store.schema_of(type), command.words.first(command.words.size() - 1));
    detail::Member target;
    auto const make = [&](ClusterView const& view) {
        if (target = view.named(command.words.back()); target.revision_of(type) == 0) {
            throw Problem(fmt::format("node '{}' does not offer what {} requires",
                                      command.words.back(), type));
        }
        return OperatorRequest{view.membership.view,
                               detail::MigrationRequest{String(type), Bytes(key.key), target.id}};
    };
    with_operator_request(command.store, make, [&] {
        wait_for(
            10, [&] { return command.store.read(key).owner == target.id; },
            "the grain was not migrated: it is busy, or not all of its state is stored");
    });
    return 0;
}

int drain_node(Command const& command)
{
    detail::NodeId id = 0;
    change_membership(command.store, [&](ClusterView& view) {
        view.membership.find(id = view.named(command.words[0]).id)->is_draining = true;
    });
    return wait_for(
        60, [&] { return !ClusterView(command.store).membership.is_live(id); },
        "the node has not left within a minute; see its log, and `janusc cluster doctor`");
}

// The operator's assurance replaces a proof that the node is dead.
int evict_node(Command const& command)
{
    return change_membership(command.store, [&](ClusterView& view) {
        detail::NodeId const id = view.named(command.words[0]).id;
        if (!view.is_silent(id)) {
            throw Problem(fmt::format(
                "node '{}' still sends heartbeats; `drain` it, or end its process first",
                command.words[0]));
        }
        view.membership.remove(id, detail::Member::dead, detail::Member::by_operator,
                               command.store.clock().wall_time().millis());
    });
}

// The operator assures that no node uses the store, so the next node need not wait for any. Even an
// empty table needs that assurance if its server has failed over before.
int reset_cluster(Command const& command)
{
    for (;;) {
        detail::TableResult const table = command.store.exchange({});
        auto view = detail::MembershipView::read(table.document);
        if (!view || view->view != 0) {
            require_no_heartbeats(command.store); // also reports a damaged table
        }
        view.value().evict_all(command.store.clock().wall_time().millis());
        view->settings.timeline = std::max<std::uint64_t>(table.timeline, 1);
        detail::TableRequest const request{
            .document = view->document(), .version = table.version, .timeline = table.timeline};
        if (command.store.exchange(request).was_replaced) {
            return 0;
        }
    }
}

int pause_rebalancing(Command const& command)
{
    return change_membership(command.store, [](ClusterView& view) {
        view.membership.settings.is_rebalancing_paused = true;
    });
}

int resume_rebalancing(Command const& command)
{
    return change_membership(command.store, [](ClusterView& view) {
        view.membership.settings.is_rebalancing_paused = false;
    });
}

} // namespace janus::tool
