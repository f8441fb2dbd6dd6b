#include "membership/membership_view.hpp"

#include <algorithm>
#include <charconv>

#include <fmt/format.h>

#include <janus/codec.hpp>

namespace janus::detail {

namespace {

constexpr std::uint32_t view_format = 2;
using Document = std::tuple<std::uint32_t, std::uint64_t, ClusterSettings, List<Member>>;

// The document of a large cluster lists the types of each program once, and then the number of each
// member's program.
constexpr std::uint32_t large_view_format = 3;
using HostedTypes = std::tuple<decltype(Member::types), decltype(Member::actors)>;
using LargeDocument = std::tuple<std::uint32_t, std::uint64_t, ClusterSettings, List<Member>,
                                 List<HostedTypes>, List<std::uint32_t>>;

// An older node cannot read a member that has an unknown field, but it preserves this entry of
// `actors`, which is not the signature of any actor.
constexpr std::string_view large_cluster_marker = "janus: 256 members";

// An older node discards a report that has an unknown field. Newer fields are therefore encoded as
// entries of `grains` with the count 0, which older nodes ignore. No type's name has these
// prefixes.
constexpr std::string_view warning_prefix = "warning: ";
constexpr std::string_view ballot_prefix = "ballot: ";
constexpr std::string_view draining_prefix = "draining: ";
constexpr std::string_view leaving_prefix = "leaving: ";

// A ballot is two numbers, and then a letter from `a` to `p` for each four members.
constexpr std::size_t votes_per_letter = 4;

std::string text_of_ballot(Ballot const& ballot)
{
    std::string letters((ballot.is_against.size() + votes_per_letter - 1) / votes_per_letter, 'a');
    for (std::size_t i = 0; i < ballot.is_against.size(); ++i) {
        char& letter = letters[i / votes_per_letter];
        letter = static_cast<char>(letter + (ballot.is_against[i] ? 1 << i % votes_per_letter : 0));
    }
    return fmt::format("{} {} {}", ballot.table_version, ballot.view_digest, letters);
}

std::optional<Ballot> read_ballot(std::string_view text)
{
    Ballot ballot;
    for (std::uint64_t* const number : {&ballot.table_version, &ballot.view_digest}) {
        auto const [end, error] = std::from_chars(text.data(), text.data() + text.size(), *number);
        text.remove_prefix(static_cast<std::size_t>(end - text.data()));
        if (error != std::errc() || !text.starts_with(' ')) {
            return std::nullopt;
        }
        text.remove_prefix(1);
    }
    for (char const letter : text) {
        if (letter < 'a' || letter > 'p') {
            return std::nullopt;
        }
        for (std::size_t i = 0; i < votes_per_letter; ++i) {
            ballot.is_against.push_back(((letter - 'a') >> i & 1) != 0);
        }
    }
    return ballot;
}

std::optional<MembershipView> read_large_view(std::string_view document)
{
    Option<LargeDocument> const found = decode<LargeDocument>(document);
    if (found.is_none()) {
        return std::nullopt;
    }
    auto const& [format, version, settings, members, programs, numbers] = *found;
    if (format != large_view_format || numbers.len() != members.len()) {
        return std::nullopt;
    }
    MembershipView view{version, settings, {members.begin(), members.end()}};
    auto member = view.members.begin();
    for (std::uint32_t const number : numbers) {
        if (number >= programs.len()) {
            return std::nullopt;
        }
        std::tie(member->types, member->actors) = programs[number];
        member->supports_large_cluster = member->is_live();
        ++member;
    }
    return view;
}

std::string large_document(MembershipView const& view)
{
    List<Member> members;
    List<HostedTypes> programs;
    List<std::uint32_t> numbers;
    for (Member member : view.members) {
        HostedTypes const program{std::exchange(member.types, {}),
                                  std::exchange(member.actors, {})};
        auto const& known = programs;
        auto const number = std::find(known.begin(), known.end(), program) - known.begin();
        if (number == programs.len()) {
            programs.push(program);
        }
        numbers.push(static_cast<std::uint32_t>(number));
        members.push(std::move(member));
    }
    return encode(LargeDocument(large_view_format, view.view, view.settings, members, programs,
                                numbers))
        .unwrap();
}

// Dead members have a separate quota from those that left, because a dead member may only be
// suspended and must still be able to learn of its death.
void forget_oldest_above(std::size_t quota, Member::Status status, MembershipView& view)
{
    if (view.count(status) > quota) {
        view.members.erase(std::ranges::min_element(view.members, {}, [status](Member const& one) {
            return std::pair(one.status != status, one.ended_at);
        }));
    }
}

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
        return read_large_view(document);
    }
    auto const& [format, its_view, its_settings, all] = *found;
    MembershipView result{its_view, its_settings, {all.begin(), all.end()}};
    String const marker(large_cluster_marker);
    for (Member& member : result.members) {
        if (member.actors.contains(marker)) {
            member.supports_large_cluster = true;
            member.actors = member.actors.filter([&](String const& one) { return one != marker; });
        }
    }
    return result;
}

std::string MembershipView::document() const
{
    if (is_large()) {
        return large_document(*this);
    }
    List<Member> all;
    for (Member member : members) {
        if (member.supports_large_cluster) {
            member.actors.push(String(large_cluster_marker));
        }
        all.push(std::move(member));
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

// Each member ends once, so forgetting two at each join shrinks the view after a mass failure. It
// does so slowly, because the other nodes must see how each member has ended.
void MembershipView::add(Member member)
{
    ++view;
    std::size_t const quota = std::max(former_max_members, count_live());
    for (Member::Status const status : {Member::left, Member::left, Member::dead, Member::dead}) {
        forget_oldest_above(quota, status, *this);
    }
    members.push_back(std::move(member));
}

void MembershipView::remove(NodeId id, Member::Status status, String reason, std::int64_t now)
{
    ++view;
    for (Member& member : members) {
        if (member.votes.contains(id)) {
            member.votes = member.votes.filter([id](NodeId voter) { return voter != id; });
        }
    }
    forget_oldest_above(max_members - 1, status, *this);
    Member& gone = *find(id);
    gone.status = status;
    gone.reason = std::move(reason);
    gone.ended_at = now;
    gone.socket = {};
    gone.types = {};
    gone.actors = {};
    gone.votes = {};
    gone.supports_large_cluster = false;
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
        } else if (name.view().starts_with(ballot_prefix)) {
            report.requested.ballot = read_ballot(name.view().substr(ballot_prefix.size()));
        } else if (name.view().starts_with(draining_prefix)) {
            report.requested.is_draining = true;
        } else if (name.view().starts_with(leaving_prefix)) {
            report.requested.reason_to_leave = String(name.view().substr(leaving_prefix.size()));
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
    if (requested.ballot) {
        encoded.grains.push({String(ballot_prefix) + String(text_of_ballot(*requested.ballot)), 0});
    }
    if (requested.is_draining) {
        encoded.grains.push({String(draining_prefix), 0});
    }
    if (!requested.reason_to_leave.is_empty()) {
        encoded.grains.push({String(leaving_prefix) + requested.reason_to_leave, 0});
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
