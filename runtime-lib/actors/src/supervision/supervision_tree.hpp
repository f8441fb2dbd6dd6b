#pragma once
// The supervision trees of a node, as other threads and tools see them: the root supervisors, the
// table of each supervisor's children, and their description as text.

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>
#include <vector>

#include <janus/detail/message/address.hpp>
#include <janus/detail/message/protocols.hpp>
#include <janus/detail/supervision/supervision_types.hpp>
#include <janus/list.hpp>

#include "seams/lock.hpp"

namespace janus::detail {

// -- the table of children

// The start order of children. It follows the declaration, and the members of a pool share the
// pool's position.
struct ChildOrder {
    std::size_t position = 0;
    std::uint64_t number = 0;
    friend auto operator<=>(ChildOrder, ChildOrder) = default;
};

// SupervisionTable publishes the status of a supervisor's children. The supervisor writes it, and
// any thread may read it.
class SupervisionTable {
public:
    // Adds the child, or updates its status.
    void set(ChildOrder order, ChildStatus status, Address address);
    void remove(ChildOrder order);

    // The properties that do not change while the child exists.
    struct Descriptor {
        std::string_view name; // the name of the child's class
        Protocols protocols;
        std::shared_ptr<SupervisionTable> inner; // the child's children, if it is a supervisor
        Address grain;                           // the grain that the child represents, if any
    };
    void describe(ChildOrder order, Descriptor descriptor);
    // Removes the children of the supervisor's previous incarnation.
    void clear();

    std::optional<ChildOrder> order_of(String const& id) const;
    // Returns a null address if the child does not accept the wanted protocols.
    Address find(String const& id, Protocols const& wanted = {}) const;
    std::shared_ptr<SupervisionTable> inner(String const& id) const;
    std::shared_ptr<SupervisionTable> inner(Address child) const;
    List<String> ids() const;
    List<ChildStatus> status() const;

    struct ChildView : Descriptor {
        ChildStatus status;
        Address address;
    };
    // Returns the first children, up to `limit`.
    std::vector<ChildView> views(std::size_t limit = SIZE_MAX) const;
    std::size_t size() const;

private:
    using Entries = std::map<ChildOrder, ChildView>;

    // The caller holds the lock.
    Entries::const_iterator locate(String const& id) const;

    mutable Lock lock_;
    Entries entries_;
    // The children that are supervisors. An entry may be stale, and is replaced when its cell is
    // used again.
    std::unordered_map<Cell const*, ChildOrder> supervisors_;
};

// The error of start_child for an unknown pool.
inline constexpr char const* no_such_child = "no_such_child";

// -- root supervisors

// The error with which an owner crashes when its supervisor gives up.
inline constexpr char const* supervisor_failed = "SupervisorFailed";
[[noreturn]] void throw_supervisor_failed();

// RootSupervisors ties each supervisor that has no parent to its owner, and lists them so that
// tools can find every supervision tree. The owner is the incarnation of the actor or grain that
// started the supervisor, or else the program. Any thread may use it.
class RootSupervisors {
public:
    struct Root {
        Address address;
        std::string_view name; // the name of the supervisor's class
        std::shared_ptr<SupervisionTable const> table;
        Address owner = {}; // is set by `add`, and null for the program
    };

    // `request_end` does what SIGTERM does.
    explicit RootSupervisors(std::function<void()> request_end)
        : request_end_(std::move(request_end))
    {}

    // Call it before the supervisor runs. `starter` is an actor, a grain or a function like `main`.
    void add(Root root, Address starter);
    void remove(Address supervisor);
    // Returns the supervisors that are still stopping because an earlier incarnation of this
    // supervisor's owner has ended.
    std::vector<Address> predecessors(Address supervisor);
    // Crashes the owner of a supervisor that has given up.
    void crash_owner(Address supervisor);
    // Returns the supervisors in start order.
    std::vector<Root> alive();

private:
    class Ownership;
    struct Entry {
        Root root;
        std::shared_ptr<bool> is_orphaned; // only the owner's turns use the flag
    };

    void stop_orphan(Address supervisor);

    std::function<void()> const request_end_;
    Lock lock_;
    std::unordered_map<Cell const*, Entry> roots_;
    // The supervisors that are stopping because their owner has ended. The key is the number of
    // the owner and then that of the supervisor.
    std::map<std::pair<std::uint32_t, std::uint32_t>, Address> orphans_;
};

// -- the description as text

class Runtime;

// Describes all actors of a system as text: first the supervision trees, then the unsupervised
// actors. Any thread may call it. While actors are running, the lines are not a consistent
// snapshot.
std::string describe_actors(Runtime& runtime);

} // namespace janus::detail
