#pragma once
// StateCheck verifies that what a grain acknowledges is what its next activation loads. Both the
// simulator and the test runner use it; docs/internals/simulator.md describes its two comparisons.
// It only encodes the grain's fields, and never constructs or decodes an object, because that would
// run initial values and defaults again. Any thread may use it.

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <tuple>
#include <utility>

#include "commit/grain_state.hpp"
#include "seams/lock.hpp"

namespace janus::detail {

class Runtime;
struct GrainType;

class StateCheck final : public StateObserver {
public:
    /// `report` receives the description of the first violation.
    explicit StateCheck(std::function<void(std::string)> report) : report_(std::move(report)) {}

    void on_restore(GrainContext const& grain, GrainState& state, StoreRow const& row) override;
    void on_erase(GrainContext const& grain, std::string_view initial) override;
    void on_commit(GrainContext const& grain, GrainState& state, Commit const& commit,
                   Occasion occasion) override;
    void on_inexact_undo(GrainContext const& grain) override;
    void on_end(GrainContext const& grain) override;

private:
    // What the row of an active grain holds once the writes that have begun are complete.
    struct RowCopy {
        std::string bytes; // a snapshot, followed by changes
        enum class Source : std::uint8_t { restored, erased, written } source = Source::restored;
        std::uint64_t write_id = 0;
        std::int64_t budget_bytes = 0; // how much may still be compared
    };
    // The fields that a grain had when it last committed or replied.
    struct Acknowledged {
        std::uint64_t write_id = 0; // identifies the version of the row
        std::string fields;
    };

    RowCopy& row_copy(GrainContext const& grain);
    void compare_with_row(GrainContext const& grain, GrainState& state, RowCopy& row,
                          bool has_effects);
    void compare_session(GrainContext const& grain, GrainState& state);
    /// Reports a violation, unless `field` is empty.
    void report(GrainContext const& grain, std::string_view field, std::string_view problem);
    void report(std::string text);

    Lock lock_; // guards the members below; only its own grain uses a RowCopy
    std::function<void(std::string)> report_;
    std::map<std::tuple<Runtime const*, GrainType const*, std::string>, RowCopy> rows_;
    // Each version of a program has its own types, and may give a field another initial value.
    std::map<std::pair<GrainType const*, std::string>, Acknowledged> acknowledged_;
};

} // namespace janus::detail
