#include "ledger.hpp"

#include <fmt/format.h>

#include "account.hpp"

namespace transaction_workload {

namespace {

constexpr std::array way_names{"ask",       "key",  "step",     "post",
                               "plain ask", "send", "reminder", "hook"};

std::string text_of(Fields const& fields)
{
    return fmt::format("(version {}, balance {}, name '{}', journal {}, added {})", fields.version,
                       fields.balance, fields.name, fields.journal_digest, fields.added);
}

std::string text_of(Attempt const& attempt)
{
    return fmt::format("attempt {} at {}", attempt.id, describe(*attempt.job));
}

bool is_one_of(std::string_view name, std::initializer_list<std::string_view> names)
{
    return std::ranges::count(names, name) != 0;
}

} // namespace

std::string describe(Job const& job)
{
    constexpr std::array actions{"write", "read", "rename", "close", "refuse", "panic"};
    std::string text = fmt::format("job {} ({}", job.id, way_names[std::size_t(job.way)]);
    for (Part const& part : job.parts) {
        text += fmt::format(", {}{} {}{}", part.parent != 0 ? "nested " : "",
                            actions[std::size_t(part.action)], part.account, part.name);
    }
    return text + ")";
}

bool Job::enlists_twice() const
{
    return std::ranges::any_of(parts, [this](Part const& part) {
        return std::ranges::count(parts, part.account, &Part::account) > 1;
    });
}

// -- The history of a database

void History::follow(Ledger& ledger, Rows const& rows)
{
    if (!ledger.violation.empty() || !try_decode(ledger, rows)) {
        return;
    }
    std::int64_t total = 0;
    std::set<std::string> names;
    std::map<std::int64_t, Attempt*> found;
    for (DecodedRow const& row : rows_) {
        total += row.fields.balance;
        if (!row.fields.name.empty() && !names.insert(row.fields.name).second) {
            ledger.fail("two rows have the same unique value", row.fields.name);
        }
        collect(ledger, row.fields.version, found);
    }
    if (total != 0) {
        ledger.fail("the rows do not conserve money", fmt::format("their total is {}", total));
    }
    for (auto const& [position, attempt] : found) {
        replay(ledger, *attempt);
    }
    for (std::size_t account = 0; account < accounts.size(); ++account) {
        if (accounts[account] != rows_[account].fields) {
            ledger.fail("a transaction is torn or lost",
                        fmt::format("account {} has {} instead of {}", account,
                                    text_of(rows_[account].fields), text_of(accounts[account])));
        }
    }
}

bool History::contains(Attempt const& attempt) const
{
    auto const found = committed.find(attempt.job);
    return found != committed.end() && found->second == &attempt;
}

// Returns false if no row has been written.
bool History::try_decode(Ledger& ledger, Rows const& rows)
{
    static janus::StoreRow const missing;
    bool has_changed = false;
    for (std::size_t account = 0; account < rows_.size(); ++account) {
        auto const found = rows.find(row_of_account(static_cast<std::int64_t>(account)));
        janus::StoreRow const& row = found != rows.end() ? found->second : missing;
        if (row.etag == rows_[account].etag && row.write_id == rows_[account].write_id) {
            continue;
        }
        std::optional<Fields> const fields = fields_in(row);
        if (!fields) {
            ledger.fail("a row is damaged", fmt::format("account {}", account));
        }
        rows_[account] = {row.etag, row.write_id, fields.value_or(Fields())};
        has_changed = true;
    }
    return has_changed;
}

// Finds the attempt of a version and all that it has read. An erased row names no attempt, but each
// job also writes an account, which either still shows that or was read by a later attempt.
void History::collect(Ledger& ledger, std::int64_t version, std::map<std::int64_t, Attempt*>& found)
{
    if (version == 0) {
        return;
    }
    Attempt& attempt = ledger.attempt(version);
    if (!contains(attempt) && found.emplace(attempt.position, &attempt).second) {
        for (Turn const& turn : attempt.turns) {
            collect(ledger, turn.before.version, found);
        }
    }
}

void History::replay(Ledger& ledger, Attempt& attempt)
{
    Job const& job = *attempt.job;
    if (ledger.is_verbose()) {
        ledger.trace("stored: " + text_of(attempt));
    }
    attempt.was_stored = true;
    if (!committed.emplace(&job, &attempt).second) {
        ledger.fail("a job takes effect twice", text_of(attempt));
    }
    if (!attempt.is_return && (attempt.turns.size() != job.parts.size() || job.enlists_twice())) {
        ledger.fail("a transaction is stored that has failed", text_of(attempt));
    }
    // A send is not stored, so it may outlive the failover that loses its cause.
    if (job.cause != nullptr && !contains(*job.cause) &&
        (job.way != Way::send || !ledger.has_lost_commits())) {
        ledger.fail("an effect is stored without its cause", text_of(attempt));
    }
    for (Turn turn : attempt.turns) {
        Fields& fields = accounts[static_cast<std::size_t>(turn.account)];
        if (!turn.sees_added) {
            turn.before.added = fields.added;
            turn.after.added = turn.after.version != 0 ? fields.added : 0;
        }
        if (turn.before != fields) {
            ledger.fail("no serial order explains the rows",
                        fmt::format("{} has found {} in account {} instead of {}", text_of(attempt),
                                    text_of(turn.before), turn.account, text_of(fields)));
        }
        fields = turn.after;
        versions[static_cast<std::size_t>(turn.account)].push_back(fields.version);
    }
}

// -- Jobs

std::int64_t Ledger::below(std::int64_t limit)
{
    return static_cast<std::int64_t>(janus::detail::mixed(random_.next()) %
                                     static_cast<std::uint64_t>(limit));
}

Job& Ledger::add(Job job)
{
    job.id = std::ssize(jobs) + 1;
    return jobs.emplace_back(std::move(job));
}

Action Ledger::draw_action()
{
    if (chance(Feature::names, 3)) {
        return Action::rename;
    }
    if (chance(Feature::panics, 20)) {
        return Action::panic;
    }
    std::int64_t const tenth = below(10);
    return tenth == 0 ? Action::refuse : tenth < 4 ? Action::read : Action::write;
}

Job& Ledger::draw_job(Way way, Attempt const* cause)
{
    // The last account gets no keys, which would keep its row from the purge.
    constexpr std::int64_t closable = account_count - 1;
    std::vector<std::int64_t> accounts{
        plan.has(Feature::hot_initiator) && below(5) != 0
            ? 0
            : below(way == Way::key && plan.has(Feature::erasure) ? closable : account_count)};
    for (auto const size = std::array{1U, 2U, 2U, 2U, 3U, 3U, 4U}[std::size_t(below(7))];
         accounts.size() < size;) {
        std::int64_t const next = below(account_count);
        if (std::ranges::count(accounts, next) == 0 || below(30) == 0) {
            accounts.push_back(next);
        }
    }
    Job job{.way = way, .cause = cause};
    for (std::int64_t const account : accounts) {
        std::size_t const index = job.parts.size();
        Part part{account, draw_action(), index > 1 && below(3) == 0 ? index - 1 : 0};
        if (index == 0 && part.action != Action::rename) {
            part.action = Action::write;
        }
        if (index == 1 && job.parts[0].action == Action::close) {
            part.action = Action::write; // takes the money
        } else if (accounts.size() > 1 && !job.has(Action::close) &&
                   chance(Feature::erasure, account == closable ? 2 : 12)) {
            part.action = Action::close;
        }
        if (part.action == Action::rename) {
            part.name = std::array{"", "a", "a", "b", "c"}[std::size_t(below(5))];
        }
        job.parts.push_back(part);
    }
    return add(job);
}

Attempt& Ledger::begin_attempt(Job& job)
{
    if (job.cause != nullptr && !job.cause->was_stored) {
        fail("an effect has left without its commit",
             fmt::format("{} of {}", describe(job), text_of(*job.cause)));
    }
    counts["repetitions"] += ++job.attempts > 1 ? 1 : 0;
    return attempts_.emplace_back(Attempt{&job, std::ssize(attempts_) + 1});
}

void Ledger::add_turn(Attempt& attempt, Turn turn)
{
    if (std::ranges::count(attempt.turns, turn.part, &Turn::part) != 0) {
        fail("an enlisted message runs twice", text_of(attempt));
    }
    attempt.position = ++turn_count_;
    attempt.turns.push_back(std::move(turn));
    after_turn(attempt);
}

// -- What callers see

void Ledger::on_success(Job& job, std::int64_t attempt_id)
{
    if (attempt(attempt_id).job != &job || !attempt(attempt_id).was_stored) {
        fail("a reply has left without its commit",
             fmt::format("{} gets {}", describe(job), text_of(attempt(attempt_id))));
    }
    record_outcome(job, fmt::format("attempt {}", attempt_id));
}

void Ledger::on_error(Job& job, std::string const& name, bool maybe_executed)
{
    ++counts[name];
    if (!is_explained(job, name)) {
        fail("a caller gets an error without a cause",
             fmt::format("{} for {}", name, describe(job)));
    }
    if (is_one_of(name, {"Refused", "UniqueViolation"})) {
        job.is_refused = true;
        record_outcome(job, name);
    } else if (job.way != Way::key) { // otherwise another call with the key may succeed
        job.is_refused = !maybe_executed;
        job.outcome = name;
    }
}

bool Ledger::is_explained(Job const& job, std::string const& error) const
{
    if (error == "Refused") {
        return job.has(Action::refuse) || job.has(Action::close);
    }
    if (error == "Deadlock") {
        return job.enlists_twice();
    }
    if (error == "UniqueViolation") {
        return std::ranges::any_of(job.parts, [this](Part const& part) {
            return !part.name.empty() && std::ranges::any_of(jobs, [&](Job const& rival) {
                return std::ranges::any_of(rival.parts, [&](Part const& other) {
                    return other.name == part.name && other.account != part.account;
                });
            });
        });
    }
    if (error == "ActorCrashed") {
        return job.has(Action::panic) || plan.has(Feature::kills);
    }
    // Any call to a grain may end in these ways while there are faults.
    return !plan.is_calm() && job.way != Way::post && job.way != Way::step &&
           is_one_of(error, {"Timeout", "NodeLost", "StorageFailed", "Overloaded"});
}

void Ledger::record_outcome(Job& job, std::string outcome)
{
    if (job.way == Way::key && !job.outcome.empty() && job.outcome != outcome &&
        !has_lost_commits()) {
        fail("a key gets two different replies",
             fmt::format("{} and {} for {}", job.outcome, outcome, describe(job)));
    }
    job.outcome = std::move(outcome);
}

// A read must return a version that was the stored one at some moment while it ran.
void Ledger::on_read(std::int64_t account, std::size_t known_versions, std::int64_t version)
{
    ++counts["reads"];
    std::vector<std::int64_t> const& versions = history.versions[std::size_t(account)];
    if (version != 0 && !attempt(version).was_stored) {
        fail("a read returns a state that is not stored",
             fmt::format("version {} of account {}", version, account));
    }
    if ((has_lost_commits() && !is_at_rest) || (version == 0 && known_versions == 0)) {
        return;
    }
    auto const oldest = versions.begin() + std::max(std::ptrdiff_t(known_versions) - 1, {});
    if (std::find(oldest, versions.end(), version) == versions.end()) {
        fail("a read returns a stale state",
             fmt::format("version {} of account {}", version, account));
    }
}

Job const* Ledger::find_unfinished() const
{
    auto const is_owed = [this](Job const& job) {
        if (job.cause == nullptr || !history.contains(*job.cause)) {
            return false;
        }
        // Erasing an account cancels its reminders, and only a fault may lose a send.
        return job.way == Way::post       ? !has_dead_posts
               : job.way == Way::reminder ? !plan.has(Feature::erasure)
                                          : plan.is_calm();
    };
    auto const found = std::ranges::find_if(
        jobs, [&](Job const& job) { return is_owed(job) && !history.committed.contains(&job); });
    return found != jobs.end() ? &*found : nullptr;
}

void Ledger::check_at_rest()
{
    for (auto const& [job, attempt] : history.committed) {
        if (attempt->is_return) {
            ++counts["returned posts"];
            continue;
        }
        if (job->is_refused && !has_lost_commits()) {
            fail("a refused job has taken effect", text_of(*attempt));
        }
        if (job->parts.size() > 1) {
            ++counts["transactions"];
            ++counts[fmt::format("transactions by {}", way_names[std::size_t(job->way)])];
            counts["nested enlists"] += job->parts.back().parent != 0 ? 1 : 0;
            counts["erasures"] += job->has(Action::close) ? 1 : 0;
            counts["renames"] += job->has(Action::rename) ? 1 : 0;
            counts["transactions across versions"] +=
                attempt->turns.front().sees_added != attempt->turns.back().sees_added ? 1 : 0;
        }
        if (job->cause != nullptr && job->cause->turns.size() > 1) {
            ++counts[fmt::format("{}s of transactions", way_names[std::size_t(job->way)])];
        }
    }
    if (plan.is_calm() && counts["transactions"] == 0) {
        fail("no transaction has succeeded", plan.to_text());
    }
}

void Ledger::trace(std::string_view line)
{
    if (is_verbose_) {
        fmt::print("{:7} ms  {}\n", now().millis(), line);
        std::fflush(stdout); // the process may be about to abort
    }
}

void Ledger::fail(std::string_view problem, std::string_view detail)
{
    if (violation.empty()) {
        violation = fmt::format("{}: {}", problem, detail);
        trace("VIOLATION: " + violation);
    }
}

} // namespace transaction_workload
