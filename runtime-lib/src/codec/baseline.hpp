#pragma once
// Baseline: a state at one moment, as far as it takes to say later what has changed: the bytes of
// its plain fields, and a journal in each of its collections. One thread at a time uses it.

#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include <janus/detail/codec/state_parts.hpp>

namespace janus::detail {

// The values that a program works on.
class LiveState {
public:
    // Throws if it cannot be stored.
    virtual std::string encoded() = 0;
    virtual void show(StateParts& parts) = 0;
    virtual UnknownFields& unknown_fields() = 0;

protected:
    ~LiveState() = default;
};

class Baseline {
public:
    // The state as it is now, which was stored: as a snapshot if this is the first call, else with
    // `changes`. Nobody may hold a reference into its collections, for a journal would not see
    // what is written through it.
    void advance(LiveState& state);

    // The operations that lead from the baseline to the state, see change_log.hpp. Nothing if only
    // a snapshot can say it.
    std::optional<std::string> changes(LiveState& state) const;

private:
    struct Known {
        std::uint64_t baseline = 0; // of its journal
        std::string field;          // without one
    };

    std::map<StateParts::Path, Known> parts_;
};

} // namespace janus::detail
