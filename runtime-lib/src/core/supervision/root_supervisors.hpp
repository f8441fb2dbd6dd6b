#pragma once
// RootSupervisors lists the supervisors that have no parent, so that tools can find every
// supervision tree. Any thread may use it.

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include <janus/detail/message/address.hpp>

#include "seams/lock.hpp"

namespace janus::detail {

class SupervisionTable;

class RootSupervisors {
public:
    struct Root {
        Address address;
        std::string_view name; // the name of the supervisor's class
        std::shared_ptr<SupervisionTable const> table;
    };

    void add(Root root);
    std::vector<Root> alive();

private:
    // The caller holds the lock.
    void drop_dead();

    Lock lock_;
    std::vector<Root> roots_; // in start order
};

} // namespace janus::detail
