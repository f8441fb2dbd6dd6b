#pragma once
// ActivationCheck verifies that a superseded activation stays silent. Once a grain has been
// activated on the node that owns its row, no turn that begins in an earlier activation may release
// a reply or a message.

#include <map>

#include "sim/checks/verdict.hpp"

namespace janus::detail {

class ModelStore;

class ActivationCheck {
public:
    explicit ActivationCheck(Verdict& verdict) : verdict_(verdict) {}

    void wakes(GrainActivation& grain);
    void takes(GrainActivation& grain);

    /// The store of the cluster, or null outside a world.
    ModelStore* store = nullptr;

private:
    Verdict& verdict_;
    // Tells for each grain and each node that has activated it whether a later activation exists.
    std::map<StoreKey, std::map<Runtime const*, bool>> is_superseded_;
};

} // namespace janus::detail
