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
            child.awaits_start = child.is_grouped = true;
            children_.push_back(child);
        }
    }
}

ReferenceModel::Child* ReferenceModel::find(std::string_view id)
{
    auto const found = std::ranges::find_if(
        children_, [id](Child const& child) { return child.id == id && !child.is_finished; });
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
        bool const limited = child.state == State::starting || child.state == State::stopping;
        if (limited && !child.is_killed && child.limit >= 0 && now >= child.limit) {
            return {Kind::child_killed, child.id};
        }
    }
    if (!ending_) {
        for (Child const& child : children_) {
            if (child.awaits_start && !child.is_grouped && now >= child.due) {
                return {Kind::child_starting, child.id};
            }
        }
    }
    // The members of a pool share one place, and stop together.
    Child const* awaited = nullptr;
    for (auto child = children_.rbegin(); child != children_.rend(); ++child) {
        if (child->state == State::down ||
            !(ending_ || (child->awaits_start && child->is_grouped))) {
            continue;
        }
        if (child->state != State::stopping) {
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
        if (child.is_grouped && (child.state == State::starting || now < group_due_)) {
            return {};
        }
        if (child.is_grouped && child.awaits_start) {
            return {Kind::child_starting, child.id};
        }
    }
    return initial_ ? Step{Kind::supervisor_started, ""} : Step{};
}

void ReferenceModel::must_be_calm(std::int64_t now) const
{
    Step const step = expected_.empty() ? next(now) : expected_.front();
    if (!over_ && step.kind != Kind::message) {
        TraceEvent missing;
        missing.kind = step.kind;
        missing.id = step.id;
        missing.elapsed = milliseconds(now);
        throw Difference(fmt::format("this should have happened: {}", to_line(missing)));
    }
}

void ReferenceModel::apply(Step const& step, std::int64_t now)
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
        child.state = State::starting;
        child.awaits_start = child.is_killed = false;
        child.up_since = child.excused_until = -1;
        child.limit = now + child.rules->start_timeout;
        return;
    }
    bool const is_asked = step.kind == Kind::child_stopping;
    bool const is_killed_at_once =
        !is_asked && child.state != State::stopping && child.rules->shutdown == 0 &&
        !(child.state == State::starting && !child.is_killed && child.limit <= now);
    if (is_asked || is_killed_at_once) {
        child.state = State::stopping;
        child.is_killed = is_killed_at_once;
        child.limit = child.rules->shutdown < 0 ? -1 : now + child.rules->shutdown;
    } else {
        child.is_killed = true;
    }
}

bool ReferenceModel::exceeds_restart_limit(std::int64_t now) const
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
    return std::ranges::count_if(failures_, inside) > rules_.max_restarts;
}

void ReferenceModel::stop_all()
{
    ending_ = true;
    for (Child& child : children_) {
        child.awaits_start = child.is_grouped = false;
    }
}

void ReferenceModel::retire(Child& child, bool by_itself, bool has_finished)
{
    bool const counts = by_itself && child.rules->significant;
    child.is_finished = has_finished && !child.is_member;
    if (!child.is_finished) {
        children_.erase(children_.begin() + (&child - children_.data()));
    }
    bool const others = std::ranges::any_of(children_, [](Child const& other) {
        return other.rules->significant && !other.is_finished;
    });
    if (counts && (rules_.auto_shutdown == AutoShutdown::any_significant ||
                   (rules_.auto_shutdown == AutoShutdown::all_significant && !others))) {
        stop_all();
    }
}

