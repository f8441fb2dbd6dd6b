// Implements the members of `janus::Group`, in the turn of their caller.

#include <janus/group.hpp>

#include <fmt/format.h>

#include <janus/detail/message/actor_kind.hpp>
#include <janus/detail/wire/wire_message.hpp>
#include <janus/spawn.hpp>

#include "actor/condition_wait.hpp"
#include "group/group_codec.hpp"
#include "group/group_service.hpp"
#include "group/groups.hpp"
#include "message/after_commit.hpp"
#include "message/effect_buffer.hpp"
#include "message/mailbox/backpressure.hpp"
#include "message/node_directory.hpp"
#include "message/recent_receivers.hpp"

janus::WireMessage const janus::type_info<janus::GroupEvent>::wire = wire_message<GroupEvent>();

namespace janus::detail {

namespace {

// The name is part of every frame.
constexpr std::size_t max_group_name_bytes = 4'096;
// A call must be able to outlast the eviction of a home's node, which takes several seconds.
constexpr Duration group_call_timeout = seconds(30);
// The wait of a publisher ends early in the same cases as that of a `send` in a loop.
constexpr Waiter cancellable_wait{.ready = nullptr, .cancellable = true};

GroupService& own_group_service()
{
    if (is_client(current_runtime())) {
        panic("P004", "a client cannot use groups; ask a grain to do it");
    }
    return current_runtime().get<Groups>().service();
}

// Returns the name by which all nodes know the group.
String group_id(GroupName const& group)
{
    PayloadOperations const& type = *group.type->payload;
    return fmt::format("{}\n{}", type.wire != nullptr ? type.wire->name : type.type_name,
                       group.name.view());
}

// Returns why the actor cannot be a member, or null if it can.
char const* why_not_a_member(Address actor)
{
    if (actor.is_grain()) {
        return "a grain cannot join a group, because it would miss messages while it is inactive; "
               "let an actor join and send to the grain";
    }
    if (is_elsewhere(actor)) {
        return "an actor on another node cannot be added to a group; let it call `join` itself";
    }
    if (is_alive(actor) && actor.cell->kind.load(std::memory_order_relaxed)->limits.policy ==
                               MailboxPolicy::drop_oldest) {
        return "an actor with the mailbox policy `.drop_oldest` cannot join a group, because it "
               "would lose messages without a `Gap`; choose another policy";
    }
    return nullptr;
}

Task<Result<GroupList>> query_group(GroupName group, bool wants_keys)
{
    Reply<GroupList> const reply = Reply<GroupList>::create();
    own_group_service().post_query(group_id(group), wants_keys, reply);
    auto waiting = reply.wait(group_call_timeout);
    Result<GroupList> list = co_await waiting;
    co_return list;
}

} // namespace

void check_group_name(String const& name, std::source_location where)
{
    if (name.view().size() > max_group_name_bytes) {
        panic("P004",
              fmt::format("the name of a group has {} bytes; use at most {}", name.view().size(),
                          max_group_name_bytes),
              where);
    }
}

Task<Result<void>> join_group(GroupName group, Address member, String key, bool wants_presence,
                              std::source_location where)
{
    if (char const* const reason = why_not_a_member(member)) {
        panic("P004", reason, where);
    }
    if (!is_alive(member)) {
        co_return AskError{AskError::ActorDead{}};
    }
    Reply<void> const reply = Reply<void>::create();
    own_group_service().post_join({.group = group_id(group),
                                   .type = group.type,
                                   .actor = member,
                                   .key = std::move(key),
                                   .wants_presence = wants_presence,
                                   .reply = reply});
    auto waiting = reply.wait(group_call_timeout);
    Result<void> joined = co_await waiting;
    if (joined.is_error()) {
        leave_group(group, member);
    }
    co_return joined;
}

void leave_group(GroupName const& group, Address member)
{
    if (!member.is_grain() && !is_elsewhere(member)) {
        own_group_service().post_leave(group_id(group), member);
    }
}

Address publish_to_group(GroupName const& group, Envelope* message)
{
    GroupSender& sender = own_group_service().sender();
    GroupPublish frame{group_id(group), to_publication(message, sender.runtime(), sender.peers())};
    Address const queue = sender.queue_for(frame.group);
    if (EffectBuffer* const effects = current().effects) {
        // If the grain migrates, its next publication must not overtake this one.
        if (effects->receivers != nullptr) {
            effects->receivers->add(queue);
        }
        effects->hold_sending(*new AfterCommit([&sender, frame] { sender.publish(frame); }));
    } else {
        sender.publish(std::move(frame));
    }
    if (queue.cell == nullptr || has_capacity(queue)) {
        return {};
    }
    pause_before_next_message(queue);
    return queue;
}

// A grain's turn does not wait, because it holds its publications back until it has committed.
Task<> wait_for_group_queue(Address full_queue)
{
    if (full_queue.cell != nullptr && !is_buffer_of_grain(current().effects)) {
        Cell& cell = current_cell();
        ConditionWait waiting(cell, cancellable_wait,
                              [&] { return capacity_or_wait(cell, full_queue); });
        co_await waiting;
    }
}

Task<Result<List<String>>> group_keys(GroupName group)
{
    auto querying = query_group(std::move(group), true);
    Result<GroupList> const list = co_await querying;
    if (list.is_error()) {
        co_return list.error();
    }
    co_return list->keys;
}

Task<Result<std::int64_t>> group_count(GroupName group)
{
    auto querying = query_group(std::move(group), false);
    Result<GroupList> const list = co_await querying;
    if (list.is_error()) {
        co_return list.error();
    }
    co_return list->count;
}

} // namespace janus::detail
