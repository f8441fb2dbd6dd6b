// Chooses the SqlSource on which a statement runs: the stand-in of a test, an SQLite copy of the
// views of a store in memory, or a pool of connections, which is opened on first use.
#include "sql/node_databases.hpp"

#include <janus/detail/grain/grain_base.hpp>

#include "activation/grain_host.hpp"
#include "actor/pledge.hpp"
#include "seams/blocking_pool.hpp"
#include "sqlite/sqlite_connection.hpp"
#include "sqlite/sqlite_views.hpp"
#include "store/view/view_request.hpp"
#include "store/view/view_sql.hpp"
#include "task/until.hpp"

namespace janus::detail {

// -- stand-ins

namespace {

class StandInSession final : public SqlSession {
public:
    StandInSession(SqlStandIn stand_in, SqlOptions options)
        : stand_in_(std::move(stand_in)), options_(options)
    {}

    Task<SqlRows> run(SqlStatement statement) override
    {
        // A real statement always waits, so that other actors run and a grain may commit.
        auto travelling = until([] { return false; }, deadline_in(1), WaitsFor::io);
        co_await travelling;
        Deadline const deadline = deadline_in(options_.timeout.millis());
        auto running = stand_in_(statement);
        Result<SqlRows, Error> const result = co_await running;
        if (deadline_in(0) > deadline) {
            throw lost_sql_reply(
                may_commit(statement, options_),
                fmt::format("the stand-in has taken more than {} ms", options_.timeout.millis()));
        }
        if (result.is_ok()) {
            co_return result->table != nullptr ? *result : sql_changed(0);
        }
        if (SqlError const* const error = result.error().as<SqlError>()) {
            throw *error;
        }
        throw sql_error<SqlError::Unavailable>("the stand-in has failed with {}",
                                               result.error().shown().view());
    }

private:
    SqlStandIn const stand_in_;
    SqlOptions const options_;
};

class StandInSource final : public SqlSource {
public:
    explicit StandInSource(SqlStandIn stand_in) : stand_in_(std::move(stand_in)) {}

    Task<std::unique_ptr<SqlSession>> acquire(SqlOptions options) override
    {
        co_return std::make_unique<StandInSession>(stand_in_, options);
    }

private:
    SqlStandIn const stand_in_;
};

} // namespace

std::shared_ptr<SqlStandIns> SqlStandIns::of(Executor const* simulation)
{
    if (simulation == nullptr) {
        return std::make_shared<SqlStandIns>();
    }
    static Lock lock;
    static std::map<Executor const*, std::weak_ptr<SqlStandIns>> shared;
    LockGuard const guard(lock);
    std::erase_if(shared, [](auto const& entry) { return entry.second.expired(); });
    std::shared_ptr<SqlStandIns> found = shared[simulation].lock();
    if (found == nullptr) {
        shared[simulation] = found = std::make_shared<SqlStandIns>();
    }
    return found;
}

void SqlStandIns::set(SqlAddress const& address, std::shared_ptr<SqlSource> source)
{
    LockGuard const guard(lock_);
    sources_[address].swap(source);
}

std::shared_ptr<SqlSource> SqlStandIns::find(SqlAddress const& address)
{
    LockGuard const guard(lock_);
    auto const found = sources_.find(address);
    return found != sources_.end() ? found->second : nullptr;
}

std::shared_ptr<SqlSource> source_of_stand_in(SqlStandIn stand_in)
{
    return std::make_shared<StandInSource>(std::move(stand_in));
}

// -- the SQL views of a store in memory

namespace {

/// Makes a database show a snapshot of the store. Only the user of the pool's one connection may
/// use it.
struct ViewTables {
    using Rows = std::map<std::string, StoreColumns>; // by key

    void update(SqliteConnection& connection)
    {
        if (connection.number("SELECT count(*) FROM sqlite_master") == 0) {
            create(connection);
        }
        for (std::size_t index = 0; index < views.size(); ++index) {
            update_table(connection, views[index], copied[index], wanted[index]);
        }
    }

    void create(SqliteConnection& connection)
    {
        copied.assign(views.size(), {});
        for (GrainView const& view : views) {
            for (std::string const& statement : view_script(view, sqlite_dialect())) {
                connection.run(statement.c_str());
            }
        }
    }

