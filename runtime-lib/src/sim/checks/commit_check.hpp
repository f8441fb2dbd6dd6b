#pragma once
// CommitCheck, invariant 3: nothing that a grain holds back goes out before the store has all that
// the grain had written by then. A marker lies among the effects and shares their fate.

#include <map>
#include <memory>
#include <unordered_map>

#include "sim/checks/verdict.hpp"

namespace janus::detail {

class CommitCheck {
public:
    explicit CommitCheck(Verdict& verdict) : verdict_(verdict) {}

    void wakes(GrainActivation& grain) { grains_.erase(&grain); }
    void takes(GrainActivation& grain);
    void writes(GrainActivation& grain, std::uint64_t write_id);
    // By the store itself. It includes the earlier writes that were merged into it.
    void stored(std::uint64_t write_id);

private:
    // Of one incarnation, counted from 1.
    struct Writes {
        std::string grain;
        std::uint64_t begun = 0;
        std::uint64_t stored = 0;
        std::map<std::uint64_t, std::uint64_t> open{}; // their ids, by number
    };
    struct Write {
        std::shared_ptr<Writes> of;
        std::uint64_t number;
    };

    void mark(GrainActivation& grain, std::shared_ptr<Writes> const& writes);

    Verdict& verdict_;
    std::unordered_map<GrainActivation const*, std::shared_ptr<Writes>> grains_;
    std::unordered_map<std::uint64_t, Write> open_; // by id
};

} // namespace janus::detail
