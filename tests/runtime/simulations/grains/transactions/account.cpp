// The messages and the grains are written as janusc would generate them.

#include "account.hpp"

#include <fmt/format.h>
#include <janus/cluster.hpp>
#include <janus/core.hpp>
#include <janus/detail/wire/wire_message.hpp>
#include <janus/workflow.hpp>

#include "commit/grain_state.hpp"

namespace transaction_workload {

using boost::serialization::make_nvp;

struct BankMsg {
    struct Order {
        std::int64_t job = 0;

        template <class Archive> void serialize(Archive& archive, unsigned)
        {
            archive& make_nvp("job", job);
        }
    };
    /// Is atomic, and replies with the attempt.
    struct Call {
        std::int64_t job = 0;
        janus::Reply<std::int64_t> reply = {};

        template <class Archive> void serialize(Archive& archive, unsigned)
        {
            archive& make_nvp("job", job) & make_nvp("reply", reply);
        }
    };
    struct Post : Order {};  ///< Is atomic.
    struct Touch : Order {}; ///< Is a plain turn.
    /// Replies with the version of an account, or with 1 if an errand has ended.
    struct Read {
        janus::Reply<std::int64_t> reply = {};

        template <class Archive> void serialize(Archive& archive, unsigned)
        {
            archive& make_nvp("reply", reply);
        }
    };
    struct Enlisted {
        std::int64_t attempt = 0;
        std::int64_t part = 0;
        std::int64_t amount = 0;

        template <class Archive> void serialize(Archive& archive, unsigned)
        {
            archive& make_nvp("attempt", attempt) & make_nvp("part", part) &
                make_nvp("amount", amount);
        }
    };
    using Result = Read; ///< The runtime needs this case of a workflow.
    enum class Case : std::uint8_t { Call, Post, Touch, Read, Enlisted };

    janus::Variant<Call, Post, Touch, Read, Enlisted> value;
};

struct AccountState {
    Fields summary() const;
    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& make_nvp("version", version) & make_nvp("balance", balance) &
            make_nvp("name", name) & make_nvp("journal", journal) & make_nvp("padding", padding);
        if (sees_added) {
            archive& make_nvp("added", added);
        }
    }

    bool sees_added = true;
    std::int64_t version = 0;
    std::int64_t balance = 0;
    janus::Option<janus::String> name = {};
    janus::List<std::int64_t> journal = {}; ///< All versions, which a change log appends.
    janus::String padding = {}; ///< Makes the state so large that it is stored as changes.
    std::int64_t added = 0;
};

class Account : public AccountState {
public:
    explicit Account(std::int64_t key);

    janus::Behaviour run(janus::Mailbox<BankMsg>& inbox);
    void on_deactivate(janus::DeactivationReason reason);
    void on_reminder(janus::String const& job);
    void on_returned(janus::GrainRef<BankMsg> const&, BankMsg message,
                     janus::AskError const& error);
    void janus_columns(auto& columns) const { columns(name); }

private:
    janus::Task<bool> take_part(Attempt& attempt, std::size_t index, std::int64_t amount);
    bool try_act(Attempt& attempt, std::size_t index, std::int64_t amount);
    void enlist_children(Attempt const& attempt, std::size_t index);
    void cause_effects(Attempt const& attempt);
    void change(Attempt const& attempt);
    void run_plain_turn(Attempt& attempt);
    void record(Attempt& attempt, std::size_t index, Fields before, Fields after) const;

    std::int64_t key_;
};

/// The key of an errand is its job. Any message starts it.
struct Errand {
    explicit Errand(std::int64_t key) : job(key) {}

    janus::Behaviour run(janus::Mailbox<BankMsg>& inbox);
    void janus_resume();
    static janus::WorkflowTable const janus_steps;
    auto janus_workflow()
    {
        return janus::detail::workflow_members(status, step, error, input, output);
    }
    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& make_nvp("status", status) & make_nvp("step", step) & make_nvp("error", error) &
            make_nvp("input", input) & make_nvp("output", output);
    }

    std::int64_t job;
    janus::WorkflowStatus status{};
    janus::String step;
    janus::String error;
    janus::Option<janus::String> input;
    janus::Option<std::int64_t> output;
};

} // namespace transaction_workload

