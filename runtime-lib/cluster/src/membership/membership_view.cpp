// Encodes the view as a ViewDocument, and implements its queries and changes.

#include "membership/membership_view.hpp"

#include <set>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "codec/encoded_fields.hpp"

namespace janus::detail {

namespace {

// A node refuses a document with any other number.
constexpr std::uint32_t view_format = 5;
// Even a small cluster remembers so many members that have left, and as many that have died.
constexpr std::size_t min_former_members = 64;

struct ListedMember {
    Member member;
    std::uint32_t program = 0; // an index into `ViewDocument::programs`

    template <class Archive> void serialize(Archive& archive, unsigned version)
    {
        archive& boost::serialization::make_nvp("program", program);
        member.serialize(archive, version);
    }
};

// The document lists each program once, so that it does not grow with members times types.
struct ViewDocument {
    std::uint32_t format = 0;
    std::uint64_t view = 0;
    ClusterSettings settings;
    List<ListedMember> members;
    List<MemberProgram> programs;
    NewerFields newer;
    JANUS_NUMBERED_FIELDS_AND_NEWER(format, view, settings, members, programs)
};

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

std::string describe_gaps(ReachReport const& report)
{
    constexpr std::size_t max_listed_shards = 16;
    std::vector<std::uint64_t> shards;
    std::set<std::string_view> types;
    bool covers_all_types = false;
    for (ReachGap const& gap : report.gaps) {
        shards.push_back(gap.shard);
        covers_all_types = covers_all_types || gap.types.is_empty();
        for (String const& type : gap.types) {
            types.insert(type.view());
        }
    }
    std::string const grains =
        covers_all_types ? "the grains" : fmt::format("the grains of {}", fmt::join(types, ", "));
    return shards.size() > max_listed_shards
               ? fmt::format("{} in {} shards of the store", grains, shards.size())
               : fmt::format("{} in the store's shard{} {}", grains, shards.size() == 1 ? "" : "s",
                             fmt::join(shards, ", "));
}

std::string_view Member::status_text() const
{
    constexpr std::array texts{"joining", "active", "left", "dead"};
    if (status == active && !is_serving()) {
        return is_draining ? "draining" : "starting";
    }
    return texts[std::min<std::size_t>(status, dead)];
}

std::string_view Member::reason_text() const
{
    constexpr std::array texts{"",      "shutdown", "unconfirmed", "cut_off", "rejoining",
                               "proof", "silence",  "votes",       "operator"};
    return reason < texts.size() ? texts[reason] : "unknown";
}

std::uint32_t Member::revision_of(std::string_view type) const
{
    for (auto const& [known, revision] : program.types) {
        if (known.view() == type) {
            return revision;
        }
    }
    return 0;
}

std::optional<MembershipView> MembershipView::read(std::string_view document)
{
    if (document.empty()) {
        return MembershipView();
    }
    Option<ViewDocument> const found = decode_record<ViewDocument>(document);
    if (found.is_none() || found->format != view_format) {
        return std::nullopt;
    }
    MembershipView result{found->view, found->settings, {}, found->newer};
    for (ListedMember const& listed : found->members) {
        if (listed.program >= found->programs.len()) {
            return std::nullopt;
        }
        result.members.emplace_back(listed.member).program = found->programs[listed.program];
    }
    return result;
}

std::string MembershipView::document() const
{
    ViewDocument written{view_format, view, settings, {}, {}, newer};
    for (Member const& member : members) {
        auto const& known = written.programs;
        auto const index = std::find(known.begin(), known.end(), member.program) - known.begin();
        if (index == known.len()) {
            written.programs.push(member.program);
        }
        written.members.push({member, static_cast<std::uint32_t>(index)});
    }
    return encode(written).unwrap();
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
    std::size_t const quota = std::max(min_former_members, count_live());
    for (Member::Status const status : {Member::left, Member::left, Member::dead, Member::dead}) {
        forget_oldest_above(quota, status, *this);
    }
    members.push_back(std::move(member));
}

void MembershipView::remove(NodeId id, Member::Status status, std::uint8_t reason, std::int64_t now)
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
    gone.reason = reason;
    gone.ended_at = now;
    gone.socket = {};
    gone.program = {};
    gone.votes = {};
}

void MembershipView::evict_all(std::int64_t now)
{
    for (Member const& member : std::vector(members)) {
        if (member.is_live()) {
            remove(member.id, Member::dead, Member::by_operator, now);
        }
    }
}

NodeReport NodeReport::read(std::string_view bytes)
{
    return decode_record<NodeReport>(bytes).unwrap_or(NodeReport());
}

std::string NodeReport::bytes() const
{
    return encode(*this).unwrap();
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
