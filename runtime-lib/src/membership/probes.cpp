#include "membership/probes.hpp"

#include <algorithm>

namespace janus::detail {

namespace {

constexpr std::int64_t probe_period = 500;
constexpr std::int64_t grant_duration = 3'000;
constexpr std::int64_t usable_grant_duration = 2'900; // allows for 1 % of clock drift
constexpr std::int64_t recently = 1'500;
constexpr std::int64_t removed_still_counts = 5'000; // covers `recently` plus one lease grant
constexpr std::int64_t between_refusals = 200;

// Returns the latest time that more than half of the given times reach.
std::int64_t of_majority(std::vector<std::int64_t> instants)
{
    std::ranges::sort(instants, std::greater());
    return instants[instants.size() / 2];
}

} // namespace

void Probes::sync_contacts()
{
    MembershipView const& membership = owner_.membership();
    std::erase_if(removals_, [&](std::int64_t at) { return now() - at >= removed_still_counts; });
    std::erase_if(contacts_, [&](auto const& known) {
        bool const is_gone = !membership.is_live(known.first);
        if (is_gone && known.second->counts) {
            removals_.push_back(now());
        }
        return is_gone;
    });
    for (Member const& member : membership.members) {
        if (member.is_live() && member.id != self_ && membership.find(self_) != nullptr) {
            Shared& contact = contacts_[member.id];
            if (contact == nullptr) {
                contact = std::make_shared<Contact>();
                contact->id = member.id;
                contact->heard = now();
            }
            contact->counts = contact->counts || member.status == Member::active;
        }
    }
}

void Probes::tick()
{
    sync_contacts();
    bool const was_away = now() - std::exchange(ticked_, now()) > 2 * probe_period;
    bool const has_news =
        std::exchange(view_, owner_.membership().view) != owner_.membership().view;
    bool const is_active = owner_.membership().is_active(self_);
    for (auto const& [id, contact] : contacts_) {
        if (was_away) { // this node was suspended, so the silence proves nothing
            contact->heard = now();
        }
        // Reconnect, because TCP backs off exponentially, whereas a new connection notices at once
        // that the link has healed.
        if (now() - std::max(contact->heard, contact->dialled) > grant_duration) {
            contact->stream = nullptr;
        }
        bool const is_eager = contact->heard >= contact->asked &&
                              (!is_active || contact->received_grant_until < now());
        if (contact->stream == nullptr && now() - contact->dialled >= between_refusals) {
            dial(contact);
        } else if (has_news || is_eager || now() - contact->asked >= probe_period - 50) {
            ask(*contact);
        }
    }
}

void Probes::dial(Shared const& contact)
{
    if (contact->stream != nullptr || std::exchange(contact->is_dialling, true)) {
        return;
    }
    contact->dialled = now();
    peers_.net().connect(owner_.membership().find(contact->id)->address.to_std(),
                         [this, known = std::weak_ptr(contact)](auto stream, bool is_refused) {
                             if (Shared const still = known.lock()) {
                                 dialled(still, std::move(stream), is_refused);
                             }
                         });
}

void Probes::dialled(Shared const& contact, std::unique_ptr<Stream> stream, bool is_refused)
{
    contact->is_dialling = false;
    if (stream != nullptr) {
        contact->stream = std::move(stream);
        contact->has_replied = false;
        contact->first_refusal = contact->last_refusal = never;
        contact->reader = FrameReader();
        contact->reader.allow(FrameReader::max_probe_frame);
        contact->stream->write(to_frame(Hello{.cluster = String(peers_.cluster()),
                                              .node = self_,
                                              .to = contact->id,
                                              .probes = true}));
        ask(*contact);
        contact->stream->read([this, known = std::weak_ptr(contact)](std::string_view piece) {
            if (Shared const still = known.lock()) {
                read(still, piece);
            }
        });
    } else if (is_refused && contact->has_hung_up) {
        contact->last_refusal = now();
        if (contact->first_refusal == never) {
            contact->first_refusal = now();
        }
        owner_.heartbeat_soon();
    }
}

// Returns a frame for a node that has the given version of the view.
ProbeFrame Probes::frame_for(std::uint64_t view) const
{
    MembershipView const& membership = owner_.membership();
    return {.view = membership.view,
            .membership = Bytes(view < membership.view ? membership.document() : "")};
}

void Probes::adopt_newer_view(ProbeFrame const& frame)
{
    if (frame.view > owner_.membership().view) {
        std::optional<MembershipView> newer = MembershipView::read(frame.membership.view());
        if (newer && newer->find(self_) != nullptr) {
            owner_.learn(*std::move(newer));
        }
    }
}

void Probes::ask(Contact& contact)
{
    if (contact.stream != nullptr) {
        contact.asked = now();
        ProbeFrame probe = frame_for(contact.view);
        probe.sent = clock_.boot_nanoseconds();
        contact.stream->write(to_frame(probe));
    }
}

ProbeFrame Probes::reply(NodeId prober, ProbeFrame const& probe)
{
    adopt_newer_view(probe);
    ProbeFrame reply = frame_for(probe.view);
    reply.sent = probe.sent;
    auto const known = contacts_.find(prober);
    if (known == contacts_.end() || probe.view != reply.view) {
        return reply;
    }
    Contact& contact = *known->second;
    reply.grants_lease =
        owner_.may_grant_lease() && !contact.has_vote && now() - contact.heard < recently;
    if (reply.grants_lease) {
        contact.given_grant_until = now() + grant_duration;
    }
    if (!contact.counts && contact.received_grant_until > now()) {
        contact.counts = true;
        owner_.reconsider();
    }
    reply.confirms = contact.counts;
    return reply;
}

void Probes::read(Shared const& contact, std::string_view piece)
{
    contact->reader.add(piece);
    while (std::optional<Frame> const frame = contact->reader.next()) {
        if (Option<ProbeFrame> const reply = frame->as<ProbeFrame>()) {
            on_probe_reply(*contact, *reply);
        }
    }
    if (piece.empty() || contact->reader.failed()) {
        contact->stream = nullptr;
        if (contact->has_replied && contacts_.contains(contact->id)) {
            contact->has_hung_up = true;
            dial(contact);
            owner_.heartbeat_soon();
        }
    }
}

// Times count from when the probe was sent, so a member that replies too late counts as silent.
void Probes::on_probe_reply(Contact& contact, ProbeFrame const& frame)
{
    adopt_newer_view(frame);
    std::int64_t const nanoseconds =
        std::clamp<std::int64_t>(frame.sent, 0, clock_.boot_nanoseconds());
    std::int64_t const sent = nanoseconds / 1'000'000;
    peers_.runtime().metrics.probe_duration.observe(
        janus::nanoseconds(clock_.boot_nanoseconds() - nanoseconds));
    contact.has_replied = true;
    contact.has_hung_up = false;
    contact.heard = std::max(contact.heard, sent);
    contact.view = frame.view;
    if (frame.view == owner_.membership().view) {
        contact.confirmed_us = frame.confirms ? now() : contact.confirmed_us;
        contact.received_grant_until =
            frame.grants_lease ? sent + usable_grant_duration : contact.received_grant_until;
    }
    owner_.reconsider();
}

// Requires a majority both with and without a confirmed joining node, because that node may already
// be active or may never become so.
std::int64_t Probes::lease_granted_until() const
{
    std::vector<std::int64_t> active{INT64_MAX};
    std::vector<std::int64_t> all{INT64_MAX};
    for (auto const& [id, contact] : contacts_) {
        if (owner_.membership().is_active(id)) {
            active.push_back(contact->received_grant_until);
        }
        if (contact->counts) {
            all.push_back(contact->received_grant_until);
        }
    }
    return std::min(of_majority(std::move(active)), of_majority(std::move(all)));
}

bool Probes::is_confirmed() const
{
    return std::ranges::all_of(contacts_, [&](auto const& known) {
        return now() - known.second->confirmed_us < recently;
    });
}

std::size_t Probes::electorate() const
{
    return owner_.membership().count(Member::active) + removals_.size();
}

List<NodeId> Probes::missing() const
{
    List<NodeId> found;
    for (auto const& [id, contact] : contacts_) {
        if (contact->received_grant_until <= now() && contact->counts) {
            found.push(id);
        }
    }
    return found;
}

// Refused connections alone prove nothing, because a rejecting firewall makes all nodes look dead.
bool Probes::is_suspect(Contact const& contact) const
{
    bool const is_silent =
        now() - contact.heard > grant_duration && now() > contact.given_grant_until;
    bool const has_ended = contact.last_refusal - contact.first_refusal >= between_refusals &&
                           now() - contact.last_refusal < 2 * probe_period;
    return now() - ticked_ <= 2 * probe_period && (is_silent || has_ended);
}

bool Probes::is_back(Contact const& contact) const
{
    return !is_suspect(contact) && now() - contact.heard < 2 * probe_period;
}

bool Probes::votes_against(NodeId member, bool may_begin)
{
    auto const known = contacts_.find(member);
    if (known == contacts_.end()) {
        return false;
    }
    Contact& contact = *known->second;
    // A joining node that has not been confirmed needs no vote. It withdraws and logs the reason.
    contact.has_vote = contact.has_vote || (may_begin && contact.counts && is_suspect(contact));
    return contact.has_vote && !is_back(contact);
}

bool Probes::must_retract() const
{
    return std::ranges::any_of(contacts_, [&](auto const& known) {
        return known.second->has_vote && is_back(*known.second);
    });
}

void Probes::retracted(MembershipView const& written)
{
    for (auto const& [id, contact] : contacts_) {
        Member const* const member = written.find(id);
        if (member != nullptr && member->is_live() && !member->votes.contains(self_)) {
            contact->has_vote = false;
        }
    }
}

} // namespace janus::detail
