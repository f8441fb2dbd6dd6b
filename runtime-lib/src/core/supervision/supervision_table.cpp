#include "supervision/supervision_table.hpp"

#include <utility>

namespace janus::detail {

void SupervisionTable::set(ChildOrder order, ChildStatus status, Address address)
{
    LockGuard guard(lock_);
    Entry& entry = entries_[order];
    entry.status = std::move(status);
    entry.address = address;
}

void SupervisionTable::remove(ChildOrder order)
{
    LockGuard guard(lock_);
    entries_.erase(order);
}

void SupervisionTable::describe(ChildOrder order, Descriptor descriptor)
{
    LockGuard guard(lock_);
    entries_[order].descriptor = std::move(descriptor);
}

void SupervisionTable::clear()
{
    LockGuard guard(lock_);
    entries_.clear();
}

SupervisionTable::Entry const* SupervisionTable::entry(String const& id) const
{
    for (auto const& [order, entry] : entries_) {
        if (entry.status.id == id) {
            return &entry;
        }
    }
    return nullptr;
}

Address SupervisionTable::find(String const& id) const
{
    return find(id, {});
}

Address SupervisionTable::find(String const& id, Protocols const& wanted) const
{
    LockGuard guard(lock_);
    Entry const* const found = entry(id);
    bool const fits = found != nullptr && takes_all(found->descriptor.protocols, wanted);
    if (!fits) {
        return {};
    }
    Address const grain = found->descriptor.grain;
    return grain.cell != nullptr ? grain : found->address;
}

std::shared_ptr<SupervisionTable> SupervisionTable::inner(String const& id) const
{
    LockGuard guard(lock_);
    Entry const* const found = entry(id);
    return found == nullptr ? nullptr : found->descriptor.inner;
}

std::shared_ptr<SupervisionTable> SupervisionTable::inner(Address child) const
{
    LockGuard guard(lock_);
    for (auto const& [order, entry] : entries_) {
        if (entry.address == child) {
            return entry.descriptor.inner;
        }
    }
    return nullptr;
}

List<String> SupervisionTable::ids() const
{
    LockGuard guard(lock_);
    List<String> all;
    for (auto const& [order, entry] : entries_) {
        all.push(entry.status.id);
    }
    return all;
}

List<ChildStatus> SupervisionTable::status() const
{
    LockGuard guard(lock_);
    List<ChildStatus> all;
    for (auto const& [order, entry] : entries_) {
        all.push(entry.status);
    }
    return all;
}

std::size_t SupervisionTable::size() const
{
    LockGuard guard(lock_);
    return entries_.size();
}

std::vector<SupervisionTable::ChildView> SupervisionTable::views(std::size_t limit) const
{
    LockGuard guard(lock_);
    std::vector<ChildView> all;
    for (auto const& [order, entry] : entries_) {
        if (all.size() == limit) {
            break;
        }
        Descriptor const& descriptor = entry.descriptor;
        all.push_back(
            {entry.status, descriptor.name, entry.address, descriptor.grain, descriptor.inner});
    }
    return all;
}

} // namespace janus::detail
