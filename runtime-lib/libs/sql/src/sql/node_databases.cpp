#include "sql/node_databases.hpp"

#include <janus/detail/grain/grain_base.hpp>

#include "activation/grain_host.hpp"
#include "actor/pledge.hpp"
#include "seams/blocking_pool.hpp"
#include "sql/errors.hpp"
#include "sql/memory_views.hpp"
#include "store/store_engine.hpp"
#include "store/view/view_request.hpp"
#include "task/completion.hpp"

namespace janus::detail {

namespace {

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
            memory_views_ = source_of_memory_views(host_of(node_.runtime()), target.options,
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
            target.options.connections, false);
    }
    if (engine.name == "sqlite") {
        // Readers that overlap would keep the store from ever reusing its write-ahead log.
        return std::make_shared<SqlPool>(sqlite_connector(location, target.options),
                                         is_store ? 1 : target.options.connections, false);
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
