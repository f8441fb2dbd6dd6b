//! Runs the passes that report diagnostics for one program. The command line and the editor both
//! use it. It reads no files.
#pragma once

#include "semantics/analyze.hpp"
#include "semantics/environment/environment.hpp"

namespace janus::semantics {

/// Only one thread may use an analysis at a time.
class Analysis {
public:
    /// Checks the whole program, and reports its problems to `diagnostics`. The syntax trees must
    /// outlive the analysis.
    Analysis(std::vector<ModuleInput> const& inputs, AnalyzeOptions options,
             diagnostics::Diagnostics& diagnostics);
    Analysis(Analysis const&) = delete;
    Analysis& operator=(Analysis const&) = delete;

    [[nodiscard]] Environment& environment() { return environment_; }
    [[nodiscard]] std::unique_ptr<Program> take_program() && { return std::move(program_); }

private:
    AnalyzeOptions const options_;
    std::unique_ptr<Program> program_;
    diagnostics::Diagnostics recorder_ = diagnostics::Diagnostics::recorder();
    Environment environment_;
};

} // namespace janus::semantics
