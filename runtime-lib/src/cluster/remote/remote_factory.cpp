// The factory behind `child Worker, node: …`, and behind the members of such a pool.

#include "remote/child_proxy.hpp"

namespace janus::detail {

namespace {

class RemoteFactory final : public Factory {
public:
    explicit RemoteFactory(RemoteChild child) : child_(std::move(child)) {}

    Body* make(Cell& cell) const override { return make_remote_child(cell, child_); }
    std::string_view name() const noexcept override { return child_.type.kind->name; }
    Protocols protocols() const override { return protocols_of(*child_.type.kind); }
    bool shares_variables() const noexcept override { return child_.type.kind->shares_variables; }

    // A member that comes from `start_child` has no encodable arguments, and so stays on this node.
    std::shared_ptr<Factory const> for_member(std::shared_ptr<Factory const> member) const override
    {
        auto const* const remote = dynamic_cast<RemoteFactory const*>(member.get());
        return remote != nullptr
                   ? make_remote_factory(child_.node, remote->child_.type, remote->child_.arguments)
                   : member;
    }

private:
    RemoteChild const child_;
};

} // namespace

std::shared_ptr<Factory const> make_remote_factory(NodeChoice node, ActorType const& type,
                                                   ActorArguments arguments)
{
    return std::make_shared<RemoteFactory>(
        RemoteChild{std::move(node), type, std::move(arguments)});
}

} // namespace janus::detail
