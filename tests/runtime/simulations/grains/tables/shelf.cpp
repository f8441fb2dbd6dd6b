// The messages and the grain are written as janusc would generate them.

#include "shelf.hpp"

#include <memory>
#include <ranges>

#include <fmt/format.h>
#include <janus/cluster.hpp>
#include <janus/core.hpp>
#include <janus/detail/wire/wire_message.hpp>
#include <janus/nursery.hpp>
#include <janus/table.hpp>

#include "commit/grain_state.hpp"

namespace table_workload {

using boost::serialization::make_nvp;

struct ShelfMsg {
    /// Replies with the grain's version.
    struct Call {
        std::int64_t job = 0;
        janus::Reply<std::int64_t> reply = {};

        template <class Archive> void serialize(Archive& archive, unsigned)
        {
            archive& make_nvp("job", job) & make_nvp("reply", reply);
        }
    };
    /// Works like `Call`, but is atomic.
    struct Transact {
        std::int64_t job = 0;
        janus::Reply<std::int64_t> reply = {};

        template <class Archive> void serialize(Archive& archive, unsigned)
        {
            archive& make_nvp("job", job) & make_nvp("reply", reply);
        }
    };
    /// Is sent, posted or enlisted. With `no_job` it is the ask in the middle of another turn.
    struct Tell {
        std::int64_t job = 0;

        template <class Archive> void serialize(Archive& archive, unsigned)
        {
            archive& make_nvp("job", job);
        }
    };
    static constexpr std::int64_t no_job = -1;
    enum class Case : std::uint8_t { Call, Transact, Tell };

    janus::Variant<Call, Transact, Tell> value;
};

using OldLines = janus::SortedMap<std::int64_t, janus::String>;

class Shelf {
public:
    explicit Shelf(std::int64_t key) : key_(key) {}

    janus::Behaviour run(janus::Mailbox<ShelfMsg>& inbox);
    janus::Task<> on_activate() { return run_hook(); }
    janus::Task<> on_deactivate(janus::DeactivationReason reason);
    janus::Task<> on_reminder() { return run_hook(); }
    std::uint32_t migrate(std::uint32_t revision, janus::OldState const& old);
    void janus_columns(auto& columns) const { columns(name_); }

    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& make_nvp("version", version_) & make_nvp("lines", lines_) &
            make_nvp("name", name_) & make_nvp("words", words_);
    }

private:
    template <class K, class V> class Use;

    auto lines();
    auto words();
    janus::Task<bool> handle(Job& job);
    janus::Task<> run_hook();
    janus::Task<> use_tables(Job const& job);
    janus::Task<> use_one_table(bool only_changes);
    janus::Task<> use_beside_task();
    janus::Task<> wait(bool may_commit);
    void cause_effects(Job const& job);
    void erase();
    void note(std::string_view what) const;

    std::int64_t key_;
    std::int64_t version_ = 0;
    janus::Table<std::int64_t, janus::String> lines_{"lines"};
    janus::Table<Word, std::int64_t> words_{"words"};
    janus::Option<janus::String> name_;
    // These are not stored, so an undo leaves them alone.
    std::int64_t last_made_version_ = 0;
    std::shared_ptr<bool> is_reading_ = std::make_shared<bool>(false);
};

} // namespace table_workload

template <> struct janus::type_info<table_workload::ShelfMsg> {
    static constexpr std::string_view name = "workload.ShelfMsg";
    static constexpr std::array<std::string_view, 3> cases{"Call", "Transact", "Tell"};
    static janus::WireMessage const wire;
};
template <> struct janus::reply_field<table_workload::ShelfMsg::Call> {
    using Case = table_workload::ShelfMsg::Call;
    static constexpr janus::Reply<std::int64_t> Case::* pointer = &Case::reply;
};
template <> struct janus::reply_field<table_workload::ShelfMsg::Transact> {
    using Case = table_workload::ShelfMsg::Transact;
    static constexpr janus::Reply<std::int64_t> Case::* pointer = &Case::reply;
};
janus::WireMessage const janus::type_info<table_workload::ShelfMsg>::wire =
    janus::wire_message<table_workload::ShelfMsg>();

