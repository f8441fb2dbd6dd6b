// Builds the report of one node for the dashboard from its metrics, its recent events, its
// supervisors, and a survey that samples its busiest grains and longest mailboxes.
#include "admin/node_reporter.hpp"

#include <algorithm>
#include <cmath>
#include <functional>

#include <fmt/format.h>

#include <janus/detail/message/actor_traits.hpp>
#include <janus/version.hpp>

#include "activation/health.hpp"
#include "admin/grain_json.hpp"
#include "admin/state_json.hpp"
#include "commit/grain_metrics.hpp"
#include "group/group_overview.hpp"
#include "message/mailbox/inbox_level.hpp"
#include "net/network.hpp"
#include "observe/metric_family.hpp"
#include "platform/platform.hpp"
#include "quarantine/quarantine.hpp"
#include "roles/cluster_member.hpp"
#include "seams/real_world.hpp"
#include "supervision/supervision_tree.hpp"

namespace janus::detail {

namespace {

// A page refreshes once a second, so this survives a few refreshes that come late.
constexpr Duration sampling_time = seconds(5);
// Measuring this many mailboxes takes less than a millisecond, even if none is in the cache.
constexpr std::size_t cells_per_update = 4'096;
constexpr std::size_t max_listed_actors = 15;

// Sorts the largest items from `first` on to the front, and returns the end of those.
template <class Iterator, class Measure>
Iterator sort_largest(Iterator first, Iterator last, std::size_t count, Measure measure)
{
    Iterator const end = first + std::min(last - first, static_cast<std::ptrdiff_t>(count));
    std::ranges::partial_sort(first, end, last, std::greater(), measure);
    return end;
}

} // namespace

// -- the observed node

NodeId ObservedNode::self() const
{
    return member != nullptr ? member->member_id() : 0;
}

std::shared_ptr<MembershipView const> ObservedNode::membership() const
{
    if (member != nullptr) {
        return member->placement().membership();
    }
    auto const alone = std::make_shared<MembershipView>();
    Member& only = alone->members.emplace_back();
    only.name = client != nullptr ? "client" : "local";
    only.status = Member::active;
    return alone;
}

std::vector<NodeId> ObservedNode::live_members() const
{
    std::vector<NodeId> live{self()};
    auto const view = membership();
    for (Member const& other : view->members) {
        if (other.is_live() && other.id != live.front()) {
            live.push_back(other.id);
        }
    }
    return live;
}

std::string ObservedNode::name_of(NodeId node) const
{
    auto const view = membership();
    Member const* const found = view->find(node);
    return found != nullptr ? found->name.to_std() : "";
}

// -- the survey of actors

// ActorSurvey finds the busiest grains and the longest mailboxes of a node without looking at all
// of them. Turns are sampled as they are for rebalancing, but only for a few seconds after each
// update. It is not thread-safe.
class ActorSurvey {
public:
    struct BusyGrain {
        std::uint32_t generation;
        double messages_per_second;
        double cores;
    };
    struct LongMailbox {
        Address address; ///< The actor that the cell had when it was measured.
        ActorKind const* kind;
        Level level;
    };

    /// The survey must outlive the runtime's threads.
    explicit ActorSurvey(Runtime& runtime) : runtime_(runtime)
    {
        runtime.dashboard_samples.store(&samples_, std::memory_order_release);
    }

    /// Takes in the new samples, measures some mailboxes, and keeps the sampling switched on.
    // An actor that is stuck takes no turns, so its mailbox is found only by the walk over all
    // cells, of which each update does a part.
    void update()
    {
        Duration const now = nanoseconds(runtime_.elapsed_nanoseconds());
        bool const was_sampling = samples_.is_wanted_at(now);
        samples_.want_until(now + sampling_time);
        std::vector<TurnSample> taken = samples_.take();
        if (was_sampling) {
            history_.add(taken, now - updated_at_);
        } else {
            history_ = {};
        }
        updated_at_ = now;

        std::vector<Cell*> cells = runtime_.next_cells(next_cell_, cells_per_update);
        for (std::size_t i = 0; i < std::min(taken.size(), cells_per_update); ++i) {
            cells.push_back(taken[i].actor.cell);
        }
        for (LongMailbox const& known : mailboxes_) {
            cells.push_back(known.address.cell);
        }
        measure_mailboxes(std::move(cells));
    }

    /// Leaves a grain that has migrated away out of `busiest_grains`, until it is sampled again.
    void note_migration(std::uint32_t generation, NodeId target)
    {
        history_.set_host({.generation = generation}, target);
    }

