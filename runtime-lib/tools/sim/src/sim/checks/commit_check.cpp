#include "sim/checks/commit_check.hpp"

#include "message/after_commit.hpp"
#include "message/effect_buffer.hpp"

namespace janus::detail {

void CommitCheck::mark(GrainActivation& grain, std::shared_ptr<Writes> const& writes)
{
    grain.effects()->hold_reply(*new AfterCommit([this, writes, needed = writes->begun] {
        if (writes->stored < needed) {
            verdict_.record_violation(writes->grain +
                                      " released an effect before its state was stored");
        }
    }));
}

// A read-only turn needs a marker too, because it may reveal what earlier turns have written.
void CommitCheck::takes(GrainActivation& grain)
{
    if (auto const known = grains_.find(key_of(grain));
        known != grains_.end() && !known->second->open.empty()) {
        mark(grain, known->second);
    }
}

void CommitCheck::writes(GrainActivation& grain, std::uint64_t write_id)
{
    std::shared_ptr<Writes>& writes = grains_[key_of(grain)];
    if (writes == nullptr) {
        writes = std::make_shared<Writes>(Writes{grain.text()});
    }
    writes->open[++writes->begun] = write_id;
    open_[write_id] = {writes, writes->begun};
    mark(grain, writes);
}

void CommitCheck::stored(std::uint64_t write_id)
{
    auto const found = open_.find(write_id);
    if (found == open_.end()) {
        return;
    }
    auto const [writes, number] = found->second;
    while (writes->stored < number) {
        open_.erase(writes->open.extract(++writes->stored).mapped());
    }
}

} // namespace janus::detail