template <> struct janus::actor_traits<table_workload::Shelf> {
    using message = table_workload::ShelfMsg;
    using key = std::tuple<std::int64_t>;
    static constexpr std::string_view name = "workload.Shelf";
    static constexpr std::uint32_t revision = 2;
    static constexpr bool has_tables = true;
    static constexpr bool hibernates = true;
    static constexpr bool posts = true;
    static constexpr std::array<std::string_view, 1> atomic{"ShelfMsg.Transact"};
    static constexpr std::array<std::string_view, 3> writing_messages{
        "ShelfMsg.Call", "ShelfMsg.Transact", "ShelfMsg.Tell"};
    static constexpr std::array<janus::ViewColumn, 2> columns{
        {{"key", janus::ColumnType::integer, janus::ColumnRole::key},
         {"name", janus::ColumnType::text, janus::ColumnRole::field}}};
    static constexpr janus::ViewIndex indexes[]{{.fields = {"name"}, .is_unique = true}};
    static constexpr janus::GrainView view{name, "", revision, columns, indexes};
};

namespace table_workload {

namespace {

Ledger* the_ledger = nullptr;
janus::detail::GrainType shelf_type = janus::detail::grain_type_of<Shelf>;

janus::ActorRef<ShelfMsg> shelf_at(std::int64_t shelf)
{
    return janus::ActorRef<ShelfMsg>(janus::detail::find_grain(
        janus::detail::current_runtime(), shelf_type, row_of_shelf(shelf).key));
}

// A call with a key is undone by this error and then repeated, whereas `Failed` would be stored.
janus::AskError refusal_of(Job const& job)
{
    return job.way == Way::key ? janus::AskError{janus::AskError::NoCapableNode{}}
                               : janus::AskError{janus::AskError::Failed{"Refused"}};
}

// Marks a read as running, until it returns or its incarnation ends.
class RunningRead {
public:
    RunningRead(std::int64_t shelf, std::shared_ptr<bool> is_reading)
        : count_(the_ledger->running_reads[std::size_t(shelf)]), is_reading_(std::move(is_reading))
    {
        ++count_;
        *is_reading_ = true;
    }
    RunningRead(RunningRead const&) = delete;
    RunningRead& operator=(RunningRead const&) = delete;
    ~RunningRead()
    {
        --count_;
        *is_reading_ = false;
    }

private:
    int& count_;
    std::shared_ptr<bool> const is_reading_;
};

janus::Task<> watch_reads(std::shared_ptr<bool const> is_reading)
{
    for (int step = 0; step < 3; ++step) {
        if (*is_reading) {
            the_ledger->fail("a task runs during a read", fmt::format("its step {}", step));
        }
        ++the_ledger->counts["steps of tasks"];
        auto pause = janus::sleep(janus::milliseconds(1 << the_ledger->below(5)));
        co_await pause;
    }
}

janus::Task<> send_later(Job const* job)
{
    auto pause = janus::sleep(janus::milliseconds(1 << the_ledger->below(6)));
    co_await pause;
    shelf_at(job->shelves.front()).send(ShelfMsg::Tell{job->id});
}

} // namespace

// -- A table beside its model

// Applies each method to one table and to its map in the Ledger. It must outlive its tasks.
template <class K, class V> class Shelf::Use {
public:
    using Map = std::map<K, V>;
    using Entry = std::tuple<K, V>;

    Use(Shelf& shelf, janus::Table<K, V>& table, Map Contents::* map)
        : shelf_(shelf), table_(table), map_(map)
    {}

    janus::Task<> at_random(bool only_changes)
    {
        std::int64_t const kind = ledger_.below(20);
        if (kind < 8 || only_changes) {
            change();
            co_return;
        }
        janus::Task<> reading = kind < 10   ? read_and_remove()
                                : kind < 13 ? read_one()
                                : kind < 19 ? read_in_order()
                                            : scan(ledger_.below(2) == 0);
        co_await reading;
    }

    // A cursor must see the changes to later keys.
    janus::Task<> scan(bool makes_changes)
    {
        auto cursor = table_.cursor();
        for (janus::Option<Entry> next = first_of(model());;) {
            janus::Task<> reading = expect("next", cursor.next(), next);
            co_await reading;
            if (next.is_none()) {
                co_return;
            }
            if (makes_changes && ledger_.below(4) == 0) {
                change();
            }
            next = first_of(after(std::get<0>(*next)));
        }
    }

private:
    Map const& model() const { return ledger_.version(shelf_.version_).contents.*map_; }
    auto from(K const& key) const
    {
        return std::ranges::subrange(model().lower_bound(key), model().end());
    }
    auto after(K const& key) const
    {
        return std::ranges::subrange(model().upper_bound(key), model().end());
    }
    auto between(K const& low, K const& high) const
    {
        return std::ranges::subrange(model().lower_bound(low),
                                     model().lower_bound(std::max(low, high)));
    }
    auto descending_before(typename Map::const_iterator end) const
    {
        return std::ranges::subrange(std::make_reverse_iterator(end), model().rend());
    }
    static janus::List<Entry> list_of(auto const& entries, std::int64_t limit)
    {
        janus::List<Entry> list;
        for (auto next = entries.begin(); next != entries.end() && limit-- > 0; ++next) {
            list.push(Entry(next->first, next->second));
        }
        return list;
    }
    static janus::Option<Entry> first_of(auto const& entries) { return list_of(entries, 1).pop(); }
    janus::Option<V> value_of(K const& key) const
    {
        return model().contains(key) ? janus::Option<V>(model().at(key)) : janus::Option<V>();
    }

    std::int64_t draw_limit() { return ledger_.below(8) == 0 ? 100 : ledger_.below(7); }
    void note(std::string_view method, auto const&... arguments) const
    {
        if (ledger_.is_verbose()) {
            shelf_.note(
                fmt::format("{}{}", method, janus::to_text(std::tuple(arguments...)).view()));
        }
    }

    void set_model(Map changed)
    {
        if (changed != model()) {
            Contents contents = ledger_.version(shelf_.version_).contents;
            contents.*map_ = std::move(changed);
            shelf_.version_ = ledger_.add_version(shelf_.version_, std::move(contents));
            shelf_.last_made_version_ = shelf_.version_;
        }
    }

    void change()
    {
        Map changed = model();
        if (ledger_.chance(Feature::clears, 12)) {
            note("clear");
            table_.clear();
            changed.clear();
        }
        bool const removes = ledger_.below(4) == 0;
        for (std::int64_t left = ledger_.below(8) == 0 ? 12 : ledger_.below(4); left > 0; --left) {
            K const key = ledger_.draw<K>();
            if (removes) {
                note("remove", key);
                table_.remove(key);
                changed.erase(key);
            } else {
                V const& value = changed[key] = ledger_.draw<V>();
                note("set", key, value);
                table_.set(key, value);
            }
        }
        set_model(std::move(changed));
    }

    janus::Task<> read_one()
    {
        K const key = ledger_.draw<K>();
        note("looks up", key);
        switch (ledger_.below(4)) {
        case 0:
            return expect("get", table_.get(key), value_of(key));
        case 1: {
            V const otherwise = ledger_.draw<V>();
            return expect("get_or", table_.get_or(key, otherwise),
                          model().contains(key) ? model().at(key) : otherwise);
        }
        case 2:
            return expect("contains", table_.contains(key), model().contains(key));
        default:
            return expect("is_empty", table_.is_empty(), model().empty());
        }
    }

    janus::Task<> read_in_order()
    {
        K const key = ledger_.draw<K>();
        K const high = ledger_.draw<K>();
        std::int64_t const limit = draw_limit();
        note("reads with", key, high, limit);
        switch (ledger_.below(7)) {
        case 0:
            return expect("first", table_.first(), first_of(model()));
        case 1:
            return expect("last", table_.last(), first_of(descending_before(model().end())));
        case 2:
            return expect("floor", table_.floor(key),
                          first_of(descending_before(model().upper_bound(key))));
        case 3:
            return expect("ceiling", table_.ceiling(key), first_of(from(key)));
        case 4:
            return expect("range", table_.range(key, high, limit),
                          list_of(between(key, high), limit));
        case 5:
            return expect("after", table_.after(key, limit), list_of(after(key), limit));
        default:
            return expect("before", table_.before(key, limit),
                          list_of(descending_before(model().lower_bound(key)), limit));
        }
    }

    janus::Task<> read_and_remove()
    {
        K const key = ledger_.draw<K>();
        K const high = ledger_.draw<K>();
        std::int64_t const limit = draw_limit();
        note("removes with", key, high, limit);
        janus::List<Entry> removed;
        janus::Task<> reading;
        Map changed = model();
        switch (ledger_.below(4)) {
        case 0:
            changed.erase(key);
            reading = expect("take", table_.take(key), value_of(key));
            break;
        case 1:
            removed = list_of(model(), 1);
            reading = expect("pop_first", table_.pop_first(), first_of(model()));
            break;
        case 2:
            removed = list_of(descending_before(model().end()), 1);
            reading =
                expect("pop_last", table_.pop_last(), first_of(descending_before(model().end())));
            break;
        default:
            removed = list_of(between(key, high), limit);
            reading = expect("remove_range", table_.remove_range(key, high, limit),
                             std::ranges::distance(between(key, high)) > limit);
        }
        co_await reading;
        for (Entry const& entry : removed) {
            changed.erase(std::get<0>(entry));
        }
        set_model(std::move(changed));
    }

    template <class T> janus::Task<> expect(char const* method, janus::Task<T> reading, T expected)
    {
        RunningRead const running(shelf_.key_, shelf_.is_reading_);
        ledger_.before_read(shelf_.key_);
        Duration const start = ledger_.now();
        T const found = co_await reading;
        ++ledger_.counts["reads"];
        ledger_.counts["reads that wait"] += ledger_.now() != start ? 1 : 0;
        note(method, found);
        if (found != expected) {
            ledger_.fail("a read differs from the model",
                         fmt::format("`{}` yields {} instead of {} at version {} of shelf {}",
                                     method, janus::to_text(found).view(),
                                     janus::to_text(expected).view(), shelf_.version_,
                                     shelf_.key_));
        }
    }

    Ledger& ledger_ = *the_ledger;
    Shelf& shelf_;
    janus::Table<K, V>& table_;
    Map Contents::* map_;
};

auto Shelf::lines()
{
    return Use<std::int64_t, janus::String>(*this, lines_, &Contents::lines);
}

auto Shelf::words()
{
    return Use<Word, std::int64_t>(*this, words_, &Contents::words);
}

// -- The turns of a shelf

janus::Behaviour Shelf::run(janus::Mailbox<ShelfMsg>& inbox)
{
    for (;;) {
        ShelfMsg message = std::move(co_await inbox.next());
        janus::Reply<std::int64_t>* reply = nullptr;
        std::int64_t id = 0;
        if (janus::which(message) == ShelfMsg::Case::Call) {
            id = janus::as<ShelfMsg::Call>(message).job;
            reply = &janus::as<ShelfMsg::Call>(message).reply;
        } else if (janus::which(message) == ShelfMsg::Case::Transact) {
            id = janus::as<ShelfMsg::Transact>(message).job;
            reply = &janus::as<ShelfMsg::Transact>(message).reply;
        } else if (id = janus::as<ShelfMsg::Tell>(message).job; id == ShelfMsg::no_job) {
            continue;
        }
        Job& job = the_ledger->job(id);
        janus::Task<bool> handling = handle(job);
        bool const has_succeeded = co_await handling;
        if (reply == nullptr && !has_succeeded) {
            inbox.acknowledgement().fail(refusal_of(job));
        } else if (reply != nullptr && has_succeeded) {
            reply->send(version_);
        } else if (reply != nullptr) {
            reply->fail(refusal_of(job));
        }
    }
}

// Yields false to refuse. A turn that fails uses the tables first, which must then be undone.
janus::Task<bool> Shelf::handle(Job& job)
{
    Ledger& ledger = *the_ledger;
    note("begins " + describe(job));
    bool const follows_undo = std::exchange(last_made_version_, 0) > version_;
    ledger.counts["undone turns"] += follows_undo ? 1 : 0;
    ledger.counts["turns beside commits"] += ledger.version(version_).was_stored ? 0 : 1;
    if (job.work == Work::scan) {
        auto of_lines = lines();
        auto of_words = words();
        janus::Task<> scanning = of_lines.scan(false);
        co_await scanning;
        scanning = of_words.scan(false);
        co_await scanning;
    } else if (job.work == Work::erase) {
        erase();
    } else if (!ledger.is_at_rest) {
        janus::Task<> working = use_tables(job);
        co_await working;
    }
    if (key_ == job.shelves.front()) {
        for (std::int64_t const guest : job.shelves | std::views::drop(1)) {
            janus::GrainRef<ShelfMsg>(shelf_at(guest)).enlist(ShelfMsg::Tell{job.id});
        }
    }
    Ending const ending =
        key_ == job.shelves.back() ? std::exchange(job.ending, Ending::returns) : Ending::returns;
    note(std::array{"ends its turn", "refuses", "panics"}[std::size_t(ending)]);
    if (ending == Ending::panics) {
        janus::panic("", "the job panics");
    }
    co_return ending == Ending::returns;
}

janus::Task<> Shelf::use_tables(Job const& job)
{
    Ledger& ledger = *the_ledger;
    for (std::int64_t left = 1 + ledger.below(5); left > 0; --left) {
        if (ledger.chance(Feature::erasure, 24)) {
            erase();
            ledger.counts[left > 1 ? "erasures within turns" : "erasures that end turns"] += 1;
        } else if (job.way != Way::hook && ledger.chance(Feature::waits, 6)) {
            janus::Task<> waiting = wait(!job.is_atomic());
            co_await waiting;
        } else {
            cause_effects(job);
            // An atomic turn that has sent a message must not wait for a task.
            bool const may_wait =
                !job.is_atomic() || job.is_effect || !ledger.plan.has(Feature::sends);
            janus::Task<> use = may_wait && ledger.chance(Feature::tasks, 6)
                                    ? use_beside_task()
                                    : use_one_table(job.only_changes);
            co_await use;
        }
    }
    bool const is_transaction = job.way == Way::transaction || job.way == Way::keyed_transaction;
    if (is_transaction && ledger.chance(Feature::names, 2)) {
        name_ = janus::to_text(ledger.below(shelf_count + 1));
    }
}

janus::Task<> Shelf::use_one_table(bool only_changes)
{
    auto of_lines = lines();
    auto of_words = words();
    janus::Task<> use = the_ledger->below(2) == 0 ? of_lines.at_random(only_changes)
                                                  : of_words.at_random(only_changes);
    co_await use;
}

// The task shares the grain's state, so it may run at any wait except that of a read.
janus::Task<> Shelf::use_beside_task()
{
    janus::Nursery const nursery = janus::open_nursery();
    (void)nursery.spawn_sharing([flag = is_reading_] { return watch_reads(flag); });
    for (int left = 2; left > 0; --left) {
        janus::Task<> use = use_one_table(false);
        co_await use;
        janus::Task<> waiting = wait(false);
        co_await waiting;
    }
    janus::BlockExit exit;
    auto closing = nursery.close(exit);
    (void)co_await closing;
}

janus::Task<> Shelf::wait(bool may_commit)
{
    Ledger& ledger = *the_ledger;
    std::int64_t const kind = may_commit ? ledger.below(3) : 0;
    note(std::array{"sleeps", "saves", "asks"}[std::size_t(kind)]);
    ledger.counts["saves and asks within turns"] += kind != 0 ? 1 : 0;
    if (kind == 0) {
        auto pause = janus::sleep(janus::milliseconds(1 << ledger.below(6)));
        co_await pause;
    } else if (kind == 1) {
        janus::grain_save();
    } else { // Two grains may ask each other, which the timeout ends.
        std::int64_t const other = (key_ + 1 + ledger.below(shelf_count - 1)) % shelf_count;
        auto asking =
            shelf_at(other).ask(ShelfMsg::Tell{ShelfMsg::no_job}, janus::milliseconds(100));
        (void)co_await asking;
    }
}

// A read that committed in order to release one of these effects would split an atomic turn.
void Shelf::cause_effects(Job const& job)
{
    Ledger& ledger = *the_ledger;
    if (job.is_effect) {
        return;
    }
    std::int64_t const receiver = ledger.below(shelf_count);
    if (ledger.chance(Feature::posts, 10)) {
        janus::GrainRef<ShelfMsg>(shelf_at(receiver))
            .post(ShelfMsg::Tell{ledger.draw_job(Way::post, receiver, true).id});
    }
    if (ledger.chance(Feature::sends, 10)) {
        shelf_at(receiver).send(ShelfMsg::Tell{ledger.draw_job(Way::send, receiver, true).id});
    }
    if (ledger.chance(Feature::reminders, 16)) {
        janus::grain_remind("work", janus::seconds(1));
    }
    if (ledger.plan.has(Feature::sends) && ledger.chance(Feature::tasks, 10)) {
        Job const* const sent = &ledger.draw_job(Way::send, receiver, true);
        (void)janus::spawn_task([sent] { return send_later(sent); });
    }
}

// The runtime replaces the object with a new one at the same address.
void Shelf::erase()
{
    note("erases itself");
    the_ledger->note_erasure(version_);
    janus::erase();
}

janus::Task<> Shelf::run_hook()
{
    note("runs a hook");
    if (!the_ledger->is_at_rest && the_ledger->chance(Feature::hooks, 2)) {
        Job const job{.way = Way::hook, .shelves = {key_}, .is_effect = the_ledger->below(2) == 0};
        janus::Task<> working = use_tables(job);
        co_await working;
    }
}

janus::Task<> Shelf::on_deactivate(janus::DeactivationReason reason)
{
    Ledger& ledger = *the_ledger;
    note("is deactivated: " + janus::to_text(reason).to_std());
    ledger.counts["migrations"] += reason == janus::DeactivationReason::migrating ? 1 : 0;
    janus::Task<> hook = run_hook();
    co_await hook;
    if (reason == janus::DeactivationReason::expired) {
        ++ledger.counts["expiries"];
        ledger.note_erasure(version_);
    }
}

std::uint32_t Shelf::migrate(std::uint32_t revision, janus::OldState const& old)
{
    for (auto const& [key, value] : old.get<OldLines>("old_lines")) {
        lines_.set(key, value);
    }
    ++the_ledger->counts["schema migrations"];
    return revision + 1;
}

void Shelf::note(std::string_view what) const
{
    if (the_ledger->is_verbose()) {
        the_ledger->trace(fmt::format("{}: shelf {} at version {} {}",
                                      janus::cluster::here().view(), key_, version_, what));
    }
}

// -- The store

namespace {

// The first revision has the table of words too, which its row shows only as a count of changes.
struct OldShelf {
    struct Table {
        template <class Archive> void serialize(Archive& archive, unsigned)
        {
            archive& janus::stored_field("changes", changes, "#1");
        }
        std::uint64_t changes = 1;
    };
    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& make_nvp("version", version) & make_nvp("old_lines", lines) &
            make_nvp("words", words);
    }

