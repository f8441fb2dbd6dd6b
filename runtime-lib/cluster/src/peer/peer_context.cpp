// Implements the log of refused input, and how a peer names and resolves the other side.

#include "peer/peer_context.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "peer/peers.hpp"

namespace janus::detail {

void Rejections::add(Rejected what, std::string line)
{
    constexpr std::size_t max_line_length = 300;
    constexpr std::size_t max_lines = 64; // for each kind
    line.resize(std::min(line.size(), max_line_length));
    std::replace_if(
        line.begin(), line.end(), [](unsigned char letter) { return letter < ' '; }, '?');
    LockGuard const guard(lock_);
    Kind& kind = kinds_[static_cast<std::size_t>(what)];
    ++kind.count;
    if (kind.logged.size() < max_lines && kind.logged.insert(line).second) {
        log_.write(LogLevel::warning, line);
    }
}

std::uint64_t Rejections::count(Rejected what)
{
    LockGuard const guard(lock_);
    return kinds_[static_cast<std::size_t>(what)].count;
}

std::string PeerContext::describe() const
{
    return serves_client() ? "a client" : runtime.nodes->describe(node);
}

bool PeerContext::is_of_former_client(Address actor) const
{
    return serves_client() && peers.clients().client_of(actor) == 0;
}

void PeerContext::reject(Rejected kind, std::string_view what) const
{
    peers.rejections().add(kind, fmt::format("{} sends {}", describe(), what));
}

Address PeerContext::import_remote(ActorName const& name) const
{
    Address actor = references.import_actor(name, {});
    if (actor.is_grain()) {
        actor.cell = &cell;
    }
    return actor;
}

} // namespace janus::detail
