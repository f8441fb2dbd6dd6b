#include "admin/metrics_scrape.hpp"

#include <algorithm>
#include <map>
#include <unordered_map>

#include <sys/resource.h>

#include <janus/detail/message/actor_kind.hpp>

#include "commit/grain_metrics.hpp"
#include "message/mailbox/inbox_level.hpp"
#include "message/runtime.hpp"
#include "observe/exposition.hpp"
#include "observe/process_output.hpp"
#include "platform/platform.hpp"
#include "seams/cpu_time.hpp"

namespace janus::detail {

namespace {

// A worker that needs a new cell waits while a batch is copied, which takes microseconds.
constexpr std::size_t cells_per_batch = 4'096;

struct MailboxDepth {
    void add(MailboxDepth other)
    {
        total += other.total;
        longest = std::max(longest, other.longest);
    }

    double total = 0;
    double longest = 0;
};

// The runtime's own cells, such as sockets and supervisors, accept no protocol and are left out.
std::map<std::string, MailboxDepth> mailbox_depths_by_type(Runtime& runtime)
{
    std::unordered_map<ActorKind const*, MailboxDepth> by_kind;
    std::size_t cursor = 0;
    do {
        for (Cell const* const cell : runtime.next_cells(cursor, cells_per_batch)) {
            ActorKind const* const kind = cell->kind.load(std::memory_order_relaxed);
            if (cell->phase.load(std::memory_order_relaxed) != Phase::dead && kind != nullptr &&
                kind->protocols != nullptr) {
                double const messages = messages_of(level_seen_from_outside(*cell));
                by_kind[kind].add({messages, messages});
            }
        }
    } while (cursor != 0);
    std::map<std::string, MailboxDepth> by_type;
    for (auto const& [kind, depth] : by_kind) {
        by_type[std::string(kind->name)].add(depth);
    }
    return by_type;
}

void append_mailbox_metrics(std::vector<MetricValues>& all, Runtime& runtime)
{
    MetricValues total{"janus_mailbox_messages",
                       "Messages that wait in all mailboxes.",
                       MetricType::gauge,
                       {"type"}};
    MetricValues longest{"janus_longest_mailbox_messages",
                         "Messages that wait in the longest mailbox.",
                         MetricType::gauge,
                         {"type"}};
    for (auto const& [type, depth] : mailbox_depths_by_type(runtime)) {
        total.series.push_back({{type}, depth.total});
        longest.series.push_back({{type}, depth.longest});
    }
    all.push_back(std::move(total));
    all.push_back(std::move(longest));
}

// The names are those that Prometheus's own client libraries use.
void append_process_metrics(std::vector<MetricValues>& all, Runtime& runtime)
{
    auto const append = [&](MetricType type, char const* name, char const* help, auto value) {
        all.push_back({name, help, type});
        all.back().series.push_back({{}, static_cast<double>(value)});
    };
    // The value is computed once, because any change of it looks like a restart.
    static std::int64_t const started_ms =
        (runtime.clock().wall_nanoseconds() - runtime.elapsed_nanoseconds()) / 1'000'000;

    append(MetricType::gauge, "janus_workers", "Threads that run the turns of actors.",
           runtime.worker_count());
    append(MetricType::gauge, "janus_memory_limit_bytes", "Memory that the process may use.",
           runtime.memory_limit_bytes);
    append(MetricType::counter, "janus_log_lines_dropped_total",
           "Lines that were dropped because the log was not being read.", dropped_log_lines());
    append(MetricType::counter, "process_cpu_seconds_total", "User and system CPU time.",
           static_cast<double>(process_cpu_time().nanoseconds()) / 1e9);
    append(MetricType::gauge, "process_start_time_seconds", "Start of the process since 1970.",
           static_cast<double>(started_ms) / 1e3);
    if (auto const bytes = platform::resident_bytes()) {
        append(MetricType::gauge, "process_resident_memory_bytes", "Resident memory.", *bytes);
    }
    if (auto const count = platform::open_descriptor_count()) {
        append(MetricType::gauge, "process_open_fds", "Open file descriptors.", *count);
    }
    if (rlimit limit{}; ::getrlimit(RLIMIT_NOFILE, &limit) == 0) {
        append(MetricType::gauge, "process_max_fds", "Limit on open file descriptors.",
               limit.rlim_cur);
    }
}

} // namespace

MetricsPage scrape_metrics(Runtime& runtime, std::string_view accept)
{
    runtime.get<GrainMetrics>().oldest_post.update(runtime.clock().wall_time());
    runtime.get<GrainMetrics>().clock_difference.set(
        static_cast<double>(runtime.clock().difference().millis()) / 1e3);
    std::vector<MetricValues> all = runtime.metrics.values();
    append_mailbox_metrics(all, runtime);
    append_process_metrics(all, runtime);
    ExpositionFormat const format = format_accepted_by(accept);
    return {exposition(all, format), std::string(content_type_of(format))};
}

} // namespace janus::detail