    std::int64_t version = 0;
    OldLines lines = {};
    Table words = {};
};

using Entries = janus::detail::MemoryTables::Entries;
using Tables = std::map<janus::detail::TableTag, Entries>;

template <class K, class V>
void add_table(Tables& tables, std::string_view name, std::map<K, V> const& model)
{
    for (auto const& [key, value] : model) {
        tables[janus::detail::field_tag(name)].emplace(
            janus::detail::encode_table_key(&key, janus::detail::wire_type<K>),
            *janus::encode(value));
    }
}

// Returns the tables that have entries.
Tables stored_form_of(Contents const& contents, bool is_old)
{
    Tables tables;
    add_table(tables, "words", contents.words);
    if (!is_old) {
        add_table(tables, "lines", contents.lines);
    }
    return tables;
}

std::size_t count_entries(Tables const& tables)
{
    return std::size_t(std::ranges::distance(tables | std::views::values | std::views::join));
}

} // namespace

janus::StoreKey const& row_of_shelf(std::int64_t shelf)
{
    static std::map<std::int64_t, janus::StoreKey> keys;
    janus::StoreKey& key = keys[shelf];
    if (key.type.empty()) {
        key = {std::string(shelf_type.name), *janus::detail::encode_key(std::tuple{shelf})};
    }
    return key;
}