// Handles a child that ended by itself or failed to start.
void ReferenceModel::child_failed(Child& child, ExitReason const& reason, bool starting,
                                  std::int64_t now)
{
    Restart const policy = child.rules->restart;
    bool const was_drained = which(reason) == ExitReason::Case::migrated;
    bool const has_finished =
        policy == Restart::transient && !reason.is_abnormal() && !starting && !was_drained;
    if (has_finished && child.awaits_start && child.is_grouped) {
        return; // its group is about to be restarted
    }
    bool const is_banned =
        which(reason) == ExitReason::Case::pledge && !child.rules->restarts_on_pledge;
    if (policy == Restart::temporary || has_finished || is_banned) {
        retire(child, true, has_finished);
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
    if (counts && exceeds_restart_limit(now)) {
        expected_.push_back({Kind::gave_up, ""});
        stop_all();
        return;
    }
    ++child.failure_streak;
    // A child that its group has already started leaves that group restart.
    child.is_grouped = child.is_grouped && child.awaits_start;
    child.awaits_start = true;
    expected_.push_back({Kind::restart_planned, child.id});
}

void ReferenceModel::check_delay(Child& child, TraceEvent const& event)
{
    double delay = 0;
    SupervisorRules const rules = child.is_grain && rules_.base <= 0 ? SupervisorRules() : rules_;
    if (child.failure_streak > 1 && rules.base > 0) {
        double const power = std::pow(2.0, static_cast<double>(child.failure_streak - 2));
        delay = std::min(static_cast<double>(std::max(rules.cap, rules.base)),
                         static_cast<double>(rules.base) * power);
    }
    double const slack = delay * rules.jitter + 0.501;
    if (event.row != child.failure_streak ||
        std::abs(static_cast<double>(event.restart_delay.millis()) - delay) > slack) {
        throw Difference(fmt::format("expected consecutive failure {} and a delay of about {} ms",
                                     child.failure_streak, delay));
    }
    child.last_delay = event.restart_delay.millis();
    child.due = event.elapsed.millis() + event.restart_delay.millis();
    if (!child.is_excused) {
        delays_.emplace_back(event.elapsed.millis(), event.restart_delay.millis());
    }
    bool const any_group = std::ranges::any_of(children_, &Child::is_grouped);
    if (child.is_grouped) {
        group_due_ = std::max(group_due_, child.due);
    }
    if (rules_.strategy == Strategy::one_for_one || child.is_member) {
        return;
    }
    group_due_ = any_group ? std::max(group_due_, child.due) : child.due;
    bool reached = rules_.strategy == Strategy::one_for_all;
    for (Child& other : children_) {
        reached = reached || &other == &child;
        if (reached && !other.is_stop_ordered) {
            if (other.awaits_start && !other.is_grouped) {
                group_due_ = std::max(group_due_, other.due);
            }
            other.is_finished = false;
            other.awaits_start = other.is_grouped = true;
        }
    }
}

void ReferenceModel::child_started(Child& child, std::int64_t now)
{
    if (child.state != State::starting) {
        throw Difference("the child was not starting");
    }
    child.state = State::running;
    child.was_up = true;
    child.is_grouped = child.awaits_start; // a sibling's crash may have scheduled another restart
    child.up_since = now;
}

void ReferenceModel::child_ended(Child& child, ExitReason const& reason, std::int64_t now)
{
    State const was = std::exchange(child.state, State::down);
    std::int64_t const stable = rules_.reset_after > 0
                                    ? rules_.reset_after
                                    : std::max<std::int64_t>(10'000, 2 * child.last_delay);
    if (child.up_since >= 0 && now - child.up_since >= stable) {
        child.failure_streak = 0;
    }
    if (was == State::down) {
        throw Difference("the child was down");
    }
    if (child.is_stop_ordered ||
        (was == State::stopping && !ending_ && child.rules->restart == Restart::temporary)) {
        retire(child, false);
    } else if (was == State::stopping || ending_) {
        return;
    } else if (was == State::starting && child.is_member && !child.was_up) {
        retire(child, false);
    } else if (initial_ && (was == State::running || child.is_grain)) {
        child.is_grouped = false;
        early_exits_.emplace_back(child.id, reason);
    } else if (initial_) {
        expected_.push_back({Kind::gave_up, ""});
        stop_all();
    } else {
        child_failed(child, reason, was == State::starting, now);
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
            auto const place = std::ranges::find_if(
                children_, [i](Child const& other) { return other.place > i; });
            children_.insert(place, child);
            apply({Kind::child_starting, id}, event.elapsed.millis());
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
    while (expected_.empty() && !initial_ && !ending_ && !early_exits_.empty()) {
        auto const [id, reason] = early_exits_.front();
        early_exits_.erase(early_exits_.begin());
        if (Child* const child = find(id)) {
            child_failed(*child, reason, false, event.elapsed.millis());
        }
    }
}

void ReferenceModel::compare(TraceEvent const& event)
{
    std::int64_t const now = event.elapsed.millis();
    Child* const child = event.id.empty() ? nullptr : find(event.id);
    bool const has_expected = !expected_.empty();
    if (!has_expected && event.kind == Kind::child_starting && child == nullptr) {
        start_member(event);
        return;
    }
    if (!event.id.empty() && child == nullptr) {
        throw Difference("the supervisor should not know this child any more");
    }
    switch (has_expected ? Kind::message : event.kind) {
    case Kind::child_started:
        return child_started(*child, now);
    case Kind::child_ended:
        return child_ended(*child, *event.reason, now);
    case Kind::child_ordered: {
        child->is_stop_ordered = true;
        child->awaits_start = child->is_grouped = false;
        if (child->state == State::down) {
            return retire(*child, false);
        }
        if (child->state != State::stopping) {
            expected_.push_back(stop_step(*child));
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
    Step const step = has_expected ? expected_.front() : next(now);
    if (step.kind != event.kind || step.id != event.id) {
        throw Difference("the model does otherwise");
    }
    if (has_expected) {
        expected_.pop_front();
    }
    if (event.kind == Kind::restart_planned) {
        check_delay(*child, event);
    } else if (event.kind != Kind::gave_up) {
        apply(step, now);
    }
}

} // namespace janus::detail
