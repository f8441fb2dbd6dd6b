#include "membership/membership_view.hpp"

#include <algorithm>

#include <janus/codec.hpp>

namespace janus::detail {

namespace {

constexpr std::uint32_t view_format = 2;
using Document = std::tuple<std::uint32_t, std::uint64_t, ClusterSettings, List<Member>>;

// An older node discards a report that has an unknown field. A warning is therefore encoded as an
// entry of `grains` with the count 0, which older nodes ignore. No type's name has this prefix.
constexpr std::string_view warning_prefix = "warning: ";

} // namespace

std::string_view Member::status_text() const
{
    constexpr std::array texts{"joining", "active", "left", "dead"};
    return status == active && is_draining ? "draining"
                                           : texts[std::min<std::size_t>(status, dead)];
}

std::uint32_t Member::revision_of(std::string_view type) const
{
    for (auto const& [known, revision] : types) {
        if (known.view() == type) {
            return revision;
        }
    }
    return 0;
}

std::optional<MembershipView> MembershipView::read(std::string_view document)
{
    Option<Document> const found = document.empty() ? Document() : decode<Document>(document);
    if (found.is_none() || std::get<0>(*found) > view_format) {
        return std::nullopt;
    }
    auto const& [format, its_view, its_settings, all] = *found;
    return MembershipView{its_view, its_settings, {all.begin(), all.end()}};
}

std::string MembershipView::document() const
{
    List<Member> all;
    for (Member const& member : members) {
        all.push(member);
    }
    return encode(Document(view_format, view, settings, all)).unwrap();
}

Member const* MembershipView::find(NodeId id) const
{
    auto const found = std::ranges::find(members, id, &Member::id);
    return found == members.end() ? nullptr : &*found;
}

Member* MembershipView::find(NodeId id)
{
    return const_cast<Member*>(std::as_const(*this).find(id));
}

Member const* MembershipView::named(std::string_view name) const
{
    auto const found = std::ranges::find_if(
        members, [&](Member const& one) { return one.is_live() && one.name.view() == name; });
    return found == members.end() ? nullptr : &*found;
}

bool MembershipView::is_live(NodeId id) const
{
    Member const* const member = find(id);
    return member != nullptr && member->is_live();
}

bool MembershipView::is_active(NodeId id) const
{
    Member const* const member = find(id);
    return member != nullptr && member->status == Member::active;
}

std::size_t MembershipView::count(Member::Status status) const
{
    return static_cast<std::size_t>(std::ranges::count(members, status, &Member::status));
}

bool MembershipView::follows(MembershipView const& earlier) const
{
    return std::ranges::all_of(earlier.members, [this](Member const& member) {
        Member const* const now = find(member.id);
        return now != nullptr ? now->status >= member.status : !member.is_live();
    });
}

bool MembershipView::revives_member_of(MembershipView const& earlier) const
{
    return std::ranges::any_of(members, [&](Member const& member) {
        return member.is_live() && earlier.find(member.id) != nullptr &&
               !earlier.is_live(member.id);
    });
}

// This is FNV-1a over 64-bit words.
std::uint64_t MembershipView::digest() const
{
    std::uint64_t hash = 0xCBF2'9CE4'8422'2325;
    auto const add = [&hash](std::uint64_t word) { hash = (hash ^ word) * 0x100'0000'01B3; };
    add(view);
    for (Member const& member : members) {
        if (member.is_live()) {
            add(member.id);
            add(member.status);
        }
    }
    return hash;
}

void MembershipView::remove(NodeId id, Member::Status status, String reason, std::int64_t now)
{
    ++view;
    for (Member& member : members) {
        member.votes = member.votes.filter([id](NodeId voter) { return voter != id; });
    }
    // Dead members have a separate quota from those that left, because a dead member may only be
    // suspended and must still be able to learn of its death.
    if (count(status) >= max_members) {
        members.erase(std::ranges::min_element(members, {}, [status](Member const& member) {
            return std::pair(member.status != status, member.ended_at);
        }));
    }
    Member& gone = *find(id);
    gone.status = status;
    gone.reason = std::move(reason);
    gone.ended_at = now;
    gone.socket = {};
    gone.types = {};
    gone.votes = {};
}

void MembershipView::evict_all(std::int64_t now)
{
    for (Member const& member : std::vector(members)) {
        if (member.is_live()) {
            remove(member.id, Member::dead, "operator", now);
        }
    }
}

NodeReport NodeReport::read(std::string_view bytes)
{
    Option<NodeReport> const found = decode<NodeReport>(bytes);
    if (!found) {
        return {};
    }
    NodeReport report = *found;
    report.grains = {};
    for (auto const& [name, count] : (*found).grains) {
        if (name.view().starts_with(warning_prefix)) {
            report.warnings.push(String(name.view().substr(warning_prefix.size())));
        } else {
            report.grains.push({name, count});
        }
    }
    return report;
}

std::string NodeReport::bytes() const
{
    NodeReport encoded = *this;
    for (String const& warning : warnings) {
        encoded.grains.push({String(warning_prefix) + warning, 0});
    }
    return encode(encoded).unwrap();
}

std::int64_t NodeReport::load() const
{
    std::int64_t sum = 0;
    for (auto const& [type, count] : grains) {
        sum += count;
    }
    return sum;
}

} // namespace janus::detail
