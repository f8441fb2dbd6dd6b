#include "node/component.hpp"
#include "net/net_metrics.hpp"
#include "net/node_network.hpp"
#include "node/node.hpp"

namespace janus::detail {

namespace {

class NetModule final : public NodeModule {
public:
    explicit NetModule(Node& node) : node_(node) {}

    void start(NodeStage stage) override
    {
        if (stage == NodeStage::objects) {
            Runtime& runtime = node_.runtime();
            runtime.slots.emplace<NetMetrics>(runtime.metrics.registry());
            runtime.slots.emplace<NodeNetwork>(runtime, node_.options());
        }
    }

    void stop(NodeStage stage) override
    {
        NodeNetwork* const holder = node_.runtime().find<NodeNetwork>();
        Network* const network = holder != nullptr ? holder->find() : nullptr;
        if (network != nullptr && stage == NodeStage::actors) {
            network->close_sockets();
        } else if (network != nullptr && stage == NodeStage::io) {
            network->stop();
        }
    }

private:
    Node& node_;
};

} // namespace

JANUS_COMPONENT(net)
{
    add_component({.name = "net", .level = 2, .make_module = &construct_module<NetModule>});
}

} // namespace janus::detail
