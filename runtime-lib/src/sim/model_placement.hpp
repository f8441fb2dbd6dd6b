#pragma once
// ModelPlacement: where the grains of a simulated world live, as one node sees it. A grain goes to
// the node with the highest hash of both (rendezvous hashing) and stays there until that node is
// lost, which the others learn at different times. One thread uses it.

#include <cstddef>
#include <map>
#include <string>
#include <utility>

#include "message/grain_directory.hpp"

namespace janus::detail {

class ModelPlacement final : public GrainPlacement {
public:
    // The node of each type and key; shared by all nodes, and outlives them.
    using Hosts = std::map<std::pair<std::string, std::string>, std::size_t>;

    ModelPlacement(Hosts& hosts, std::size_t self) : hosts_(hosts), ways_{{self, nullptr}} {}

    void add(std::size_t node, Cell& way) { ways_[node] = &way; }
    void remove(std::size_t node) { ways_.erase(node); }
    Cell* node_of(GrainName const& grain) noexcept override;

private:
    std::size_t choose(GrainName const& grain) const noexcept;

    Hosts& hosts_;
    std::map<std::size_t, Cell*> ways_; // to the members
};

} // namespace janus::detail
