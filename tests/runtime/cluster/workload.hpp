#pragma once
// A workload for a simulated cluster. Callers on all nodes write to and read from a few grains
// while the simulator injects faults, and every result is checked as it arrives.

#include <functional>
#include <optional>
#include <string>

#include <janus/grain.hpp>

#include "../sim/sample_cluster.hpp"

namespace world_test {

// Counts the messages whose number is not 0. That is a caller, and below it a serial number.
class Tally {
public:
    explicit Tally(std::int64_t its_key) : key(its_key) {}
    janus::Behaviour run(janus::Mailbox<PortMsg>& inbox);
    void on_reminder();

    static constexpr std::int64_t set_reminder = -1; // as the number
    static inline std::int64_t pause = 0;            // milliseconds for each message
    // In its turn, for each message that it has counted.
    static inline std::function<void(std::int64_t key, std::int64_t count)> counted;

    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& boost::serialization::make_nvp("count", count);
        archive& boost::serialization::make_nvp("last", last);
    }

private:
    std::int64_t const key;
    std::int64_t count = 0; // negative for good once a message has come out of order
    janus::HashMap<std::int64_t, std::int64_t> last;
};

// The first thing that went wrong, or nothing. On 3 to 7 nodes; each of the kinds strikes in half
// of the seeds.
std::string run_workload(std::uint64_t seed, std::optional<janus::Faults::Site> planted = {},
                         std::vector<std::string>* log = nullptr);

} // namespace world_test

template <> struct janus::actor_traits<world_test::Tally> {
    using message = wire_sample::PortMsg;
    using key = std::tuple<std::int64_t>;
    static constexpr std::array<std::string_view, 1> requires_capabilities{"abacus"};
    static constexpr std::string_view name = "world_test.Tally";
};
