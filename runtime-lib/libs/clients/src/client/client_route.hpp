#pragma once
// ClientRoute forwards a client's messages for one grain to a node. Any node will do, but the route
// changes to the grain's host as soon as it can, to save a hop. It changes nodes only after the
// former node has confirmed that all earlier messages are in the host's mailbox, so that no message
// overtakes another. The nodes never wait for it. Use it only in the grain's turns.

#include <memory>
#include <optional>
#include <vector>

#include <janus/reply.hpp>

#include "activation/grain_activation.hpp"
#include "client/gateways.hpp"
#include "message/recent_receivers.hpp"
#include "peer/peer_timer.hpp"

namespace janus::detail {

class ClientRoute final : public GrainRoute {
public:
    ClientRoute(Gateways& gateways, GrainActivation& grain)
        : gateways_(gateways), grain_(grain), locate_timer_(grain.cell()), idle_timer_(grain.cell())
    {}

    Place locate(bool is_wanted) override;
    bool try_release_cell() override;
    void on_control(GrainControl const& control) override;
    void ended(ExitReason const&) override { report_unsupported(); }
    bool try_give_up_row(bool) override { return false; }
    bool expects_messages() const override { return false; }
    bool is_settled() const override { return !via_ || via_->is_confirmed(); }
    bool is_lost() const override { return false; }
    void accept_transferred(OwnedEnvelope) override {}

    /// Replies with the grain's host, or with 0 if it cannot have one.
    void find_host(Reply<NodeId> reply) { host_queries_.push_back(std::move(reply)); }

    // -- These are never called, because the grain is never active here.
    void resume(std::unique_ptr<HibernatingRoute>) override { never_active(); }
    void resume(std::unique_ptr<CachedLocation>) override { never_active(); }
    bool has_row() const override { never_active(); }
    void load(StoreKey, Store::Loaded) override { never_active(); }
    Permit permit() override { never_active(); }
    bool try_begin_migration() override { never_active(); }
    Option<String> destination() const override { never_active(); }
    bool is_migrating() const override { never_active(); }
    bool may_hibernate() override { never_active(); }
    std::unique_ptr<HibernatingRoute> hibernate() override { never_active(); }
    RecentReceivers& receivers() override { never_active(); }
    std::unique_ptr<TransferredState>& transferred_state() override { never_active(); }

private:
    // The link through which the messages go.
    struct Via {
        explicit Via(Gateways::LinkPointer chosen) : link(std::move(chosen)), use(link->routes) {}

        bool is_confirmed() const noexcept { return !has_sent && !locating; }

        Gateways::LinkPointer const link;
        WorkCounter::Token const use;
        bool has_sent = false;                      // since the last LocateFrame
        std::optional<WorkCounter::Token> locating; // set until that frame has its reply
        std::uint64_t locate_number = 0;
        bool only_confirms = false; // see LocateFrame
    };

    [[noreturn]] static void never_active();

    bool is_needed() const;
    bool try_choose_link(bool needs_link);
    bool should_change_link() const;
    void confirm_when_due();
    void send_locate();
    Address address_on_link() const;
    void refuse_commands(bool is_activation_wanted);
    void report_unsupported() const;

    Gateways& gateways_;
    GrainActivation& grain_;
    std::optional<Via> via_;
    NodeId host_ = 0; // the host that a node has last named, or 0
    std::vector<Reply<NodeId>> host_queries_;
    PeerTimer locate_timer_;
    PeerTimer idle_timer_;
    bool was_used_ = false; // since `idle_timer_` was started
};

} // namespace janus::detail
