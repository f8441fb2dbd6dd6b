// The commands of `janusc cluster` that change the membership view, which nodes read every second.

#include <fmt/format.h>

#include "cluster_view.hpp"
#include "seams/real_world.hpp"
#include "seams/threads.hpp"

namespace janus::tool {

namespace {

int change_membership(Command const& command, std::function<void(ClusterView&)> const& change)
{
    for (bool is_done = false; !is_done;) {
        ClusterView view(command.store);
        change(view);
        ++view.membership.view;
        is_done =
            command.store
                .exchange({.document = view.membership.document(), .version = view.table.version})
                .was_replaced;
    }
    return 0;
}

int wait_for(int seconds, std::function<bool()> const& holds, std::string const& otherwise)
{
    for (int looks = seconds * 20; !holds(); detail::EventCount().sleep_for(0, 50'000)) {
        if (--looks == 0) {
            throw Problem(otherwise);
        }
    }
    return 0;
}

} // namespace

int migrate_grain(Command const& command)
{
    std::string const& type = command.words[0];
    ClusterView(command.store).check_type(type);
    StoreKey const key =
        key_of(command.store.schema_of(type), command.words.first(command.words.size() - 1));
    detail::Member target;
    change_membership(command, [&](ClusterView& view) {
        if (target = view.named(command.words.back()); target.revision_of(type) == 0) {
            throw Problem(fmt::format("node '{}' does not offer what {} requires",
                                      command.words.back(), type));
        }
        view.membership.settings.move = {view.membership.view, String(type), Bytes(key.key),
                                         target.id};
    });
    return wait_for(
        10, [&] { return command.store.read(key).owner == target.id; },
        "the grain was not migrated: it is busy, or not all of its state is stored");
}

int drain_node(Command const& command)
{
    detail::NodeId id = 0;
    change_membership(command, [&](ClusterView& view) {
        view.membership.find(id = view.named(command.words[0]).id)->is_draining = true;
    });
    return wait_for(
        60, [&] { return !ClusterView(command.store).membership.is_live(id); },
        "the node has not left within a minute; see its log, and `janusc cluster doctor`");
}

// The operator's assurance replaces a proof that the node is dead.
int evict_node(Command const& command)
{
    return change_membership(command, [&](ClusterView& view) {
        detail::NodeId const id = view.named(command.words[0]).id;
        if (!view.is_silent(id)) {
            throw Problem(fmt::format(
                "node '{}' still sends heartbeats; `drain` it, or end its process first",
                command.words[0]));
        }
        view.membership.remove(id, detail::Member::dead, "operator",
                               detail::RealClock().wall_nanoseconds() / 1'000'000);
    });
}

int pause_rebalancing(Command const& command)
{
    return change_membership(
        command, [](ClusterView& view) { view.membership.settings.is_rebalancing_paused = true; });
}

int resume_rebalancing(Command const& command)
{
    return change_membership(
        command, [](ClusterView& view) { view.membership.settings.is_rebalancing_paused = false; });
}

} // namespace janus::tool
