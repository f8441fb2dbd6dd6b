#pragma once
// CommitCheck verifies that a grain's held effects are not released before the store has
// everything that the grain had written by then. It adds a marker to the held effects, which is
// released or dropped together with them.

#include <map>
#include <memory>
#include <unordered_map>

#include "sim/checks/verdict.hpp"

namespace janus::detail {

class CommitCheck {
public:
    explicit CommitCheck(Verdict& verdict) : verdict_(verdict) {}

    void wakes(GrainActivation& grain) { grains_.erase(key_of(grain)); }
    void takes(GrainActivation& grain);
    void writes(GrainActivation& grain, std::uint64_t write_id);
    // The store calls this when a write is durable, including the earlier writes merged into it.
    void stored(std::uint64_t write_id);

private:
    // The writes of one activation, numbered from 1.
    struct Writes {
        std::string grain;
        std::uint64_t begun = 0;
        std::uint64_t stored = 0;
        std::map<std::uint64_t, std::uint64_t> open{}; // ids of unstored writes, by number
    };
    struct Write {
        std::shared_ptr<Writes> of;
        std::uint64_t number;
    };

    // A grain that hibernates keeps its generation, but not its GrainActivation.
    using Key = std::pair<Runtime const*, std::uint32_t>;
    static Key key_of(GrainActivation const& grain)
    {
        return {&grain.runtime(), address_of(grain.cell()).generation};
    }

    void mark(GrainActivation& grain, std::shared_ptr<Writes> const& writes);

    Verdict& verdict_;
    std::map<Key, std::shared_ptr<Writes>> grains_;
    std::unordered_map<std::uint64_t, Write> open_; // by id
};

} // namespace janus::detail
