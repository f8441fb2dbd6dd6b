#include "actor/life.hpp"

#include "actor/cold_state.hpp"
#include "actor/lifecycle.hpp"
#include "actor/stop_grace.hpp"
#include "actor/stuck_handlers.hpp"
#include "actor/turn.hpp"
#include "message/mailbox/backpressure.hpp"

namespace janus::detail {

namespace {

class LifeOfActors final : public ActorLife {
public:
    void run_turns(Runtime& runtime, Worker& worker) override
    {
        detail::run_turns(runtime, worker);
    }
    void stop_was_requested(Cell& cell, ExitReason const& reason) noexcept override
    {
        detail::stop_was_requested(cell, reason);
    }
    bool is_told_to_stop(Cell const& cell) noexcept override { return has_stop_deadline(&cell); }
    void pause_before_next_message(Cell& sender, Address target) noexcept override
    {
        cold_state_of(sender).full_target = target;
        end_turn_soon(sender); // makes the next receive suspend, so that the turn checks the target
    }
    SharedRequest& blocked_request(Cell& cell) noexcept override
    {
        return cold_state_of(cell).blocked_request;
    }
    void report_stuck_turn(StuckTurn const& turn) override { detail::report_stuck_turn(turn); }
    void abandon(Cell& cell) noexcept override { detail::abandon(cell); }
};

} // namespace

ActorLife& life_of_actors() noexcept
{
    static constinit LifeOfActors life;
    return life;
}

} // namespace janus::detail