void put_old_row(janus::detail::ModelStore& store, std::int64_t shelf)
{
    Ledger& ledger = *the_ledger;
    Contents contents;
    OldShelf old;
    for (std::int64_t left = ledger.below(4) == 0 ? 0 : 16; left > 0; --left) {
        std::int64_t const key = ledger.draw<std::int64_t>();
        ledger.draw(contents.lines[key]);
        old.lines.set(key, contents.lines[key]);
        ledger.draw(contents.words[ledger.draw<Word>()]);
    }
    store.tables().live[row_of_shelf(shelf)] = stored_form_of(contents, true);
    old.version = ledger.add_version(0, std::move(contents));
    ledger.on_replaced(shelf, old.version);

    janus::StateWriter writer;
    writer.write_record(old);
    janus::StoreRow& row = store.rows()[row_of_shelf(shelf)];
    row.has_state = true;
    row.bytes = writer.take();
    row.revision = 1;
    row.checksum = row.owner = 0;
    ++row.etag;
    ++row.epoch;
    row.write_id = static_cast<std::uint64_t>(old.version);
    row.stored_at =
        janus::RowTime(janus::Timestamp() + janus::nanoseconds(ledger.clock.wall_nanoseconds()));
}

std::int64_t check_entries(std::map<janus::StoreKey, janus::StoreRow> const& rows,
                           janus::detail::MemoryTables const& tables, std::int64_t shelf)
{
    janus::StoreKey const& key = row_of_shelf(shelf);
    janus::StoreRow row = rows.contains(key) ? rows.at(key) : janus::StoreRow();
    std::int64_t version = 0;
    if (!janus::detail::StoredState().load(row)) {
        the_ledger->fail("a row is damaged", fmt::format("shelf {}", shelf));
    } else if (row.has_fields()) {
        janus::OldState({row.bytes}).read("version", version);
    }
    Tables found = tables.live.contains(key) ? tables.live.at(key) : Tables();
    std::erase_if(found, [](auto const& table) { return table.second.empty(); });
    Tables const expected =
        stored_form_of(the_ledger->version(version).contents, row.revision == 1);
    if (found != expected) {
        the_ledger->fail("the stored entries are not those of their row",
                         fmt::format("shelf {} has {} entries, and its version {} has {}", shelf,
                                     count_entries(found), version, count_entries(expected)));
    }
    return version;
}

