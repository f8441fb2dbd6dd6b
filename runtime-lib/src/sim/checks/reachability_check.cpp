#include "sim/checks/reachability_check.hpp"

#include <fmt/format.h>

#include "placement/route.hpp"

namespace janus::detail {

namespace {

struct Question {
    std::string grain;
    std::shared_ptr<Reply<NodeId>> host = std::make_shared<Reply<NodeId>>(); // set in a turn

    bool is_open() const
    {
        return host->reply_slot() == nullptr || !host->reply_slot()->has_reply();
    }
};

} // namespace

void check_reachability(std::span<Runtime* const> nodes, std::map<StoreKey, StoreRow> const& rows,
                        SimExecutor& executor, Verdict& verdict)
{
    std::vector<Question> open;
    for (Runtime* const node : nodes) {
        std::vector<GrainType const*> const types = host_of(*node).types();
        for (auto const& [key, row] : rows) {
            if (std::ranges::count(types, key.type, &GrainType::name) == 0) {
                continue;
            }
            Address const grain = node->grains->find(key.type, key.key, {});
            if (grain.cell != nullptr) { // null for a key that this program cannot read
                open.push_back({activation_of(*grain.cell).text()});
                post_to_route(grain, [host = open.back().host](Route& route) {
                    route.find_host(*host = Reply<NodeId>::create());
                });
            }
        }
    }
    auto const all_have_replied = [](void* context) {
        auto& left = *static_cast<std::vector<Question>*>(context);
        while (!left.empty() && !left.back().is_open()) {
            left.pop_back();
        }
        return left.empty();
    };
    if (!executor.run_until(all_have_replied, &open,
                            verdict.clock.boot_nanoseconds() + seconds(30).nanoseconds())) {
        verdict.record_violation(
            fmt::format("after healing, {} does not answer", open.back().grain));
    }
}

} // namespace janus::detail