    // A row keeps its rowid when it changes, as it does in a real store.
    static void update_table(SqliteConnection& connection, GrainView const& view, Rows& present,
                             Rows const& snapshot)
    {
        if (present == snapshot) {
            return;
        }
        std::string const table = ViewSql(view, sqlite_dialect()).table();
        std::string const removal = "DELETE FROM " + table + " WHERE type = ?1 AND key = ?2";
        std::string const change =
            "INSERT INTO " + table +
            " (type, key, etag, epoch, owner, write_id, revision, stored_at, indexed_fields,"
            " plain_fields) VALUES (?1, ?2, 0, 0, 0, 0, 0, 0, nullif(?3, ''), nullif(?4, ''))"
            " ON CONFLICT (type, key) DO UPDATE"
            " SET indexed_fields = nullif(?3, ''), plain_fields = nullif(?4, '')";
        SqliteStatement remove(connection, removal.c_str());
        SqliteStatement write(connection, change.c_str());
        for (auto const& [key, columns] : present) {
            if (!snapshot.contains(key)) {
                remove.bind(1, view.type).bind_blob(2, key).run();
            }
        }
        for (auto const& [key, columns] : snapshot) {
            if (auto const old = present.find(key);
                old == present.end() || old->second != columns) {
                write.bind(1, view.type).bind_blob(2, key);
                write.bind(3, std::string_view(columns.indexed));
                write.bind(4, std::string_view(columns.plain)).run();
            }
        }
        present = snapshot;
    }

    std::vector<GrainView> views;
    // These have one element for each view.
    std::vector<Rows> copied;
    std::vector<Rows> wanted;
};

// The source for `sql.views()`. Each statement runs on a copy of the exposed fields, in an SQLite
// database that has the tables, indexes and views of a real store. The host must have a store whose
// rows are in memory, and must outlive the source's sessions.
class MemoryViews final : public SqlSource {
public:
    MemoryViews(GrainHost& host, SqlOptions options, bool is_simulated) : host_(host)
    {
        for (GrainType const* const type : host.types()) {
            if (type->exposed != nullptr && !type->exposed->view.name.empty()) {
                tables_->views.push_back(type->exposed->view);
            }
        }
        auto update = [tables = tables_](SqliteConnection& to) { tables->update(to); };
        pool_ = std::make_shared<SqlPool>(copy_connector(update, options, is_simulated), 1,
                                          is_simulated);
    }

