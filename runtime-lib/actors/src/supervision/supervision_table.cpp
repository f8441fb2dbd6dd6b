#include "supervision/supervision_table.hpp"

#include <charconv>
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
    Entry& entry = entries_[order];
    entry.descriptor = std::move(descriptor);
    if (entry.descriptor.inner != nullptr) {
        supervisors_[entry.address.cell] = order;
    }
}

void SupervisionTable::clear()
{
    LockGuard guard(lock_);
    entries_.clear();
}

// Visits each declared child and each pool once. The id of a member ends with its number.
SupervisionTable::Entries::const_iterator SupervisionTable::locate(String const& id) const
{
    std::string_view const suffix = id.view().substr(id.view().rfind('#') + 1);
    std::uint64_t number = 0;
    std::from_chars(suffix.data(), suffix.data() + suffix.size(), number);
    for (auto first = entries_.begin(); first != entries_.end();
         first = entries_.lower_bound({first->first.position + 1, 0})) {
        if (first->second.status.id == id) {
            return first;
        }
        auto const member = entries_.find({first->first.position, number});
        if (member != entries_.end() && member->second.status.id == id) {
            return member;
        }
    }
    return entries_.end();
}

std::optional<ChildOrder> SupervisionTable::order_of(String const& id) const
{
    LockGuard guard(lock_);
    auto const found = locate(id);
    return found == entries_.end() ? std::nullopt : std::optional(found->first);
}

Address SupervisionTable::find(String const& id) const
{
    return find(id, {});
}

Address SupervisionTable::find(String const& id, Protocols const& wanted) const
{
    LockGuard guard(lock_);
    auto const found = locate(id);
    if (found == entries_.end() || !takes_all(found->second.descriptor.protocols, wanted)) {
        return {};
    }
    Address const grain = found->second.descriptor.grain;
    return grain.cell != nullptr ? grain : found->second.address;
}

std::shared_ptr<SupervisionTable> SupervisionTable::inner(String const& id) const
{
    LockGuard guard(lock_);
    auto const found = locate(id);
    return found == entries_.end() ? nullptr : found->second.descriptor.inner;
}

std::shared_ptr<SupervisionTable> SupervisionTable::inner(Address child) const
{
    LockGuard guard(lock_);
    auto const known = supervisors_.find(child.cell);
    auto const found = known == supervisors_.end() ? entries_.end() : entries_.find(known->second);
    bool const is_child = found != entries_.end() && found->second.address == child;
    return is_child ? found->second.descriptor.inner : nullptr;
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
