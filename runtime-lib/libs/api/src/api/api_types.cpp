// The list of grain types with exposed cases. The component is registered here too, so that it is
// linked with exactly those programs that have such a type.

#include "activation/part_kind.hpp"
#include "api/api_metrics.hpp"
#include "api/feeds.hpp"
#include "api/front_end.hpp"
#include "api/part/exposed_message.hpp"
#include "api/part/waiting_requests.hpp"
#include "api/refusal_log.hpp"
#include "node/component.hpp"
#include "node/node.hpp"
#include "node/node_module.hpp"

namespace janus::detail {

namespace {

constinit std::atomic<ApiTypeRegistration const*> last_api_type{nullptr};

class ApiModule final : public NodeModule {
public:
    explicit ApiModule(Node& node) : node_(node) {}

    void start(NodeStage stage) override
    {
        if (stage == NodeStage::objects) {
            node_.runtime().slots.emplace<ApiMetrics>(node_.runtime().metrics.registry());
            node_.runtime().slots.emplace<RefusalLog>(node_.runtime());
            node_.runtime().slots.emplace<FrontEnd>(
                FrontEnd{std::make_shared<CallerLimits>(), std::make_shared<Feeds>()});
            node_.runtime().slots.emplace<WaitingRequests>();
            node_.runtime().slots.set<ExposedRequests>(node_.runtime().find<WaitingRequests>());
        }
    }

private:
    Node& node_;
};

} // namespace

JANUS_COMPONENT(api)
{
    add_part_kind(calls_kind());
    add_part_kind(views_kind());
    add_component({.name = "api", .level = 3, .make_module = &construct_module<ApiModule>});
}

ApiTypeRegistration::ApiTypeRegistration(ApiType const& type_)
    : type(type_), next(last_api_type.load(std::memory_order_relaxed))
{
    while (!last_api_type.compare_exchange_weak(next, this, std::memory_order_release)) {
    }
}

// A simulation may describe one class by several types, which all make the same body.
ApiType const* find_api_type(GrainType const& grain)
{
    ApiTypeRegistration const* known = last_api_type.load(std::memory_order_acquire);
    while (known != nullptr && known->type.grain().make_body != grain.make_body) {
        known = known->next;
    }
    return known != nullptr ? &known->type : nullptr;
}

} // namespace janus::detail
