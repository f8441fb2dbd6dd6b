// Tests when a peer delays a write. That needs real workers, so no simulation covers it.

#include <catch2.hpp>

#include <future>

#include <janus/system.hpp>

#include "actor/signals.hpp"
#include "peer/link/link.hpp"

namespace pacing_test {

using janus::detail::Cell;
using janus::detail::Turn;

// Stands for a peer that has a few bytes to write and gets no more. It counts its yields.
class IdlePeer final : public janus::detail::Service {
public:
    IdlePeer(Cell& cell, std::promise<int>& result) : Service(cell), result_(&result) {}

    std::string_view name() const noexcept override { return "idle peer"; }
    bool has_work() noexcept override { return result_ != nullptr; }
    Turn work() override
    {
        if (yields_ == 0) {
            pacing_.try_yield_for_more(cell(), std::size_t{1} << 20, false); // a write, just now
        }
        if (pacing_.try_yield_for_more(cell(), 100, false)) {
            ++yields_;
            return Turn::over;
        }
        std::exchange(result_, nullptr)->set_value(yields_);
        return Turn::continues;
    }

private:
    std::promise<int>* result_;
    janus::detail::Pacing pacing_;
    int yields_ = 0;
};

TEST_CASE("two peers on one worker do not keep yielding to each other", "[cluster]")
{
    std::promise<int> yields[2];
    janus::Options options;
    options.store = "memory";
    options.workers = 1;
    janus::ActorSystem system(options);
    system.run([&]() -> janus::Task<> {
        for (std::promise<int>& one : yields) {
            janus::detail::start_service<IdlePeer>(janus::detail::current_runtime(), one);
        }
        co_return;
    });
    for (std::promise<int>& one : yields) {
        CHECK(one.get_future().get() <= 3);
    }
}

} // namespace pacing_test
