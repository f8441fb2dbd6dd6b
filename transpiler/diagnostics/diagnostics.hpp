#pragma once

#include "diagnostics/diagnostic.hpp"

#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

namespace janus::diagnostics {

/// The effect of the `-W…` options: which codes are shown, and which count as errors.
struct Policy {
    std::set<Code> enabled;
    std::set<Code> disabled;
    /// Codes shown as errors whatever their severity, for example by `--strict-receive`.
    std::set<Code> as_errors;
    bool warnings_are_errors = false;
};

/// The sink that all phases report into. It applies the user's policy, drops duplicates and limits
/// the diagnostics per file, so that badly broken input produces readable output quickly. Only one
/// thread may use it at a time.
class Diagnostics {
public:
    static constexpr std::size_t max_errors_per_file = 20;

    Diagnostics() = default;
    explicit Diagnostics(Policy policy) : policy_(std::move(policy)) {}

    /// Returns a sink that keeps every diagnostic unchanged, so that `take` can pass them on later.
    [[nodiscard]] static Diagnostics recorder();
    /// Removes all diagnostics from a recorder, and returns them in the order of their arrival.
    [[nodiscard]] std::vector<Diagnostic> take();

    /// Drops later warnings about a file that the user cannot change, unless they also concern
    /// another file.
    void mute_warnings(std::uint32_t file) { muted_files_.insert(file); }

    void add(Diagnostic diagnostic);
    /// Adds the content of a sink that has the same policy and is only about the file `file`.
    void append(Diagnostics const& other, std::uint32_t file);
    /// Adds a diagnostic that consists of only a message.
    Diagnostics& report(Code code, source::Span span, std::string message);

    /// Returns the diagnostics to show, ordered by file and position, with at most
    /// `max_errors_per_file` errors for each file.
    [[nodiscard]] std::vector<Diagnostic> sorted() const;
    /// Returns how many errors of a file `sorted()` leaves out.
    [[nodiscard]] std::size_t hidden_errors(std::uint32_t file) const;

    [[nodiscard]] std::size_t error_count() const noexcept { return errors_; }
    [[nodiscard]] std::size_t warning_count() const noexcept { return warnings_; }
    [[nodiscard]] bool has_errors() const noexcept { return errors_ != 0; }
    [[nodiscard]] std::size_t error_count(std::uint32_t file) const;
    [[nodiscard]] Policy const& policy() const noexcept { return policy_; }

private:
    [[nodiscard]] bool shown(Diagnostic const& diagnostic) const;

    Policy policy_;
    std::set<std::uint32_t> muted_files_;
    std::vector<Diagnostic> entries_;
    std::map<std::uint32_t, std::size_t> errors_by_file_;
    std::map<std::uint32_t, std::size_t> warnings_by_file_;
    std::set<std::pair<std::uint64_t, std::uint32_t>> seen_;
    std::size_t errors_ = 0;
    std::size_t warnings_ = 0;
    bool is_recorder_ = false;
};

} // namespace janus::diagnostics
