#pragma once
// SupervisionTable publishes the status of a supervisor's children. The supervisor writes it, and
// any thread may read it.

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string_view>
#include <unordered_map>
#include <vector>

#include <janus/detail/message/address.hpp>
#include <janus/detail/message/protocols.hpp>
#include <janus/detail/supervision/supervision_types.hpp>
#include <janus/list.hpp>

#include "seams/lock.hpp"
#include "supervision/child_record.hpp"

namespace janus::detail {

class SupervisionTable {
public:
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
    Address find(String const& id) const;
    // Returns a null address if the child does not accept the wanted protocols.
    Address find(String const& id, Protocols const& wanted) const;
    std::shared_ptr<SupervisionTable> inner(String const& id) const;
    std::shared_ptr<SupervisionTable> inner(Address child) const;
    List<String> ids() const;
    List<ChildStatus> status() const;

    // Everything that `describe_actors` shows about a child.
    struct ChildView {
        ChildStatus status;
        std::string_view name;
        Address address;
        Address grain;
        std::shared_ptr<SupervisionTable> inner;
    };
    // Returns the first children, up to `limit`.
    std::vector<ChildView> views(std::size_t limit = SIZE_MAX) const;
    std::size_t size() const;

private:
    struct Entry {
        ChildStatus status;
        Address address;
        Descriptor descriptor;
    };

    using Entries = std::map<ChildOrder, Entry>;

    // The caller holds the lock.
    Entries::const_iterator locate(String const& id) const;

    mutable Lock lock_;
    Entries entries_;
    // The children that are supervisors. An entry may be stale, and is replaced when its cell is
    // used again.
    std::unordered_map<Cell const*, ChildOrder> supervisors_;
};

} // namespace janus::detail