// -- The program and its callers

janus::detail::ProgramTypes const& make_types(Ledger& ledger)
{
    static janus::detail::ProgramTypes const types{{&shelf_type},
                                                   {&janus::type_info<ShelfMsg>::wire}};
    the_ledger = &ledger;
    shelf_type.idle_timeout = ledger.plan.idle_timeout;
    shelf_type.expiry = ledger.plan.has(Feature::expiry) ? expiry_time : Duration();
    shelf_type.exposed = ledger.plan.has(Feature::names) ? shelf_type.exposed : nullptr;
    return types;
}

janus::Task<janus::Option<std::int64_t>> request(Job& job, Duration timeout)
{
    Ledger& ledger = *the_ledger;
    janus::ActorRef<ShelfMsg> const first = shelf_at(job.shelves.front());
    bool const has_key = job.way == Way::key || job.way == Way::keyed_transaction;
    janus::String const key = has_key ? janus::to_text(job.id) : janus::String();
    auto asking = job.way == Way::ask || job.way == Way::key
                      ? janus::ask_with_key(first, ShelfMsg::Call{job.id}, key, timeout)
                      : janus::ask_with_key(first, ShelfMsg::Transact{job.id}, key, timeout);
    janus::Result<std::int64_t> const reply = co_await asking;
    if (ledger.is_verbose()) {
        ledger.trace(fmt::format("{} returns {}", describe(job), janus::to_text(reply).view()));
    }
    if (reply.is_ok()) {
        ledger.on_reply(*reply);
        co_return *reply;
    }
    // A read that wrongly doubted its ownership would end the activation.
    std::string const error = reply.error().name().to_std();
    ++ledger.counts[error];
    bool const is_explained =
        error == "Refused" || error == "NoCapableNode"      ? ledger.plan.has(Feature::refusals)
        : error == "UniqueViolation" || error == "NotReady" ? ledger.plan.has(Feature::names)
        : error == "ActorCrashed"                           ? ledger.plan.has(Feature::panics)
                                  : error == "Timeout" || error == "Overloaded";
    if (!is_explained && !ledger.plan.is_harsh()) {
        ledger.fail("a caller gets an error without a cause",
                    fmt::format("{} for {}", error, describe(job)));
    }
    co_return janus::Option<std::int64_t>();
}

janus::Behaviour kill_shelf(std::int64_t shelf)
{
    shelf_at(shelf).kill();
    co_return;
}

janus::Behaviour deactivate_shelf(std::int64_t shelf)
{
    janus::deactivate(shelf_at(shelf));
    co_return;
}

janus::Behaviour migrate_shelf(std::int64_t shelf, std::string node)
{
    auto migrating = janus::cluster::migrate(shelf_at(shelf), janus::String(node));
    (void)co_await migrating;
}

} // namespace table_workload
