#include "callers.hpp"

#include <fmt/format.h>
#include <janus/keyed_ask.hpp>

namespace grain_workload {

namespace {

// A call with this timeout outlasts the loss of a node.
constexpr Duration long_timeout = janus::seconds(8);

JobCall call_for(Job const& job, bool is_reversed)
{
    JobCall call{job.id};
    call.labels.insert(is_reversed ? 2 : 1);
    call.labels.insert(is_reversed ? 1 : 2);
    return call;
}

bool has_failed_with(janus::Result<std::int64_t> const& reply, std::string_view name)
{
    return reply.is_error() && reply.error().name().view() == name;
}

janus::Task<> repeat_with_key(Ledger& ledger, Job& job)
{
    if (job.ending == Ending::ends_process) {
        // The rule limits the runtime's own repetitions, and not those of a caller.
        auto asking = request(ledger, job, janus::seconds(30));
        (void)co_await asking;
        co_return;
    }
    int busy_replies = 0;
    bool has_succeeded = false;
    for (std::int64_t left = 2 + ledger.below(2); left > 0; --left) {
        auto asking =
            request(ledger, job, ledger.below(4) == 0 ? janus::milliseconds(50) : long_timeout);
        janus::Result<std::int64_t> const reply = co_await asking;
        has_succeeded = reply.is_ok();
        busy_replies += has_failed_with(reply, "NoCapableNode") ? 1 : 0;
        auto pause = janus::sleep(janus::milliseconds(1 << ledger.below(11)));
        co_await pause;
    }
    ledger.expect(busy_replies <= 1 || job.ending != Ending::is_busy_once, Rule::keys,
                  "a refusal is stored", describe(job));
    if (has_succeeded && ledger.below(3) == 0) {
        TwinMsg::Call twin{call_for(job, false)};
        auto asking =
            janus::ask_with_key(subject_at(job.grain), std::move(twin), janus::to_text(job.id));
        janus::Result<std::int64_t> const reply = co_await asking;
        bool const may_be_forgotten = ledger.now() - job.turns.front()->time >= key_retention;
        ledger.expect(reply.is_error() || (*reply == 0 && may_be_forgotten), Rule::keys,
                      "a key is accepted for a message of another protocol", describe(job));
    }
}

Job& draw_call(Ledger& ledger, Way way, std::int64_t grain)
{
    Job& job = ledger.draw_job(way, grain);
    if (job.ending == Ending::returns && ledger.chance(Feature::asks, 4)) {
        job.ending = Ending::passes_error_on;
    }
    return job;
}

// Returns the etag of each row that has expired, by the number of its grain.
std::map<std::int64_t, std::uint64_t> expired_rows(Ledger& ledger, Rows const& rows)
{
    janus::RowTime const now(janus::nanoseconds(ledger.clock.wall_nanoseconds()).millis());
    std::map<std::int64_t, std::uint64_t> etags;
    for (std::int64_t grain = 0; grain < first_lazy_grain; ++grain) {
        auto const stored = rows.find(
            {std::string(type_name_of(grain)), *janus::detail::encode_key(std::tuple{grain})});
        if (!ledger.plan.expires(grain) || stored == rows.end()) {
            continue;
        }
        janus::StoreRow const& row = stored->second;
        // A row that waits for a reminder or a post is due sooner after its write.
        if (row.has_fields() && row.next_reminder >= row.stored_at + expiry_time &&
            now > std::max(row.next_reminder, row.stored_at + janus::divide(expiry_time * 9, 8))) {
            etags[grain] = row.etag;
        }
    }
    return etags;
}

} // namespace

janus::Task<janus::Result<std::int64_t>> request(Ledger& ledger, Job& job, Duration timeout)
{
    JobMsg::Call call{call_for(job, ledger.plan.has_load && ledger.below(8) == 0)};
    janus::String const key = job.way == Way::key ? janus::to_text(job.id) : janus::String();
    ++job.calls;
    auto asking = janus::ask_with_key(subject_at(job.grain), std::move(call), key, timeout);
    janus::Result<std::int64_t> const reply = co_await asking;
    ledger.trace(fmt::format("{} returns {}", describe(job), janus::to_text(reply).view()));
    ledger.expect(!has_failed_with(reply, "KeyReused"), Rule::keys,
                  "a key is refused for an equal message", describe(job));
    if (reply.is_ok()) {
        ledger.expect(ledger.turn(*reply).job == &job, Rule::keys,
                      "a call gets the reply of another", describe(job));
        ledger.confirm(ledger.turn(*reply), "a reply");
    } else if (!reply.error().maybe_executed()) {
        ++job.denied_calls;
    }
    co_return reply;
}

janus::Behaviour use_at_random(Ledger& ledger)
{
    std::int64_t const grain = ledger.below(collector_grain);
    if (ledger.chance(Feature::kills, 6)) {
        ledger.trace(fmt::format("grain {} is killed", grain));
        subject_at(grain).kill();
    } else if (ledger.below(10) == 0) {
        janus::deactivate(subject_at(grain));
    } else if (grain < first_lazy_grain && ledger.chance(Feature::keys, 2)) {
        janus::Task<> asking = repeat_with_key(ledger, draw_call(ledger, Way::key, grain));
        co_await asking;
    } else if (ledger.chance(Feature::sends, 3)) {
        subject_at(grain).send(JobMsg::Tell{ledger.draw_job(Way::send, grain).id});
    } else {
        auto asking = request(ledger, draw_call(ledger, Way::ask, grain), long_timeout);
        (void)co_await asking;
    }
}

janus::Behaviour check_query(Ledger& ledger, Rows const& rows)
{
    std::map<std::int64_t, std::int64_t> confirmed;
    for (std::int64_t grain = 0; grain < first_lazy_grain; ++grain) {
        confirmed[grain] = ledger.record(grain).last_confirmed;
    }
    auto const expired_before = expired_rows(ledger, rows);
    auto querying = query_subjects();
    auto const found = co_await querying;
    ledger.expect(found.is_ok() || !ledger.plan.is_calm(), Rule::coverage,
                  "a query fails without a fault");
    // While the standby is away, a query sees commits that the failover may still undo.
    if (found.is_error() || ledger.plan.faults.has("failover")) {
        co_return;
    }
    std::map<std::int64_t, std::int64_t> values;
    auto const expired_after = expired_rows(ledger, rows);
    for (SubjectRow const& row : *found) {
        values[row.key] = row.last_turn;
        // The query may have read any version of a row that a write or a failover has changed.
        bool const has_expired = expired_before.contains(row.key) &&
                                 expired_after.contains(row.key) &&
                                 expired_before.at(row.key) == expired_after.at(row.key);
        ledger.expect(!has_expired, Rule::bookkeeping, "a query returns a grain that has expired",
                      fmt::format("grain {}", row.key));
    }
    for (auto const& [grain, since] : confirmed) {
        bool const may_have_expired = values[grain] == 0 && since != 0 &&
                                      ledger.plan.expires(grain) &&
                                      ledger.now() - ledger.turn(since).time >= expiry_time;
        ledger.expect(may_have_expired || ledger.record(grain).stored.has_had(values[grain], since),
                      Rule::atomicity, "a query returns a state that is stale or was not committed",
                      fmt::format("turn {} of grain {}", values[grain], grain));
    }
}

} // namespace grain_workload
