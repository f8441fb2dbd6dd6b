// The commands of `janusc cluster`. They read and change the membership view in the store, which
// nodes read every second.

#include <ctime>
#include <iostream>
#include <map>

#include <fmt/format.h>

#include "cluster_view.hpp"
#include "seams/real_world.hpp"
#include "seams/threads.hpp"

namespace janus::tool {

// -- commands that only read

namespace {

// Prints a table whose headings are the rows' keys, or one line of JSON for each row.
int print_rows(Command const& command, std::vector<json::object> rows)
{
    if (command.as_json || rows.empty()) {
        std::ranges::for_each(rows, [](auto const& row) { std::cout << text_of(row) << '\n'; });
        return 0;
    }
    rows.insert(rows.begin(), rows.front());
    std::map<std::string, std::size_t> widths;
    for (json::object& row : rows) {
        for (auto& cell : row) {
            std::string const key(cell.key());
            std::string const text = &row == &rows.front() ? key
                                     : cell.value().is_string()
                                         ? detail::escape_controls(string_of(cell.value()))
                                         : text_of(cell.value());
            cell.value() = text.empty() ? "-" : text;
            widths[key] = std::max(widths[key], text.size() + 2);
        }
    }
    for (json::object const& row : rows) {
        std::string line;
        for (auto const& cell : row) {
            line += fmt::format("{:{}}", string_of(cell.value()), widths[std::string(cell.key())]);
        }
        std::cout << line.erase(line.find_last_not_of(' ') + 1) << '\n';
    }
    return 0;
}

std::string time_text(std::int64_t milliseconds)
{
    std::time_t const time = milliseconds / 1'000;
    std::array<char, 64> text{};
    std::tm parts{};
    return {text.data(),
            std::strftime(text.data(), text.size(), "%FT%TZ", ::gmtime_r(&time, &parts))};
}

// Returns the nodes that have recently failed to join, and are probably about to try again.
std::set<std::string> failed_joiners(detail::MembershipView const& membership)
{
    constexpr Duration max_age = seconds(30);
    std::int64_t const recent_ms =
        (nanoseconds(detail::RealClock().wall_nanoseconds()) - max_age).millis();
    std::set<std::string> names;
    for (detail::Member const& member : membership.members) {
        if (member.has_failed_to_join() && member.ended_at > recent_ms) {
            names.insert(member.name.to_std());
        } else if (member.status != detail::Member::joining) {
            names.erase(member.name.to_std());
        }
    }
    return names;
}

// Returns `found` and the problems of the nodes.
std::vector<std::string> problems_of(ClusterView const& view, OpenStore& store,
                                     std::vector<std::string> found)
{
    if (std::string const warning = store.clock().warning(); !warning.empty()) {
        found.push_back("where this command runs, " + warning);
    }
    for (std::string const& name : failed_joiners(view.membership)) {
        found.push_back(
            fmt::format("node '{}' could not join. Check its --tls and --advertise", name));
    }
    for (detail::Member const& member : view.living) {
        std::string_view const name = member.name.view();
        if (view.is_silent(member.id)) {
            found.push_back(
                fmt::format("node '{}' sends no heartbeats. If you are sure that it is gone, run "
                            "`janusc cluster evict` so that the others need not wait",
                            name));
            continue;
        }
        detail::NodeReport const report = view.report(member.id);
        for (String const& warning : report.warnings) {
            found.push_back(fmt::format("node '{}': {}", name, warning.view()));
        }
        if (!report.reach.gaps.is_empty()) {
            found.push_back(fmt::format("node '{}' cannot activate {}: {}", name,
                                        describe_gaps(report.reach), report.reach.failure.view()));
        }
        for (detail::NodeId const id : report.unreachable) {
            if (detail::Member const* const other = view.membership.find(id);
                other && other->is_live()) {
                found.push_back(fmt::format("node '{}' has no lease grant from '{}' at {}. Check "
                                            "--tls, --advertise and the network in both directions",
                                            name, other->name.view(), other->address.view()));
            }
        }
        for (detail::NodeId const id : report.disconnected) {
            if (detail::Member const* const other = view.membership.find(id);
                other && other->is_live()) {
                found.push_back(fmt::format("node '{}' has no data connection to '{}' at {}, so "
                                            "messages between them wait. Check the network",
                                            name, other->name.view(), other->address.view()));
            }
        }
    }
    if (view.living.empty()) {
        found.emplace_back("no node is running");
    }
    return found;
}

void print_problems(std::vector<std::string> const& problems, bool as_json)
{
    for (std::string const& problem : problems) {
        std::cout << (as_json ? text_of(json::object{{"problem", problem}})
                              : detail::escape_controls(problem))
                  << '\n';
    }
}

} // namespace

int show_status(Command const& command)
{
    ClusterView const view(command.store);
    std::int64_t grains = 0;
    for (detail::Member const& member : view.living) {
        grains += view.report(member.id).load();
    }
    std::vector<std::string> const problems =
        problems_of(view, command.store, command.store.find_problems().problems);
    print_rows(command,
               {json::object{{"cluster", view.membership.settings.name.to_std()},
                             {"nodes", view.membership.count(detail::Member::active)},
                             {"grains", grains},
                             {"rebalancing_paused", view.membership.settings.is_rebalancing_paused},
                             {"problems", problems.size()}}});
    if (!command.as_json) {
        print_problems(problems, /*as_json=*/false);
    }
    return 0;
}

int show_nodes(Command const& command)
{
    ClusterView const view(command.store);
    std::vector<json::object> rows;
    for (detail::Member const& member : view.living) {
        rows.push_back(
            {{"node", member.name.to_std()},
             {"status", std::string(view.is_silent(member.id) ? "silent" : member.status_text())},
             {"grains", view.report(member.id).load()},
             {"zone", member.zone.to_std()},
             {"address", member.address.to_std()},
             {"since", time_text(member.joined_at)}});
    }
    return print_rows(command, rows);
}

int show_grains(Command const& command)
{
    ClusterView const view(command.store);
    std::ranges::for_each(command.words, [&](auto const& type) { view.check_type(type); });
    std::vector<json::object> rows;
    for (detail::Member const& member : view.living) {
        for (auto const& [type, count] : view.report(member.id).grains) {
            if (count != 0 && (command.words.empty() || command.words[0] == type.view())) {
                rows.push_back(
                    {{"type", type.to_std()}, {"node", member.name.to_std()}, {"grains", count}});
            }
        }
    }
    return print_rows(command, rows);
}

int show_host(Command const& command)
{
    ClusterView const view(command.store);
    view.check_type(command.words[0]);
    StoreRow const row =
        command.store.read(key_of(command.store.schema_of(command.words[0]), command.words));
    json::value node;
    if (view.membership.is_live(row.owner)) {
        node = view.membership.find(row.owner)->name.to_std();
    }
    std::string const nowhere =
        row.owner != 0 && view.membership.find(row.owner) == nullptr
            ? "on no node; its next message chooses one, unless a process without --cluster has it"
            : "nowhere; its next message chooses a node";
    std::cout << (command.as_json  ? text_of(json::object{{"node", node}})
                  : node.is_null() ? nowhere
                                   : string_of(node))
              << '\n';
    return 0;
}

int show_events(Command const& command)
{
    std::multimap<std::int64_t, std::pair<String, std::string>> events;
    for (detail::Member const& member : ClusterView(command.store).membership.members) {
        events.insert({member.joined_at, {member.name, "joined"}});
        if (!member.is_live()) {
            events.insert({member.ended_at,
                           {member.name,
                            fmt::format("{} ({})", member.status_text(), member.reason_text())}});
        }
    }
    std::vector<json::object> rows;
    for (auto const& [at, event] : events) {
        rows.push_back(
            {{"time", time_text(at)}, {"node", event.first.to_std()}, {"event", event.second}});
    }
    return print_rows(command, rows);
}

int diagnose(Command const& command)
{
    auto [problems, risks] = command.store.find_problems();
    for (std::string const& risk : risks) {
        std::cerr << "janusc: warning: " << risk << '\n';
    }
    try {
        problems = problems_of(ClusterView(command.store), command.store, problems);
    } catch (Problem const& unknown_members) {
        // A program without a cluster, or one that cannot write, has the server's problems too.
        if (problems.empty()) {
            throw;
        }
        problems.emplace_back(unknown_members.what());
    }
    print_problems(problems, command.as_json);
    std::cout << (problems.empty() && !command.as_json ? "no problems found\n" : "");
    return problems.empty() ? 0 : 1;
}

int report_unusable_store(StoreError const& error, bool as_json)
{
    print_problems({String(error.what()).replace("\n", ". ").to_std(),
                    "nothing is known about the nodes, because they report through the store. If "
                    "they cannot use it either, they keep their grains and wait for it. Their logs "
                    "and the /readyz of their --admin ports show that"},
                   as_json);
    return 1;
}

// -- commands that change the membership view

namespace {

// Polls until `is_done`, and returns the exit code 0. Throws Problem after the timeout.
int wait_for(Duration timeout, std::function<bool()> const& is_done,
             std::string const& timeout_text)
{
    constexpr std::int64_t pause_ms = 50;
    for (std::int64_t polls_left = timeout.millis() / pause_ms; !is_done();) {
        if (--polls_left == 0) {
            throw Problem(timeout_text);
        }
        detail::EventCount().sleep_for(0, pause_ms * 1'000);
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

// Applies `change` to the newest view until the result has been stored. Returns the exit code 0.
int change_membership(OpenStore& store, std::function<void(ClusterView&)> const& change)
{
    for (bool is_done = false; !is_done;) {
        ClusterView view(store);
        change(view);
        is_done = try_store(store, view);
    }
    return 0;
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

// Publishes the request that `make` returns, calls `wait`, and withdraws the request. The view
// holds only one request, so the function first waits for that of another command to be withdrawn.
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
            seconds(10), [&] { return command.store.read(key).owner == target.id; },
            "the grain was not migrated: it is busy, or not all of its state is stored");
    });
    return 0;
}

int drain_node(Command const& command)
{
    detail::NodeId id = 0;
    change_membership(command.store, [&](ClusterView& view) {
        id = view.named(command.words[0]).id;
        view.membership.find(id)->is_draining = true;
    });
    return wait_for(
        minutes(1), [&] { return !ClusterView(command.store).membership.is_live(id); },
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
