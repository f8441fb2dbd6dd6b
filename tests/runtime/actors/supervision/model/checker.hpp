#pragma once
// The Checker receives every event of a run, and compares each supervisor of the tree with a
// separate model. It also checks two global properties: each exit of a child is reported exactly
// once with the right reason, and no actor outlives the run.

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "rules.hpp"
#include "sim/checks/reference_model.hpp"

namespace supervision_model {

using janus::detail::Difference;
using janus::detail::ReferenceModel;

class Checker final : public janus::Tracer {
public:
    // With `keeps_lines`, each event is also recorded as a line of text; see `lines`.
    Checker(SupervisorRules const& root, bool keeps_lines);

    void event(janus::TraceEvent const& event) noexcept override;
    // Records a failure of the run itself, such as an exception.
    void fail(std::string problem);
    // Makes the final checks. Call it when the run is over.
    void finish() noexcept;

    // Returns the first difference from the model, or an empty string.
    std::string const& difference() const { return difference_; }
    std::vector<std::string> const& lines() const { return lines_; }
    std::uint64_t digest() const { return digest_; }
    std::uint64_t events() const { return events_; }

private:
    struct Known {
        SupervisorRules const* rules = nullptr; // the rules of this supervisor
        std::unique_ptr<ReferenceModel> model;  // the model of its current incarnation
    };
    struct Life {
        int starts = 0;
        int ends = 0;
        int told = 0;
        std::string last_end;
    };

    void check(janus::TraceEvent const& event);
    void check_life(janus::TraceEvent const& event);
    void let_time_pass(std::int64_t now);
    void mix(janus::TraceEvent const& event);

    SupervisorRules const& root_;
    bool const keeps_lines_;
    std::map<std::uint32_t, Known> supervisors_; // by Pid
    std::map<std::uint32_t, Life> children_;
    std::int64_t now_ = 0;
    std::uint64_t digest_ = 0xCBF29CE484222325U;
    std::uint64_t events_ = 0;
    std::string difference_;
    std::vector<std::string> lines_;
};

} // namespace supervision_model
