#pragma once
// AfterCommit is a callback disguised as a held reply, so that it runs when a grain's commit
// releases the turn's effects. The EffectBuffer owns it.

#include <functional>
#include <utility>

#include <janus/detail/message/reply_slot.hpp>

namespace janus::detail {

class AfterCommit final : public ReplySlot, ReplyListener {
public:
    /// `on_drop` runs instead of `work` if the effects are dropped. Both may run on any thread.
    explicit AfterCommit(std::function<void()> work, std::function<void()> on_drop = {})
        : ReplySlot(own_operations), work_(std::move(work)), on_drop_(std::move(on_drop))
    {
        listener = this;
        owners = 0;
    }

private:
    void answered() noexcept override { work_(); }
    static void drop(ReplySlot& slot, AskError)
    {
        if (auto const& on_drop = static_cast<AfterCommit&>(slot).on_drop_) {
            on_drop();
        }
    }
    static void destroy(ReplySlot* slot) noexcept { delete static_cast<AfterCommit*>(slot); }
    static constexpr ReplyOperations own_operations{&drop, &destroy, false};

    std::function<void()> const work_;
    std::function<void()> const on_drop_;
};

} // namespace janus::detail