template <> struct janus::type_info<transaction_workload::BankMsg> {
    static constexpr std::string_view name = "workload.BankMsg";
    static constexpr std::array<std::string_view, 5> cases{"Call", "Post", "Touch", "Read",
                                                           "Enlisted"};
    static janus::WireMessage const wire;
};
template <> struct janus::reply_field<transaction_workload::BankMsg::Call> {
    using Case = transaction_workload::BankMsg::Call;
    static constexpr janus::Reply<std::int64_t> Case::* pointer = &Case::reply;
};
template <> struct janus::reply_field<transaction_workload::BankMsg::Read> {
    using Case = transaction_workload::BankMsg::Read;
    static constexpr janus::Reply<std::int64_t> Case::* pointer = &Case::reply;
};
janus::WireMessage const janus::type_info<transaction_workload::BankMsg>::wire =
    janus::wire_message<transaction_workload::BankMsg>();

template <> struct janus::actor_traits<transaction_workload::Account> {
    using message = transaction_workload::BankMsg;
    using returned = message;
    using key = std::tuple<std::int64_t>;
    static constexpr std::string_view name = "workload.Account";
    static constexpr bool hibernates = true;
    static constexpr bool posts = true;
    static constexpr std::uint32_t max_post_attempts = 2;
    static constexpr std::array<std::string_view, 2> atomic{"BankMsg.Call", "BankMsg.Post"};
    static constexpr std::array<std::string_view, 4> writing_messages{
        "BankMsg.Call", "BankMsg.Post", "BankMsg.Touch", "BankMsg.Enlisted"};
    static constexpr std::array<janus::ViewColumn, 2> columns{
        {{"key", janus::ColumnType::integer, janus::ColumnRole::key},
         {"name", janus::ColumnType::text, janus::ColumnRole::field}}};
    static constexpr janus::ViewIndex indexes[]{{.fields = {"name"}, .is_unique = true}};
    static constexpr janus::GrainView view{name, "", 1, columns, indexes};
};
template <> struct janus::actor_traits<transaction_workload::Errand> {
    using message = transaction_workload::BankMsg;
    using workflow = message;
    using key = std::tuple<std::int64_t>;
    static constexpr std::string_view name = "workload.Errand";
    static constexpr bool hibernates = true;
    static constexpr bool posts = true;
};

