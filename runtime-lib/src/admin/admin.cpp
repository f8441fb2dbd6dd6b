#include "admin/admin.hpp"

#include "admin/admin_server.hpp"
#include "admin/inspector.hpp"

namespace janus::detail {

namespace {

class NodeAdmin final : public Admin {
public:
    NodeAdmin(Options const& options, ObservedNode node) : options_(options), inspector_(node) {}

    void open_port() override { server_ = std::make_unique<AdminServer>(options_, inspector_); }
    void close_port() override { server_.reset(); }

private:
    Options const& options_;
    Inspector inspector_;
    std::unique_ptr<AdminServer> server_;
};

} // namespace

std::unique_ptr<Admin> make_admin(Options const& options, GrainHost& grains, ClusterMember* member,
                                  ClusterClient* client)
{
    return std::make_unique<NodeAdmin>(options,
                                       ObservedNode{grains.runtime(), grains, member, client});
}

} // namespace janus::detail
