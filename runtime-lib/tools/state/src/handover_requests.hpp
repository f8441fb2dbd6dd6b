#pragma once
// HandoverRequests asks the members of a cluster for rows, through the membership view that they
// read every second. RowHandover is the other side. Its methods throw Problem.

#include "membership/membership_view.hpp"
#include "open_store.hpp"

namespace janus::tool {

class HandoverRequests {
public:
    // `tool` is the owner number of this process.
    HandoverRequests(OpenStore& store, std::uint64_t tool);

    // Returns whether the owner of a row is a live member, which can be asked.
    bool is_member(std::uint64_t owner) const { return members_.is_live(owner); }
    void add(detail::HandoverRequest request) { requests_.push(std::move(request)); }
    // Shows the requests to the members for two seconds, or until `is_done` returns true.
    void publish_until(std::function<bool()> const& is_done);

private:
    OpenStore& store_;
    std::uint64_t const tool_;
    detail::MembershipView members_;
    List<detail::HandoverRequest> requests_;
};

} // namespace janus::tool
