#pragma once
// The frame with which two nodes hold an exchange; see docs/internals/rebalancing.md.

#include "peer/frames.hpp"

namespace janus::detail {

struct ExchangeFrame {
    static constexpr FrameKind kind = FrameKind::exchange;
    enum Step : std::uint8_t {
        invite = 1, // from the source, which may give grains away
        accept,     // from the target, with its load
        decline,
        end // from the source, which sends it to all members if it has shifted much load
    };

    std::uint8_t step = 0;
    std::uint64_t exchange = 0; // the number that the source has assigned
    std::uint32_t load_microcores = 0;
    std::uint32_t cores = 1;
    bool has_shifted_load = false; // the measurements from before the exchange are outdated

    std::uint64_t& call_number() { return exchange; }
    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& boost::serialization::make_nvp("step", step);
        archive& boost::serialization::make_nvp("exchange", exchange);
        archive& boost::serialization::make_nvp("load", load_microcores);
        archive& boost::serialization::make_nvp("cores", cores);
        archive& boost::serialization::make_nvp("has_shifted_load", has_shifted_load);
    }
};

} // namespace janus::detail