    /// Returns the grains with the most messages, and then further ones with the most CPU time.
    std::vector<BusyGrain> busiest_grains() const
    {
        double const per_second = history_.per_second();
        std::vector<BusyGrain> busy;
        for (auto const& [generation, grain] : history_.grains()) {
            if (grain.host == 0 && grain.taken.sum > 0) {
                busy.push_back(
                    {generation, grain.taken.sum * per_second, grain.cpu_seconds * per_second});
            }
        }
        auto const rest = sort_largest(busy.begin(), busy.end(), max_listed_actors,
                                       &BusyGrain::messages_per_second);
        busy.erase(sort_largest(rest, busy.end(), max_listed_actors / 3, &BusyGrain::cores),
                   busy.end());
        return busy;
    }

    /// Returns the longest mailboxes that are known, the longest first.
    std::vector<LongMailbox> const& long_mailboxes() const { return mailboxes_; }

private:
    void measure_mailboxes(std::vector<Cell*> cells)
    {
        std::ranges::sort(cells);
        cells.erase(std::unique(cells.begin(), cells.end()), cells.end());
        mailboxes_.clear();
        for (Cell* const cell : cells) {
            ActorKind const* const kind = cell->kind.load(std::memory_order_relaxed);
            if (kind == nullptr || cell->phase.load(std::memory_order_relaxed) == Phase::dead) {
                continue;
            }
            // A single message may be the one that the actor is handling.
            if (Level const level = level_seen_from_outside(*cell); messages_of(level) > 1) {
                mailboxes_.push_back({address_of(*cell), kind, level});
            }
        }
        auto const length = [](LongMailbox const& mailbox) { return messages_of(mailbox.level); };
        mailboxes_.erase(
            sort_largest(mailboxes_.begin(), mailboxes_.end(), max_listed_actors, length),
            mailboxes_.end());
    }