namespace transaction_workload {

namespace {

using janus::detail::GrainType;

Ledger* the_ledger = nullptr;
std::array<GrainType, 2> account_types{janus::detail::grain_type_of<Account>,
                                       janus::detail::grain_type_of<Account>};
std::array<janus::detail::ProgramTypes, 2> versions_of_program;

bool is_upgraded_node()
{
    janus::detail::Cell const* const cell = janus::detail::current().cell;
    return cell != nullptr && cell->runtime->types == &versions_of_program[1];
}

janus::ActorRef<BankMsg> reference_to(GrainType const& type, std::int64_t key)
{
    return janus::ActorRef<BankMsg>(janus::detail::find_grain(
        janus::detail::current_runtime(), type, *janus::detail::encode_key(std::tuple{key})));
}

janus::ActorRef<BankMsg> account_at(std::int64_t account)
{
    return reference_to(account_types[is_upgraded_node() ? 1 : 0], account);
}

janus::AskError refusal()
{
    return {janus::AskError::Failed{"Refused"}};
}

janus::Task<> wait_at_random()
{
    auto pause = janus::sleep(janus::milliseconds(1 << the_ledger->below(6)));
    co_await pause;
}

} // namespace

// -- Accounts

Fields AccountState::summary() const
{
    std::uint64_t digest = padding.view().size();
    for (std::int64_t const entry : journal) {
        digest = digest * 31 + static_cast<std::uint64_t>(entry);
    }
    return {version, balance, name.is_some() ? name->to_std() : std::string(), digest, added};
}

Account::Account(std::int64_t key) : AccountState{is_upgraded_node()}, key_(key) {}

janus::Behaviour Account::run(janus::Mailbox<BankMsg>& inbox)
{
    Ledger& ledger = *the_ledger;
    for (;;) {
        BankMsg& message = co_await inbox.next();
        BankMsg::Case const kind = janus::which(message);
        if (kind == BankMsg::Case::Read) {
            janus::as<BankMsg::Read>(message).reply.send(version);
        } else if (kind == BankMsg::Case::Touch) {
            run_plain_turn(
                ledger.begin_attempt(ledger.job(janus::as<BankMsg::Touch>(message).job)));
        } else if (kind == BankMsg::Case::Call) {
            BankMsg::Call call = std::move(janus::as<BankMsg::Call>(message));
            Attempt& attempt = ledger.begin_attempt(ledger.job(call.job));
            janus::Task<bool> handling = take_part(attempt, 0, 0);
            (void)co_await handling; // the first part never refuses
            call.reply.send(attempt.id);
        } else {
            BankMsg::Enlisted const part =
                kind == BankMsg::Case::Enlisted
                    ? janus::as<BankMsg::Enlisted>(message)
                    : BankMsg::Enlisted{
                          ledger.begin_attempt(ledger.job(janus::as<BankMsg::Post>(message).job))
                              .id};
            janus::Task<bool> handling =
                take_part(ledger.attempt(part.attempt), std::size_t(part.part), part.amount);
            bool const has_succeeded = co_await handling;
            if (!has_succeeded) {
                inbox.acknowledgement().fail(refusal());
            }
        }
    }
}

// Returns false to refuse.
janus::Task<bool> Account::take_part(Attempt& attempt, std::size_t index, std::int64_t amount)
{
    Ledger& ledger = *the_ledger;
    if (ledger.chance(Feature::waits, 12)) {
        // An ask of an account that may be held can close a cycle, which only the hold limit ends.
        std::int64_t const other = ledger.plan.is_calm() ? bystander : ledger.below(bystander + 1);
        auto reading = read_account(other != key_ ? other : bystander, janus::seconds(2));
        (void)co_await reading;
    } else if (ledger.chance(Feature::waits, 8)) {
        janus::Task<> waiting = wait_at_random();
        co_await waiting;
    }
    Fields const before = summary();
    bool const has_succeeded = try_act(attempt, index, amount);
    Fields const after = summary();
    if (ledger.chance(Feature::waits, 8)) {
        janus::Task<> waiting = wait_at_random();
        co_await waiting;
    }
    if (has_succeeded) {
        record(attempt, index, before, after);
    }
    co_return has_succeeded;
}

// A turn that fails changes the state and causes effects first, all of which must be undone.
bool Account::try_act(Attempt& attempt, std::size_t index, std::int64_t amount)
{
    Part const& part = attempt.job->parts[index];
    if (part.action != Action::read) {
        change(attempt);
    }
    balance += amount;
    if (part.action == Action::rename) {
        name = part.name.empty() ? janus::Option<janus::String>() : janus::String(part.name);
    }
    enlist_children(attempt, index);
    if (part.action != Action::read) {
        cause_effects(attempt);
    }
    if (part.action == Action::panic) {
        janus::panic("", "the job panics");
    }
    if (part.action == Action::close) {
        bool const is_empty = balance == 0;
        janus::erase();
        return is_empty;
    }
    return part.action != Action::refuse;
}

void Account::enlist_children(Attempt const& attempt, std::size_t index)
{
    std::vector<Part> const& parts = attempt.job->parts;
    for (std::size_t child = index + 1; child < parts.size(); ++child) {
        Part const& part = parts[child];
        if (part.parent != index) {
            continue;
        }
        std::int64_t amount = 0;
        if (parts[index].action == Action::close) {
            amount = index == 0 ? balance : 0;
        } else if (parts[index].action != Action::read && part.action != Action::read) {
            // The stored balance stands for one that the handler has asked for.
            amount = part.action == Action::close
                         ? -the_ledger->history.accounts[std::size_t(part.account)].balance
                         : 1 + the_ledger->below(1'000);
        }
        balance -= amount;
        janus::GrainRef<BankMsg>(account_at(part.account))
            .enlist(BankMsg::Enlisted{attempt.id, std::int64_t(child), amount});
    }
}

// The job of an effect has no effects itself, so that the load ends.
void Account::cause_effects(Attempt const& attempt)
{
    Ledger& ledger = *the_ledger;
    if (attempt.job->cause != nullptr) {
        return;
    }
    std::vector<Part> const& posted = attempt.job->posted_parts;
    if (!posted.empty() || ledger.chance(Feature::posts, 5)) {
        Job const& job = posted.empty() ? ledger.draw_job(Way::post, &attempt)
                                        : ledger.add({Way::post, posted, &attempt});
        janus::GrainRef<BankMsg>(account_at(job.parts[0].account)).post(BankMsg::Post{{job.id}});
    }
    if (ledger.chance(Feature::sends, 5)) {
        std::int64_t const receiver = ledger.below(2) == 0 ? bystander : ledger.below(bystander);
        Job const& job = ledger.add({Way::send, {{receiver}}, &attempt});
        account_at(receiver).send(BankMsg::Touch{{job.id}});
    }
    if (ledger.chance(Feature::reminders, 8)) {
        Job const& job = ledger.add({Way::reminder, {{key_}}, &attempt});
        janus::grain_remind(janus::to_text(job.id), janus::seconds(1));
    }
}

void Account::change(Attempt const& attempt)
{
    version = attempt.id;
    added = sees_added ? attempt.id : 0;
    journal.push(attempt.id);
    if (the_ledger->plan.has(Feature::large_states) && key_ != 2 && padding.is_empty()) {
        padding = janus::String(std::string(2 * janus::large_value, 'x'));
    }
}

void Account::run_plain_turn(Attempt& attempt)
{
    Fields const before = summary();
    change(attempt);
    record(attempt, 0, before, summary());
}

void Account::record(Attempt& attempt, std::size_t index, Fields before, Fields after) const
{
    if (the_ledger->is_verbose()) {
        the_ledger->trace(fmt::format("{}: account {} at version {} {} part {} of attempt {} at {}",
                                      janus::cluster::here().view(), key_, before.version,
                                      attempt.is_return ? "gets back" : "runs", index, attempt.id,
                                      describe(*attempt.job)));
    }
    the_ledger->add_turn(attempt, {index, key_, std::move(before), std::move(after), sees_added});
}

void Account::on_deactivate(janus::DeactivationReason reason)
{
    Ledger& ledger = *the_ledger;
    ledger.trace(fmt::format("account {} is deactivated: {}", key_, janus::to_text(reason).view()));
    ledger.counts["migrations"] += reason == janus::DeactivationReason::migrating ? 1 : 0;
    if (ledger.plan.has(Feature::hooks) && key_ < 2 && !ledger.is_at_rest) {
        run_plain_turn(ledger.begin_attempt(ledger.add({Way::hook, {{key_}}})));
    }
}

void Account::on_reminder(janus::String const& job)
{
    run_plain_turn(the_ledger->begin_attempt(the_ledger->job(std::stoll(job.to_std()))));
}

void Account::on_returned(janus::GrainRef<BankMsg> const&, BankMsg message,
                          janus::AskError const& error)
{
    Job& job = the_ledger->job(janus::as<BankMsg::Post>(message).job);
    the_ledger->on_error(job, error.name().to_std(), false);
    Attempt& attempt = the_ledger->begin_attempt(job);
    attempt.is_return = true;
    run_plain_turn(attempt);
}

// -- Errands

janus::WorkflowTable const Errand::janus_steps{
    .steps = {{.name = "call", .kind = janus::StepKind::ask}}};

janus::Behaviour Errand::run(janus::Mailbox<BankMsg>& inbox)
{
    for (;;) {
        BankMsg& message = co_await inbox.next();
        janus::workflow_start(janus::String());
        // A caller that waited for the result would be a new message for each activation, so the
        // fault `deactivate` could keep the errand from ever getting the reply to its step.
        janus::as<BankMsg::Read>(message).reply.send(status == janus::WorkflowStatus::Done ? 1 : 0);
    }
}

void Errand::janus_resume()
{
    Job& started = the_ledger->job(job);
    if (janus::workflow_position<std::size_t>() != 1) {
        return janus::workflow_ask("call", account_at(started.parts[0].account),
                                   BankMsg::Call{job});
    }
    auto const outcome = janus::workflow_outcome<std::int64_t>();
    if (outcome.is_ok()) {
        the_ledger->on_success(started, *outcome);
    } else {
        the_ledger->on_error(started, outcome.error().name().to_std(), false);
    }
    janus::workflow_return(job);
}

// -- The program and its callers

janus::detail::ProgramTypes const& make_types(Ledger& ledger)
{
    the_ledger = &ledger;
    for (std::size_t version = 0; version < 2; ++version) {
        GrainType& type = account_types[version];
        type.idle_timeout = ledger.plan.idle_timeout;
        type.exposed = ledger.plan.has(Feature::names) ? type.exposed : nullptr;
        versions_of_program[version] = {{&type, &janus::detail::grain_type_of<Errand>},
                                        {&janus::type_info<BankMsg>::wire}};
    }
    return versions_of_program[0];
}

janus::detail::ProgramTypes const& upgraded_types()
{
    return versions_of_program[1];
}

janus::StoreKey const& row_of_account(std::int64_t account)
{
    static std::map<std::int64_t, janus::StoreKey> keys;
    janus::StoreKey& key = keys[account];
    if (key.type.empty()) {
        key = {std::string(account_types[0].name), *janus::detail::encode_key(std::tuple{account})};
    }
    return key;
}

std::optional<Fields> fields_in(janus::StoreRow row)
{
    if (!janus::detail::StoredState().load(row)) {
        return std::nullopt;
    }
    AccountState state;
    if (row.has_fields()) {
        janus::StateReader reader(std::string_view(row.bytes), janus::Unknown::skip);
        state.serialize(reader, 0);
    }
    return state.summary();
}

janus::Task<bool> request(Job& job, Duration timeout)
{
    janus::ActorRef<BankMsg> const first = account_at(job.parts[0].account);
    if (job.way == Way::plain_ask) {
        auto asking = first.ask(BankMsg::Touch{{job.id}}, timeout);
        janus::Result<void> const reply = co_await asking;
        auto const stored = the_ledger->history.committed.find(&job);
        if (reply.is_error()) {
            the_ledger->on_error(job, reply.error().name().to_std(),
                                 reply.error().maybe_executed());
        } else if (stored == the_ledger->history.committed.end() &&
                   !the_ledger->has_lost_commits()) {
            the_ledger->fail("a reply has left without its commit", describe(job));
        }
        co_return true;
    }
    if (job.way == Way::step) { // the errand reports the outcome
        auto asking = reference_to(janus::detail::grain_type_of<Errand>, job.id)
                          .ask(BankMsg::Read{}, timeout);
        janus::Result<std::int64_t> const reply = co_await asking;
        co_return reply.is_ok() && *reply == 1;
    }
    janus::String const key = job.way == Way::key ? janus::to_text(job.id) : janus::String();
    Duration const last_attempt = the_ledger->now() + timeout - janus::milliseconds(500);
    auto asking = janus::ask_with_key(first, BankMsg::Call{job.id}, key, timeout);
    janus::Result<std::int64_t> const reply = co_await asking;
    if (the_ledger->is_verbose()) {
        the_ledger->trace(
            fmt::format("{} returns {}", describe(job), janus::to_text(reply).view()));
    }
    if (reply.is_ok()) {
        the_ledger->on_success(job, *reply);
        co_return true;
    }
    std::string error = reply.error().name().to_std();
    if (error == "Restarting" && job.way == Way::key && the_ledger->now() >= last_attempt) {
        error = "Timeout"; // any call with a key ends with its last error when time runs out
    }
    the_ledger->on_error(job, error, reply.error().maybe_executed());
    co_return error == "Refused" || error == "UniqueViolation" || error == "Deadlock" ||
        (error == "ActorCrashed" && job.has(Action::panic));
}

janus::Task<bool> read_account(std::int64_t account, Duration timeout)
{
    std::size_t const known_versions = the_ledger->history.versions[std::size_t(account)].size();
    auto asking = account_at(account).ask(BankMsg::Read{}, timeout);
    janus::Result<std::int64_t> const reply = co_await asking;
    if (reply.is_ok()) {
        the_ledger->on_read(account, known_versions, *reply);
    } else if (the_ledger->plan.is_calm()) {
        the_ledger->fail("a read fails without a fault", reply.error().name().view());
    }
    co_return reply.is_ok();
}

janus::Behaviour kill_account(std::int64_t account)
{
    account_at(account).kill();
    co_return;
}

janus::Behaviour deactivate_account(std::int64_t account)
{
    janus::deactivate(account_at(account));
    co_return;
}

janus::Behaviour migrate_account(std::int64_t account, std::string node)
{
    auto migrating = janus::cluster::migrate(account_at(account), janus::String(node));
    (void)co_await migrating;
}

} // namespace transaction_workload