    // A session of the views runs one statement, because it has no transactions. The store is read
    // before the connection is taken, so that its delays do not add up.
    Task<std::unique_ptr<SqlSession>> acquire(SqlOptions options) override
    {
        Completion<ViewResult> const reading;
        host_.store().features().views->use_view({{}, CopyColumns{tables_->views}},
                                                 reading.callback());
        Task<bool> waiting = reading.wait(deadline_in(options.timeout.millis()), WaitsFor::io);
        bool const has_ended = co_await waiting;
        if (!has_ended || reading.result().status != StoreStatus::done) {
            throw lost_sql_reply(/*may_commit=*/false, "the store is not available");
        }
        auto acquiring = pool_->acquire(options);
        std::unique_ptr<SqlSession> session = co_await acquiring;
        tables_->wanted = std::move(reading.result().columns_by_view);
        co_return std::move(session);
    }

private:
    GrainHost& host_;
    std::shared_ptr<ViewTables> const tables_ = std::make_shared<ViewTables>();
    std::shared_ptr<SqlPool> pool_;
};

// -- the pools of a node

// A program with a database for each customer must not run out of threads and descriptors.
constexpr std::size_t max_idle_pools = 32;

StoreAddress parse_sql_address(std::string const& address)
{
    try {
        if (!address.empty()) {
            return parse_store_address(address);
        }
    } catch (StoreError const&) { // The error would name the option --store.
    }
    throw sql_error<SqlError::Rejected>(
        "the address of the database is {}; write postgresql://USER@HOST:PORT/DATABASE, ./NAME for "
        "a file, or memory",
        address.empty() ? "empty" : "invalid, and is not shown because it may contain a password");
}

void check_pledge(std::optional<StoreKind> kind, SqlOptions const& options)
{
    if (kind == StoreKind::remote) {
        require(Pledge::net_connect);
    } else if (kind == StoreKind::file) {
        require(Pledge::fs_read);
        if (!options.read_only) {
            require(Pledge::fs_write);
        }
    }
}

StoreAddress address_of_open_store(Node& node)
try {
    host_of(node.runtime()).store();
    return resolve_store_address(node.options().store, node.options().program);
} catch (StoreError const& error) {
    throw SqlError{SqlError::Unavailable{String(error.what()).replace("\n", ". ")}};
}

} // namespace

// The component registers itself here, because a program that uses SQL refers to this file.
JANUS_COMPONENT(sql)
{
    add_component({.name = "sql", .level = 3, .make_module = &construct_module<NodeDatabases>});
}

NodeDatabases& NodeDatabases::of_caller()
{
    return current_cell().runtime->get<NodeDatabases>();
}

void NodeDatabases::start(NodeStage stage)
{
    if (stage == NodeStage::objects) {
        stand_ins_ = SqlStandIns::of(node_.runtime().executor());
        node_.runtime().slots.set(this);
    }
}

// The pools close before the store, so that the store's connection is the last one to its file.
void NodeDatabases::stop(NodeStage stage)
{
    if (stage == NodeStage::storage || stage == NodeStage::objects) {
        LockGuard const guard(lock_);
        pools_.clear();
        memory_pool_.reset();
        memory_views_.reset();
    }
    if (stage == NodeStage::objects) {
        stand_ins_.reset();
    }
}

std::shared_ptr<SqlSource> NodeDatabases::source_of(SqlTarget const& target)
{
    if (target.options.connections < 1 || target.options.timeout < milliseconds(1)) {
        throw sql_error<SqlError::Rejected>("`connections` and `timeout` must be at least 1");
    }
    if (std::shared_ptr<SqlSource> stand_in = stand_ins_->find(target.address)) {
        return stand_in;
    }
    LockGuard const guard(lock_);
    auto found = pools_.find(target);
    if (found == pools_.end() && !target.address && has_store_in_memory()) {
        if (memory_views_ == nullptr) {
            memory_views_ = std::make_shared<MemoryViews>(host_of(node_.runtime()), target.options,
                                                          node_.is_simulated());
        }
        return memory_views_;
    }
    if (found == pools_.end()) {
        Entry made{make_pool(target)};
        if (target.address) {
            made.kind = parse_sql_address(*target.address).engine.kind;
        }
        evict_idle_pools();
        found = pools_.emplace(target, std::move(made)).first;
    }
    check_pledge(found->second.kind, target.options);
    found->second.last_use = ++use_count_;
    return found->second.pool;
}

bool NodeDatabases::has_store_in_memory()
{
    return node_.is_simulated() || address_of_open_store(node_).engine.kind == StoreKind::memory;
}

std::shared_ptr<SqlPool> NodeDatabases::make_memory_pool() const
{
    return std::make_shared<SqlPool>(memory_connector(node_.is_simulated()), 1,
                                     node_.is_simulated());
}

std::shared_ptr<SqlPool> NodeDatabases::make_pool(SqlTarget const& target)
{
    bool const is_store = !target.address;
    if (!is_store && parse_sql_address(*target.address).engine.kind == StoreKind::memory) {
        if (memory_pool_ == nullptr) {
            memory_pool_ = make_memory_pool();
        }
        return memory_pool_;
    }
    if (node_.is_simulated()) {
        throw sql_error<SqlError::Unavailable>(
            "a simulation cannot reach the database '{}'; give it a stand-in with `sql.stand_in`",
            store_without_passwords(*target.address).value_or("(not shown)"));
    }
    auto const [engine, location] =
        is_store ? address_of_open_store(node_) : parse_sql_address(*target.address);
    if (engine.name == "postgresql") {
        return std::make_shared<SqlPool>(
            postgresql_connector(location, target.options, is_store, node_.runtime().poller()),
            target.options.connections, /*is_simulated=*/false);
    }
    if (engine.name == "sqlite") {
        // Readers that overlap would keep the store from ever reusing its write-ahead log.
        return std::make_shared<SqlPool>(sqlite_connector(location, target.options),
                                         is_store ? 1 : target.options.connections,
                                         /*is_simulated=*/false);
    }
    throw sql_error<SqlError::Rejected>(
        "the store engine '{}' has no SQL; use a file or PostgreSQL, or in a test, give the "
        "database a stand-in with `sql.stand_in`",
        engine.name);
}

void NodeDatabases::evict_idle_pools()
{
    std::map<std::uint64_t, decltype(pools_)::iterator> idle; // by last use
    for (auto entry = pools_.begin(); entry != pools_.end(); ++entry) {
        if (entry->second.pool != memory_pool_ && entry->second.pool->is_idle()) {
            idle.emplace(entry->second.last_use, entry);
        }
    }
    for (; idle.size() >= max_idle_pools; idle.erase(idle.begin())) {
        auto const oldest = idle.begin()->second;
        run_on_blocking_pool([pool = std::move(oldest->second.pool)]() mutable { pool.reset(); });
        pools_.erase(oldest);
    }
}

Task<> NodeDatabases::await_views(Duration timeout)
{
    constexpr Duration retry_pause = milliseconds(50); // while another node changes the schema
    GrainHost& host = host_of(node_.runtime());
    Deadline const deadline = deadline_in(timeout.millis());
    std::vector<GrainType const*> types = host.types();
    std::erase_if(types, [](GrainType const* type) { return type->exposed == nullptr; });
    while (!types.empty() && deadline_in(0) < deadline) {
        Completion<ViewResult> const updating;
        host.store().features().views->use_view(
            {types.back()->exposed->view, UpdateSchema{.only_adds = true}}, updating.callback());
        Task<bool> waiting = updating.wait(deadline, WaitsFor::io);
        bool const has_ended = co_await waiting;
        if (has_ended && updating.result().refusal != ViewResult::Refusal::not_ready) {
            types.pop_back();
        } else {
            auto pausing =
                until([] { return false; }, deadline_in(retry_pause.millis()), WaitsFor::io);
            co_await pausing;
        }
    }
    has_views_ = true; // After a timeout too, so that requests do not pile up in the store.
}

} // namespace janus::detail
