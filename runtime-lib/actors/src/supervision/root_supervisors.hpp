#pragma once
// RootSupervisors ties each supervisor that has no parent to its owner, and lists them so that
// tools can find every supervision tree. The owner is the incarnation of the actor or grain that
// started the supervisor, or else the program. Any thread may use it.

#include <functional>
#include <map>
#include <memory>
#include <string_view>
#include <unordered_map>
#include <utility>
#include <vector>

#include <janus/detail/message/address.hpp>

#include "seams/lock.hpp"

namespace janus::detail {

class SupervisionTable;

// The error with which an owner crashes when its supervisor gives up.
inline constexpr char const* supervisor_failed = "SupervisorFailed";
[[noreturn]] void throw_supervisor_failed();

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

} // namespace janus::detail
