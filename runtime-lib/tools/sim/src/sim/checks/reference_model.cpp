#include "sim/checks/reference_model.hpp"

#include <algorithm>
#include <cmath>

#include <fmt/format.h>

#include "supervision/restart_policy.hpp"

namespace janus::detail {

ReferenceModel::ReferenceModel(SupervisorRules const& rules, std::vector<ChildRules> declared)
    : rules_(rules), declared_(std::move(declared))
{
    for (std::size_t i = 0; i < declared_.size(); ++i) {
        if (!declared_[i].is_pool) {
            Child child{&declared_[i], declared_[i].id, i};
            child.waits = child.grouped = true;
            children_.push_back(child);
        }
    }
}

ReferenceModel::Child* ReferenceModel::find(std::string_view id)
{
    auto const found = std::find_if(children_.begin(), children_.end(), [id](Child const& child) {
        return child.id == id && !child.rests;
    });
    return found == children_.end() ? nullptr : &*found;
}

void ReferenceModel::reset_start_limit(std::string_view id, std::int64_t limit)
{
    if (Child* const child = find(id)) {
        child->limit = limit;
    }
}

ReferenceModel::Step ReferenceModel::stop_step(Child const& child) const
{
    return {child.rules->shutdown == 0 ? Kind::child_killed : Kind::child_stopping, child.id};
}

ReferenceModel::Step ReferenceModel::next(std::int64_t now) const
{
    for (Child const& child : children_) {
        bool const limited = child.doing == Doing::starting || child.doing == Doing::stopping;
        if (limited && !child.killed && child.limit >= 0 && now >= child.limit) {
            return {Kind::child_killed, child.id};
        }
    }
    if (!ending_) {
        for (Child const& child : children_) {
            if (child.waits && !child.grouped && now >= child.due) {
                return {Kind::child_starting, child.id};
            }
        }
    }
    // The members of a pool share one place, and stop together.
    Child const* awaited = nullptr;
    for (auto child = children_.rbegin(); child != children_.rend(); ++child) {
        if (child->doing == Doing::down || !(ending_ || (child->waits && child->grouped))) {
            continue;
        }
        if (child->doing != Doing::stopping) {
            return awaited == nullptr || awaited->place == child->place ? stop_step(*child)
                                                                        : Step{};
        }
        awaited = awaited != nullptr ? awaited : &*child;
    }
    if (awaited != nullptr) {
        return {};
    }
    if (ending_) {
        return {Kind::supervisor_ended, ""};
    }
    for (Child const& child : children_) {
        if (child.grouped && (child.doing == Doing::starting || now < group_due_)) {
            return {};
        }
        if (child.grouped && child.waits) {
            return {Kind::child_starting, child.id};
        }
    }
    return initial_ ? Step{Kind::supervisor_started, ""} : Step{};
}

void ReferenceModel::must_be_calm(std::int64_t now) const
{
    Step const step = owed_.empty() ? next(now) : owed_.front();
    if (!over_ && step.kind != Kind::message) {
        TraceEvent missing;
        missing.kind = step.kind;
        missing.id = step.id;
        missing.elapsed = milliseconds(now);
        throw Difference(fmt::format("this should have happened: {}", to_line(missing)));
    }
}

void ReferenceModel::carry_out(Step const& step, std::int64_t now)
{
    if (step.kind == Kind::supervisor_ended) {
        over_ = true;
        return;
    }
    if (step.kind == Kind::supervisor_started) {
        initial_ = false;
        return;
    }
    Child& child = *find(step.id);
    if (step.kind == Kind::child_starting) {
        child.doing = Doing::starting;
        child.waits = child.killed = false;
        child.up_since = child.excused_until = -1;
        child.limit = now + child.rules->start_timeout;
        return;
    }
    bool const told = step.kind == Kind::child_stopping;
    bool const brutal = !told && child.doing != Doing::stopping && child.rules->shutdown == 0 &&
                        !(child.doing == Doing::starting && !child.killed && child.limit <= now);
    if (told || brutal) {
        child.doing = Doing::stopping;
        child.killed = brutal;
        child.limit = child.rules->shutdown < 0 ? -1 : now + child.rules->shutdown;
    } else {
        child.killed = true;
    }
}

bool ReferenceModel::too_many(std::int64_t now) const
{
    std::int64_t window = rules_.period;
    for (std::int64_t before = -1; window != before;) {
        before = window;
        window = rules_.period;
        for (auto const& [at, length] : delays_) {
            window += at >= now - before ? length : 0;
        }
    }
    auto const inside = [&](std::int64_t at) { return at >= now - window; };
    return std::count_if(failures_.begin(), failures_.end(), inside) > rules_.max_restarts;
}

void ReferenceModel::stop_all()
{
    ending_ = true;
    for (Child& child : children_) {
        child.waits = child.grouped = false;
    }
}

void ReferenceModel::gone(Child& child, bool by_itself, bool has_done)
{
    bool const counts = by_itself && child.rules->significant;
    child.rests = has_done && !child.is_member;
    if (!child.rests) {
        children_.erase(children_.begin() + (&child - children_.data()));
    }
    bool const others = std::any_of(children_.begin(), children_.end(), [](Child const& other) {
        return other.rules->significant && !other.rests;
    });
    if (counts && (rules_.auto_shutdown == AutoShutdown::any_significant ||
                   (rules_.auto_shutdown == AutoShutdown::all_significant && !others))) {
        stop_all();
    }
}

// Handles a child that ended by itself or failed to start.
void ReferenceModel::failed(Child& child, ExitReason const& reason, bool starting, std::int64_t now)
{
    Restart const policy = child.rules->restart;
    bool const was_drained = which(reason) == ExitReason::Case::migrated;
    bool const has_done =
        policy == Restart::transient && !reason.is_abnormal() && !starting && !was_drained;
    if (has_done && child.waits && child.grouped) {
        return; // its group is about to be restarted
    }
    bool const is_banned =
        which(reason) == ExitReason::Case::pledge && !child.rules->restarts_on_pledge;
    if (policy == Restart::temporary || has_done || is_banned) {
        gone(child, true, has_done);
        return;
    }
    child.is_excused =
        child.is_grain || (is_caused_by_node_loss(reason) && now <= child.excused_until);
    if (is_caused_by_node_loss(reason) && !child.is_excused) {
        for (Child& other : children_) {
            other.excused_until = now + node_loss_spread.millis();
        }
    }
    bool const counts = !was_drained && !child.is_excused;
    if (counts) {
        failures_.push_back(now);
    }
    if (counts && too_many(now)) {
        owed_.push_back({Kind::gave_up, ""});
        stop_all();
        return;
    }
    ++child.row;
    child.grouped = child.grouped && child.waits; // else the group has already started it
    child.waits = true;
    owed_.push_back({Kind::restart_planned, child.id});
}

void ReferenceModel::see_delay(Child& child, TraceEvent const& event)
{
    double delay = 0;
    SupervisorRules const rules = child.is_grain && rules_.base <= 0 ? SupervisorRules() : rules_;
    if (child.row > 1 && rules.base > 0) {
        double const power = std::pow(2.0, static_cast<double>(child.row - 2));
        delay = std::min(static_cast<double>(std::max(rules.cap, rules.base)),
                         static_cast<double>(rules.base) * power);
    }
    double const slack = delay * rules.jitter + 0.501;
    if (event.row != child.row ||
        std::abs(static_cast<double>(event.restart_delay.millis()) - delay) > slack) {
        throw Difference(fmt::format("expected consecutive failure {} and a delay of about {} ms",
                                     child.row, delay));
    }
    child.last_delay = event.restart_delay.millis();
    child.due = event.elapsed.millis() + event.restart_delay.millis();
    if (!child.is_excused) {
        delays_.emplace_back(event.elapsed.millis(), event.restart_delay.millis());
    }
    bool const any_group = std::any_of(children_.begin(), children_.end(),
                                       [](Child const& other) { return other.grouped; });
    if (child.grouped) {
        group_due_ = std::max(group_due_, child.due);
    }
    if (rules_.strategy == Strategy::one_for_one || child.is_member) {
        return;
    }
    group_due_ = any_group ? std::max(group_due_, child.due) : child.due;
    bool reached = rules_.strategy == Strategy::one_for_all;
    for (Child& other : children_) {
        reached = reached || &other == &child;
        if (reached && !other.ordered) {
            if (other.waits && !other.grouped) {
                group_due_ = std::max(group_due_, other.due);
            }
            other.rests = false;
            other.waits = other.grouped = true;
        }
    }
}

void ReferenceModel::child_started(Child& child, std::int64_t now)
{
    if (child.doing != Doing::starting) {
        throw Difference("the child was not starting");
    }
    child.doing = Doing::running;
    child.was_up = true;
    child.grouped = child.waits; // a sibling's crash may have scheduled another restart
    child.up_since = now;
}

void ReferenceModel::child_ended(Child& child, ExitReason const& reason, std::int64_t now)
{
    Doing const was = std::exchange(child.doing, Doing::down);
    std::int64_t const stable = rules_.reset_after > 0
                                    ? rules_.reset_after
                                    : std::max<std::int64_t>(10'000, 2 * child.last_delay);
    if (child.up_since >= 0 && now - child.up_since >= stable) {
        child.row = 0;
    }
    if (was == Doing::down) {
        throw Difference("the child was down");
    }
    if (child.ordered ||
        (was == Doing::stopping && !ending_ && child.rules->restart == Restart::temporary)) {
        gone(child, false);
    } else if (was == Doing::stopping || ending_) {
        return;
    } else if (was == Doing::starting && child.is_member && !child.was_up) {
        gone(child, false);
    } else if (initial_ && (was == Doing::running || child.is_grain)) {
        child.grouped = false;
        early_.emplace_back(child.id, reason);
    } else if (initial_) {
        owed_.push_back({Kind::gave_up, ""});
        stop_all();
    } else {
        failed(child, reason, was == Doing::starting, now);
    }
}

// Handles start_child. The new child takes its pool's position in the start order.
void ReferenceModel::start_member(TraceEvent const& event)
{
    std::string const id(event.id);
    std::string const pool_id = id.substr(0, id.find('#'));
    for (std::size_t i = 0; i < declared_.size(); ++i) {
        ChildRules const& pool = declared_[i];
        if (pool.is_pool && pool.id == pool_id && !ending_) {
            Child child{&pool, id, i};
            child.is_member = true;
            auto const place = std::find_if(children_.begin(), children_.end(),
                                            [i](Child const& other) { return other.place > i; });
            children_.insert(place, child);
            carry_out({Kind::child_starting, id}, event.elapsed.millis());
            return;
        }
    }
    throw Difference("no pool may start this child now");
}

void ReferenceModel::see(TraceEvent const& event, bool is_grain)
{
    if (Child* const child = find(event.id)) {
        child->is_grain = is_grain;
    }
    compare(event);
    // Handle early exits one at a time, because each may end the supervisor.
    while (owed_.empty() && !initial_ && !ending_ && !early_.empty()) {
        auto const [id, reason] = early_.front();
        early_.erase(early_.begin());
        if (Child* const child = find(id)) {
            failed(*child, reason, false, event.elapsed.millis());
        }
    }
}

void ReferenceModel::compare(TraceEvent const& event)
{
    std::int64_t const now = event.elapsed.millis();
    Child* const child = event.id.empty() ? nullptr : find(event.id);
    bool const must = !owed_.empty();
    if (!must && event.kind == Kind::child_starting && child == nullptr) {
        start_member(event);
        return;
    }
    if (!event.id.empty() && child == nullptr) {
        throw Difference("the supervisor should not know this child any more");
    }
    switch (must ? Kind::message : event.kind) {
    case Kind::child_started:
        return child_started(*child, now);
    case Kind::child_ended:
        return child_ended(*child, *event.reason, now);
    case Kind::child_ordered: {
        child->ordered = true;
        child->waits = child->grouped = false;
        if (child->doing == Doing::down) {
            return gone(*child, false);
        }
        if (child->doing != Doing::stopping) {
            owed_.push_back(stop_step(*child));
        }
        return;
    }
    case Kind::stop_ordered:
        return stop_all();
    case Kind::supervisor_ended:
        if (event.reason->is_abnormal()) {
            over_ = true; // killed
            return;
        }
        break;
    default:
        break;
    }
    Step const step = must ? owed_.front() : next(now);
    if (step.kind != event.kind || step.id != event.id) {
        throw Difference("the model does otherwise");
    }
    if (must) {
        owed_.pop_front();
    }
    if (event.kind == Kind::restart_planned) {
        see_delay(*child, event);
    } else if (event.kind != Kind::gave_up) {
        carry_out(step, now);
    }
}

} // namespace janus::detail
