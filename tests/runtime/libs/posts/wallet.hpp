#pragma once
// Wallet is the grain of the workload for posts. Every payment is one coin, and carries a serial
// number by which the receiver recognises a duplicate or a payment that was overtaken.

#include <janus/grain.hpp>

namespace world_test {

// The message travels as a number. A new message type would change the handshake of all simulated
// nodes in the process, and with it the runs of the other workloads.
struct WalletMsg {
    enum Fate : std::int64_t { credited, passed_on, refused, poisonous, fills_outbox };

    bool is_deposit = false; // otherwise it is a request to pay
    std::int64_t other = 0;  // the payer of a deposit, or the payee of a request
    std::int64_t fate = credited;
    std::int64_t serial = 0; // in a request, 1 if it has a key

    std::int64_t packed() const { return serial << 16 | other << 8 | fate << 1 | is_deposit; }
    static WalletMsg unpacked(std::int64_t bits)
    {
        return {(bits & 1) != 0, bits >> 8 & 0xFF, bits >> 1 & 0x7F, bits >> 16};
    }
};

struct WalletState {
    std::int64_t balance = 0;
    std::int64_t payments = 0;
    std::int64_t keyed_requests = 0;
    janus::HashMap<std::int64_t, std::int64_t> last_serials; // by payer
    std::int64_t misplaced = 0;                              // duplicates and overtaken deposits
    janus::String padding; // makes the state so large that it is stored as changes

    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& boost::serialization::make_nvp("balance", balance);
        archive& boost::serialization::make_nvp("payments", payments);
        archive& boost::serialization::make_nvp("keyed_requests", keyed_requests);
        archive& boost::serialization::make_nvp("last_serials", last_serials);
        archive& boost::serialization::make_nvp("misplaced", misplaced);
        archive& boost::serialization::make_nvp("padding", padding);
    }
};

class Wallet : public WalletState {
public:
    // There are more wallets than the marks that a receiver keeps without pruning.
    static constexpr std::int64_t count = 14;

    explicit Wallet(std::int64_t key) : key_(key) {}
    // Call it on one of the nodes.
    static janus::ActorRef<std::int64_t> at(std::int64_t key);

    janus::Behaviour run(janus::Mailbox<std::int64_t>& inbox);
    void on_returned() { ++balance; }

private:
    void pay(std::int64_t payee, std::int64_t fate);

    std::int64_t const key_;
};

} // namespace world_test

template <> struct janus::actor_traits<world_test::Wallet> {
    using message = std::int64_t;
    using returned = std::int64_t;
    using key = std::tuple<std::int64_t>;
    static constexpr std::string_view name = "bank.Wallet";
    static constexpr std::array<std::string_view, 1> writing_messages{"message"};
    static constexpr std::array<std::string_view, 1> repeatable_messages{"message"};
    static constexpr bool posts = true;
    static constexpr bool hibernates = true;
    static constexpr std::uint32_t max_post_attempts = 3;
    static constexpr std::uint32_t max_outbox_posts = 5;
};
