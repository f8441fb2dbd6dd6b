#include "sim/ready_order.hpp"

#include <algorithm>

namespace janus::detail {

namespace {

constexpr std::uint64_t turns_per_round = 1'024;
constexpr std::uint64_t mean_change_distance = 64;

} // namespace

ReadyOrder::ReadyOrder(std::uint64_t seed)
    : seed_(mixed(seed + 1)), random_(seed_), in_order_(seed == 0), by_priority_(seed % 2 == 0)
{}

std::uint64_t ReadyOrder::identity_of(Entry const& entry) noexcept
{
    return (std::uint64_t{entry.node} << 32) + entry.cell->number.load(std::memory_order_relaxed);
}

std::uint64_t ReadyOrder::priority_of(Entry const& entry) const noexcept
{
    std::uint64_t const identity = identity_of(entry);
    return identity == lowered_ ? 0 : mixed(seed_ + identity * 0x9E3779B97F4A7C15U + round_);
}

void ReadyOrder::add(Cell& cell, std::size_t node)
{
    Entry& entry = ready_.emplace_back(Entry{0, &cell, node});
    if (by_priority_) {
        entry.priority = in_order_ ? ~added_++ : priority_of(entry);
        std::push_heap(ready_.begin(), ready_.end());
    }
}

std::vector<Cell*> ReadyOrder::remove(std::size_t node)
{
    std::vector<Cell*> removed;
    for (Entry const& entry : ready_) {
        if (entry.node == node) {
            removed.push_back(entry.cell);
        }
    }
    std::erase_if(ready_, [node](Entry const& entry) { return entry.node == node; });
    std::make_heap(ready_.begin(), ready_.end());
    return removed;
}

Cell& ReadyOrder::take()
{
    ++taken_;
    if (!by_priority_) {
        std::swap(ready_[random_.next() % ready_.size()], ready_.back());
        Cell& cell = *ready_.back().cell;
        ready_.pop_back();
        return cell;
    }
    if (!in_order_ && taken_ % turns_per_round == 0) {
        ++round_;
        lowered_ = 0;
        for (Entry& entry : ready_) {
            entry.priority = priority_of(entry);
        }
        std::make_heap(ready_.begin(), ready_.end());
    }
    std::pop_heap(ready_.begin(), ready_.end());
    Entry const first = ready_.back();
    ready_.pop_back();
    if (taken_ >= next_change_) {
        next_change_ = taken_ + 1 + random_.next() % (2 * mean_change_distance);
        lowered_ = identity_of(first);
    }
    return *first.cell;
}

} // namespace janus::detail
