#include "placement/hosting.hpp"

#include <janus/mailbox.hpp>

#include "message/inbox_level.hpp"
#include "message/receiving.hpp"

namespace janus::detail {

namespace {

// The host of a renamed grain owns its older rows too, so that no node with the former program
// wakes it a second time. It takes them from a former host, but not from such a node.
void claim_older_name(Store& store, std::shared_ptr<Roster const> roster, StoreKey const& key,
                      Store::Loaded done)
{
    store.locate(key, [=, &store](LoadResult found) {
        Member const* const owner = roster->find(found.row.owner);
        if (found.status != StoreStatus::done || found.row.owner == store.owner()) {
            return done(std::move(found));
        }
        if (owner != nullptr && owner->is_live() && owner->revision_of(key.type) != 0) {
            return done({StoreStatus::elsewhere, {}});
        }
        store.claim({key, found.row.owner, found.row.epoch, 0, owner == nullptr},
                    [=, &store](LoadResult taken) {
                        taken.status == StoreStatus::conflict ||
                                taken.status == StoreStatus::unknown
                            ? claim_older_name(store, roster, key, done)
                            : done(std::move(taken));
                    });
    });
}

} // namespace

Hosting::Hosting(RouteContext& context, LoadResult found, bool has_inherited)
    : context_(context), address_(address_of(context.cell)), type_(context.grain.type()),
      epoch_(found.row.epoch), row_(std::make_unique<LoadResult>(std::move(found))),
      has_granted_(has_inherited)
{
    context_.placement.add_hosted(address_, type_);
}

Hosting::~Hosting()
{
    context_.placement.remove_hosted(address_, type_);
}

void Hosting::load(StoreKey key, Store::Loaded done)
{
    Store& store = context_.placement.host.store();
    if (key.type != type_.name) {
        return claim_older_name(store, context_.placement.roster(), key, std::move(done));
    }
    if (row_ != nullptr) {
        return done(std::move(*std::exchange(row_, nullptr)));
    }
    store.read(std::move(key), [is_lost = is_lost_, self = context_.self, done](LoadResult found) {
        if (found.status == StoreStatus::done && found.row.owner != self) {
            is_lost->store(true, std::memory_order_release);
            found.status = StoreStatus::elsewhere;
        }
        done(std::move(found));
    });
}

void Hosting::grant(Ticket ticket)
{
    forget_lost_holders(); // they would pile up
    has_granted_ = true;
    holders_.push_back({ticket});
    context_.tell(ticket, {GrainNote::granted});
}

void Hosting::take_back(Ticket ticket)
{
    std::erase_if(holders_, [&](Holder const& holder) { return holder.ticket == ticket; });
}

void Hosting::add_watcher(Ticket ticket)
{
    for (Holder& holder : holders_) {
        holder.watches = holder.watches || holder.ticket == ticket;
    }
}

void Hosting::ended(ExitReason const& reason)
{
    for (Holder& holder : holders_) {
        if (std::exchange(holder.watches, false)) {
            context_.tell(holder.ticket, {.kind = GrainNote::ended, .reason = reason});
        }
    }
}

void Hosting::recall()
{
    for (Holder const& holder : holders_) {
        context_.tell(holder.ticket, {GrainNote::recall});
    }
}

void Hosting::recall_once()
{
    if (!std::exchange(has_recalled_for_good_, true)) {
        recall();
    }
}

void Hosting::forget_lost_holders()
{
    std::erase_if(holders_, [this](Holder const& holder) {
        return is_node_lost(context_.on(holder.ticket.node));
    });
}

bool Hosting::has_holders()
{
    forget_lost_holders();
    return !holders_.empty();
}

void Hosting::keep_mailbox_ahead()
{
    has_granted_ = true;
    if (move_ && stage_ == Stage::working_off) {
        absorb(context_.cell);
    }
}

void Hosting::begin(Move move)
{
    if (move_ || move.target == 0 || move.target == context_.self) {
        return;
    }
    move_ = std::move(move);
    move_->epoch = epoch_;
    move_->begun = context_.runtime.elapsed_nanoseconds();
    stage_ = Stage::recalling;
    shipment_ = Shipment::none;
    offer_ = {};
    progress_ = context_.now();
    recall();
}

void Hosting::watch_move()
{
    if (!move_ || is_leaving()) {
        return;
    }
    if (context_.now() - progress_ < 1'000) {
        return context_.wake_within(RouteContext::soon);
    }
    give_up("busy");
}

void Hosting::give_up(std::string_view outcome)
{
    context_.runtime.metrics.moves.increment(move_->reason, outcome);
    move_.reset();
    stage_ = Stage::recalling;
}

// Passed on like this node's own, the messages of other nodes could be overtaken.
bool Hosting::stays_for_lost_target()
{
    if (shipment_ != Shipment::accepted || !is_node_lost(context_.on(move_->target))) {
        return false;
    }
    give_up("failed");
    return true;
}

bool Hosting::must_leave()
{
    if (!move_ || is_leaving()) {
        return is_leaving();
    }
    if (stage_ == Stage::recalling) {
        if (has_holders() && !context_.runtime.strikes(Faults::Site::bug_leaves_early)) {
            return false;
        }
        // What comes after this is from this node, and can follow the grain.
        absorb(context_.cell);
        stage_ = Stage::working_off;
    }
    progress_ = context_.now();
    constexpr std::int64_t patience = 250'000'000; // nanoseconds
    if (context_.cell.queue == nullptr || !has_granted_ ||
        (shipment_ == Shipment::accepted && !is_node_lost(context_.on(offer_.node)))) {
        stage_ = Stage::leaving;
        move_->was_awake = context_.grain.is_awake();
    } else if (shipment_ == Shipment::none &&
               (context_.runtime.elapsed_nanoseconds() - move_->begun > patience ||
                context_.runtime.strikes(Faults::Site::mailbox_is_long))) {
        shipment_ = Shipment::offered;
        offer_ = {move_->target, context_.placement.peers.new_number()};
        context_.tell(offer_, {.kind = GrainNote::offer, .epoch = epoch_});
    }
    return is_leaving();
}

void Hosting::take_answer(GrainNote const& note)
{
    if (offer_ == Ticket{note.from, note.ticket}) {
        shipment_ = note.kind == GrainNote::accept ? Shipment::accepted : Shipment::arrived;
    }
}

bool Hosting::ship_mailbox()
{
    Address const target = context_.on(move_->target);
    if (Cell& cell = context_.cell; shipment_ == Shipment::accepted && !is_node_lost(target)) {
        while (cell.queue != nullptr && has_message(cell)) {
            OwnedEnvelope message(std::exchange(cell.queue, cell.queue->next));
            count_out(cell, *message);
            if (AnswerSlot* const request = request_slot(message->slot)) {
                context_.placement.relay(*request);
            }
            context_.placement.peers.bequeath(target, std::move(message));
        }
        context_.tell(offer_, {GrainNote::shipped});
        shipment_ = Shipment::sent;
        move_->has_shipped = true;
    }
    if (shipment_ != Shipment::sent || is_node_lost(target)) {
        return true;
    }
    context_.wake_within(RouteContext::soon);
    return false;
}

} // namespace janus::detail
