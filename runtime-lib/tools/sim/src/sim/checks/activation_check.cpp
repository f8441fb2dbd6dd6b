#include "sim/checks/activation_check.hpp"

#include "message/after_commit.hpp"
#include "message/effect_buffer.hpp"
#include "message/node_directory.hpp"
#include "message/runtime.hpp"
#include "sim/database/model_store.hpp"

namespace janus::detail {

// A node that has lost the row may still activate the grain, but it then supersedes no other node.
void ActivationCheck::wakes(GrainActivation& grain)
{
    Runtime const* const node = grain.cell().runtime;
    if (store == nullptr || node->nodes == nullptr) {
        return;
    }
    StoreKey const key = row_of(grain);
    auto& nodes = is_superseded_[key];
    if (auto const row = store->rows().find(key);
        row != store->rows().end() && row->second.owner == node->nodes->home_of({})) {
        for (auto& [other, is_superseded] : nodes) {
            is_superseded = true;
        }
    }
    nodes[node] = false;
}

void ActivationCheck::takes(GrainActivation& grain)
{
    Runtime const* const node = grain.cell().runtime;
    auto const known = is_superseded_.find(row_of(grain));
    if (known == is_superseded_.end() || !known->second[node] ||
        store->is_split_off(node->nodes->home_of({}))) {
        return;
    }
    grain.effects()->hold_reply(*new AfterCommit([this, name = grain.text()] {
        verdict_.record_violation(name + " replies although a later activation has started");
    }));
}

} // namespace janus::detail
