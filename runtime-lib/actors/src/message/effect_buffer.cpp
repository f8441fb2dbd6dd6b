#include "message/effect_buffer.hpp"

#include <algorithm>
#include <utility>

#include <janus/detail/scheduler/current.hpp>

#include "message/dead_letter.hpp"
#include "message/delivery.hpp"
#include "message/mailbox/inbox_level.hpp"
#include "message/observation/turn_sample.hpp"
#include "message/recent_receivers.hpp"
#include "message/task_effects.hpp"

namespace janus::detail {

void EffectBuffer::add(Effect effect)
{
    if (clock != nullptr) [[unlikely]] {
        effect.number = clock->fetch_add(1, std::memory_order_relaxed);
    }
    effects_.push_back(effect);
    if (task != nullptr) [[unlikely]] {
        task->pass_on();
    }
}

bool EffectBuffer::is_overfull() const
{
    return effects_.size() > max_effects || bytes_ > max_bytes ||
           (atomic != nullptr && atomic->at_commit.size() + atomic->at_end.size() > max_effects);
}

void EffectBuffer::note_receiver(Address to, Envelope const& envelope)
{
    ReplySlot const* const slot = request_slot(envelope.slot);
    if (slot != nullptr && slot->operations->is_request) {
        last_ask = {slot, to};
    } else if (receivers != nullptr) {
        receivers->add(to);
    }
}

void EffectBuffer::hold_message(Address to, Envelope* envelope, bool is_admitted)
{
    note_receiver(to, *envelope);
    if (sampled_turn != nullptr) [[unlikely]] {
        sampled_turn->add_receiver(to);
    }
    bytes_ += envelope->weight * weight_unit;
    add(Effect{to, envelope, nullptr, is_admitted});
    if (is_overfull() && current().cell != nullptr) [[unlikely]] {
        // The next yield crashes the grain, which cannot be done from here.
        current().cell->iterations_left.store(0, std::memory_order_relaxed);
    }
}

Level EffectBuffer::held_for(Address receiver)
{
    if (task != nullptr) {
        return task->held_for(receiver);
    }
    if (effects_.empty()) {
        return 0;
    }
    if (!totals_) {
        totals_ = std::make_unique<Totals>();
    }
    // The references to one grain may name different cells.
    auto const total_of = [this](Address to) -> Level& {
        return totals_->by_receiver[{to.is_grain() ? nullptr : to.cell, to.generation}];
    };
    for (; totals_->counted < effects_.size(); ++totals_->counted) {
        if (Effect const& effect = effects_[totals_->counted]; effect.envelope != nullptr) {
            total_of(effect.to) += level_of(*effect.envelope);
        }
    }
    return total_of(receiver);
}

std::vector<EffectBuffer::Effect> EffectBuffer::take_all() noexcept
{
    totals_.reset();
    bytes_ = 0;
    return std::exchange(effects_, {});
}

void EffectBuffer::hold_slot(ReplySlot& slot, bool is_sending)
{
    slot.state.store(ReplySlot::held_back, std::memory_order_release);
    slot.owners.fetch_add(1, std::memory_order_relaxed);
    add(Effect{{}, nullptr, &slot, false, is_sending});
}

void EffectBuffer::hold_reply(ReplySlot& slot)
{
    hold_slot(slot, false);
}

void EffectBuffer::hold_sending(ReplySlot& sending)
{
    hold_slot(sending, true);
}

bool EffectBuffer::holds_message() const
{
    return std::any_of(effects_.begin(), effects_.end(), [](Effect const& effect) {
        return effect.envelope != nullptr || effect.is_sending;
    });
}

void EffectBuffer::append(EffectBuffer& other)
{
    other.totals_.reset();
    bytes_ += std::exchange(other.bytes_, 0);
    if (effects_.empty()) {
        return effects_.swap(other.effects_);
    }
    effects_.insert(effects_.end(), other.effects_.begin(), other.effects_.end());
    other.effects_.clear();
}

void EffectBuffer::merge(EffectBuffer& other)
{
    for (Effect const& effect : other.effects_) {
        if (effect.envelope != nullptr) {
            note_receiver(effect.to, *effect.envelope);
        }
    }
    // The effects from before the first task have no number, and stay in front.
    auto const unnumbered = std::ranges::count(effects_, std::uint64_t{0}, &Effect::number);
    append(other);
    totals_.reset();
    std::sort(effects_.begin() + unnumbered, effects_.end(),
              [](Effect const& a, Effect const& b) { return a.number < b.number; });
}

void EffectBuffer::release() noexcept
{
    EffectBuffer* const outer = std::exchange(current().effects, nullptr);
    for (Effect const& effect : take_all()) {
        if (effect.reply != nullptr) {
            publish_reply_now(*effect.reply);
            drop_owner(*effect.reply);
        } else if (effect.is_admitted) {
            post_admitted(effect.to, effect.envelope);
        } else {
            post(effect.to, effect.envelope);
        }
    }
    current().effects = outer;
}

void EffectBuffer::drop(AskError const& reason) noexcept
{
    EffectBuffer* const outer = std::exchange(current().effects, nullptr);
    for (Effect const& effect : take_all()) {
        if (effect.reply != nullptr) {
            // The stored reply can be replaced because it was never published.
            effect.reply->state.store(ReplySlot::open, std::memory_order_release);
            effect.reply->operations->fail(*effect.reply, reason);
            drop_owner(*effect.reply);
        } else {
            drop_silently(effect.envelope, reason);
        }
    }
    current().effects = outer;
}

} // namespace janus::detail
