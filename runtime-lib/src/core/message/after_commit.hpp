#pragma once
// AfterCommit is a callback disguised as a held reply, so that it runs when a grain's commit
// releases the turn's effects. The EffectBuffer owns it.

#include <functional>
#include <utility>

#include <janus/detail/message/reply_slot.hpp>

namespace janus::detail {

class AfterCommit final : public ReplySlot, ReplyListener {
public:
    explicit AfterCommit(std::function<void()> work)
        : ReplySlot(own_operations), work_(std::move(work))
    {
        listener = this;
        owners = 0;
    }

private:
    void answered() noexcept override { work_(); }
    static void ignore(ReplySlot&, AskError) {}
    static void destroy(ReplySlot* slot) noexcept { delete static_cast<AfterCommit*>(slot); }
    static constexpr ReplyOperations own_operations{&ignore, &destroy, false};

    std::function<void()> const work_;
};

} // namespace janus::detail