    Runtime& runtime_;
    TurnSamples samples_;
    LoadHistory history_;
    Duration updated_at_;
    std::size_t next_cell_ = 0; // the cursor of `Runtime::next_cells`
    std::vector<LongMailbox> mailboxes_;
};

// -- the reports

namespace {

namespace json = schema::json;

json::array quarantined_json(Runtime& runtime)
{
    json::array all;
    if (Quarantine* const quarantine = runtime.find<Quarantine>()) {
        for (LedgerEntry const& entry : quarantine->quarantined()) {
            all.push_back({{"id", entry.id()},
                           {"work", entry.text.to_std()},
                           {"advice", entry.advice()},
                           {"at_ms", entry.at}});
        }
    }
    return all;
}

double with_four_decimals(double value)
{
    return std::round(value * 1e4) / 1e4;
}

// The metrics about clients, some of which belong to a component that the program may lack. Each
// field of the report is the sum of a metric's series, except for the one labelled `excluded`.
struct ClientMetric {
    std::string_view field;
    std::string_view name;
    std::string_view excluded = {};
};
constexpr std::array client_metrics{
    ClientMetric{"connections", "janus_connections", "client"},
    ClientMetric{"subscriptions", "janus_api_subscriptions"},
    ClientMetric{"viewers", "janus_api_viewers"},
    ClientMetric{"late_ticks", "janus_api_late_ticks_total"},
    ClientMetric{"failed_calls", "janus_api_failed_calls_total", "crash"}}; // see `crashed`

// Enables those metrics, and returns the family of each one, or null.
std::vector<MetricFamily const*> enable_client_metrics(Runtime& runtime)
{
    std::vector<MetricFamily const*> found(client_metrics.size());
    for (MetricFamily* const family : runtime.metrics.registry().families) {
        auto const metric =
            std::ranges::find(client_metrics, family->values().name, &ClientMetric::name);
        if (metric != client_metrics.end()) {
            family->enable({});
            found[static_cast<std::size_t>(metric - client_metrics.begin())] = family;
        }
    }
    return found;
}

json::object client_counts(std::vector<MetricFamily const*> const& families)
{
    json::object counts;
    for (std::size_t index = 0; index < families.size(); ++index) {
        double total = 0;
        if (MetricFamily const* const family = families[index]) {
            for (SeriesValues const& series : family->values().series) {
                bool const is_excluded =
                    !series.labels.empty() && series.labels[0] == client_metrics[index].excluded;
                total += is_excluded ? 0 : series.value;
            }
        }
        counts[client_metrics[index].field] = std::llround(total);
    }
    return counts;
}

// Returns the numbers of each grain type, by the type's name.
json::object counts_by_type(ObservedNode const& node)
{
    GrainMetrics& metrics = node.runtime.get<GrainMetrics>();
    std::map<std::string, json::object> types;
    for (SeriesValues const& series : metrics.grain_turns.values().series) {
        char const* const field = series.labels.at(1) == "ok" ? "handled" : "crashed";
        types[series.labels.at(0)][field] = std::llround(series.value);
    }
    for (SeriesValues const& series : metrics.grain_turn_duration.values().series) {
        json::array& buckets = types[series.labels.at(0)]["latency_counts"].emplace_array();
        for (double const count : series.buckets) {
            buckets.push_back(std::llround(count));
        }
    }
    if (metrics.grains.is_enabled()) {
        for (SeriesValues const& series : metrics.grains.values().series) {
            types[series.labels.at(0)]["active"] = std::llround(series.value);
        }
    } else {
        for (auto const& [type, count] : node.member->placement().hosted.counts()) {
            types[std::string(type)]["active"] = count;
        }
    }
    return {types.begin(), types.end()};
}

// Returns the observations in each bucket of a histogram, over all of its labels.
json::value total_latency_counts(MetricFamily const& histogram)
{
    std::vector<std::int64_t> totals(duration_bounds.size() + 1);
    for (SeriesValues const& series : histogram.values().series) {
        for (std::size_t i = 0; i < totals.size(); ++i) {
            totals[i] += std::llround(series.buckets.at(i));
        }
    }
    return json::value_from(totals);
}

json::object groups_json(GroupSurvey* groups)
{
    constexpr std::size_t max_name_bytes = 200;
    GroupOverview const overview = groups != nullptr ? groups->survey() : GroupOverview();
    json::array largest;
    for (GroupOverview::Summary const& group : overview.largest) {
        std::string_view const full_name = group.group.view(); // the type, a line break, the name
        std::size_t const line_break = full_name.find('\n');
        largest.push_back({{"type", shown_name(full_name.substr(0, line_break))},
                           {"name", full_name.substr(line_break + 1, max_name_bytes)},
                           {"members", group.members},
                           {"nodes", group.nodes},
                           {"published", group.published}});
    }
    return {{"count", overview.count}, {"largest", std::move(largest)}};
}

// `describe` returns the fields of one event.
template <class Event, class Describe>
json::array events_json(RecentList<Event>& events, Describe describe)
{
    json::array all;
    for (auto const& entry : events.entries()) {
        json::object described = describe(entry.event);
        described["at_ms"] = entry.wall_time.millis();
        described["count"] = entry.count;
        all.push_back(std::move(described));
    }
    return all;
}

constexpr std::size_t max_tree_entries = 300;
constexpr std::size_t max_listed_children = 25; // so that one pool does not use up all entries
constexpr std::size_t max_tree_text_bytes = 200;

// Each listed child uses up one entry of `budget`.
void add_children(json::object& supervisor, SupervisionTable const& table, std::size_t& budget)
{
    std::vector<SupervisionTable::ChildView> const views =
        table.views(std::min(budget, max_listed_children));
    budget -= views.size();
    json::array children;
    for (SupervisionTable::ChildView const& child : views) {
        ChildStatus const& status = child.status;
        json::object described{{"id", status.id.view().substr(0, max_tree_text_bytes)},
                               {"type", shown_name(child.name)},
                               {"status", status.lifecycle.view()},
                               {"restarts", status.restarts}};
        if (status.last_exit.is_some()) {
            described["last_exit"] =
                status.last_exit->to_text().view().substr(0, max_tree_text_bytes);
        }
        if (child.inner != nullptr) {
            add_children(described, *child.inner, budget);
        }
        children.push_back(std::move(described));
    }
    supervisor["children"] = std::move(children);
    supervisor["omitted"] = std::max(table.size(), views.size()) - views.size();
}

// Returns the root supervisors with their `children`. Large trees are cut short, and `omitted`
// counts the children that a supervisor has beyond those listed. Any thread may call it.
json::array supervisors_json(Runtime& runtime)
{
    json::array roots;
    std::size_t budget = max_tree_entries;
    for (RootSupervisors::Root const& root : runtime.get<RootSupervisors>().alive()) {
        if (budget == 0) {
            break;
        }
        --budget;
        json::object described{{"id", shown_name(root.name)}};
        add_children(described, *root.table, budget);
        roots.push_back(std::move(described));
    }
    return roots;
}

} // namespace

// The metrics about clients are recorded from the start, because a gauge would miss earlier
// clients.
NodeReporter::NodeReporter(ObservedNode node, RecentEvents& events)
    : node_(node), events_(events), survey_(std::make_unique<ActorSurvey>(node.runtime)),
      client_metrics_(enable_client_metrics(node.runtime))
{}

NodeReporter::~NodeReporter() = default;

// A member without `--admin` records these metrics only once a dashboard asks for them.
void NodeReporter::enable_shown_metrics()
{
    std::vector<std::string_view> names;
    for (GrainType const* const type : node_.grains.types()) {
        names.push_back(type->name);
    }
    LockGuard const guard(lock_);
    node_.runtime.get<GrainMetrics>().grain_turns.enable(names);
    node_.runtime.get<GrainMetrics>().grain_turn_duration.enable(names);
    node_.runtime.get<GrainMetrics>().commit_duration.enable(names);
    NetMetrics& net = node_.runtime.get<NetMetrics>();
    net.http_requests.enable(names);
    net.http_duration.enable(names);
    net.http_in_flight.enable(names); // RequestMetrics needs this one to be the last
}

json::object NodeReporter::counts()
{
    Runtime& runtime = node_.runtime;
    enable_shown_metrics();
    json::array problems;
    for (HealthProblem const& one : health_problems(node_.grains)) {
        if (!one.reason.empty()) {
            problems.push_back({{"reason", std::string(one.reason)}, {"text", one.text}});
        }
    }
    return {{"uptime_ms", runtime.elapsed_milliseconds()},
            {"cpu_ms", process_cpu_time().millis()},
            {"workers", runtime.worker_count()},
            {"memory_bytes", platform::resident_bytes().value_or(0)},
            {"memory_limit_bytes", runtime.memory_limit_bytes},
            {"is_memory_short", node_.grains.memory_guard.is_short()},
            {"problems", std::move(problems)},
            {"latency_bounds_seconds",
             json::value_from(runtime.get<GrainMetrics>().grain_turn_duration.values().bounds)},
            {"http_latency_counts", total_latency_counts(runtime.get<NetMetrics>().http_duration)},
            {"commit_latency_counts",
             total_latency_counts(runtime.get<GrainMetrics>().commit_duration)},
            {"clients", client_counts(client_metrics_)},
            {"types", counts_by_type(node_)}};
}

json::object NodeReporter::everything()
{
    json::object details;
    add_actors(details);
    add_events(details);
    details["supervisors"] = supervisors_json(node_.runtime);
    details["groups"] = groups_json(node_.runtime.find<GroupSurvey>());
    json::object report = counts();
    report["version"] = {{"janus", version}, {"build", schema::hexadecimal(platform::build_id())}};
    report["details"] = std::move(details);
    return report;
}

void NodeReporter::add_actors(json::object& details)
{
    LockGuard const guard(lock_);
    survey_->update();
    Duration const known_until = last_migration_at_;
    for (auto const& [migration, wall_time, count] : events_.migrations.entries()) {
        if (wall_time > known_until && migration.outcome == "migrated") {
            survey_->note_migration(migration.grain, migration.target);
            last_migration_at_ = std::max(last_migration_at_, wall_time);
        }
    }
    json::array busiest;
    for (ActorSurvey::BusyGrain const& grain : survey_->busiest_grains()) {
        busiest.push_back({{"grain", grain_json(node_.grains, grain.generation)},
                           {"messages_per_second", with_four_decimals(grain.messages_per_second)},
                           {"cores", with_four_decimals(grain.cores)}});
    }
    json::array mailboxes;
    for (ActorSurvey::LongMailbox const& mailbox : survey_->long_mailboxes()) {
        Address const actor = mailbox.address;
        json::object described{{"messages", messages_of(mailbox.level)},
                               {"bytes", std::uint64_t{weight_of(mailbox.level)} * weight_unit}};
        if (actor.is_grain()) {
            described["grain"] = grain_json(node_.grains, actor.generation);
        } else {
            described["actor"] =
                fmt::format("{} <{}>", shown_name(mailbox.kind->name), actor.number);
        }
        mailboxes.push_back(std::move(described));
    }
    details["busiest_grains"] = std::move(busiest);
    details["long_mailboxes"] = std::move(mailboxes);
}

void NodeReporter::add_events(json::object& details)
{
    details["crashes"] = events_json(events_.crashes, [this](CrashEvent const& crash) {
        json::object described{{"actor", crash.actor},
                               {"handling", crash.handling},
                               {"place", crash.place},
                               {"text", crash.text}};
        if (crash.grain != 0) {
            described["grain"] = grain_json(node_.grains, crash.grain);
        }
        return described;
    });
    details["migrations"] = events_json(events_.migrations, [this](MigrationEvent const& move) {
        return json::object{{"grain", grain_json(node_.grains, move.grain)},
                            {"to", node_.name_of(move.target)},
                            {"reason", move.reason},
                            {"outcome", move.outcome},
                            {"held_back_us", move.frozen.nanoseconds() / 1'000}};
    });
    details["dead_letters"] = events_json(events_.dead_posts, [this](DeadPostEvent const& post) {
        return dead_letter_json(node_.grains, post);
    });
    details["quarantined"] = quarantined_json(node_.grains.runtime());
    details["dropped_messages"] =
        events_json(events_.dropped_messages, [](DroppedMessageEvent const& dropped) {
            return json::object{{"text", dropped.text}};
        });
}

} // namespace janus::detail
