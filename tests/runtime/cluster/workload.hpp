#pragma once
// A workload for a simulated cluster. Callers on all nodes write to and read from a few grains
// while the simulator injects faults, and every result is checked as it arrives.

#include <functional>
#include <optional>
#include <string>

#include <janus/grain.hpp>

#include "../tools/sim/sample_cluster.hpp"

namespace world_test {

// A grain that counts the messages whose number is not 0. The upper 32 bits of the number identify
// the caller, and the lower 32 bits are a serial number.
class Tally {
public:
    explicit Tally(std::int64_t its_key) : key(its_key) {}
    janus::Behaviour run(janus::Mailbox<PortMsg>& inbox);
    void on_reminder() {}

    static constexpr std::int64_t set_reminder = -1; // this number makes the grain set a reminder
    static inline std::int64_t pause = 0;            // milliseconds for each message
    // Called in the grain's turn for each message that it has counted.
    static inline std::function<void(std::int64_t key, std::int64_t count)> counted;

    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& boost::serialization::make_nvp("count", count);
        archive& boost::serialization::make_nvp("last", last);
    }

private:
    std::int64_t const key;
    std::int64_t count = 0; // stays negative once a message has arrived out of order
    janus::HashMap<std::int64_t, std::int64_t> last;
};

// Runs a random workload on 2 to 6 nodes. Returns the first problem, or an empty string. Each mild
// kind of fault is enabled for half of the seeds, and each harsh kind for a third.
std::string run_workload(std::uint64_t seed, std::optional<janus::detail::PlantedBug> planted = {},
                         std::vector<std::string>* log = nullptr);

} // namespace world_test

template <> struct janus::actor_traits<world_test::Tally> {
    using message = wire_sample::PortMsg;
    using key = std::tuple<std::int64_t>;
    static constexpr bool hibernates = true;
    static constexpr std::array<std::string_view, 1> requires_capabilities{"abacus"};
    static constexpr std::string_view name = "world_test.Tally";
};
