#pragma once

#include <tao/pegtl.hpp>

#include <cstdint>

/// Backtracking, in the forms that PEGTL 3 and PEGTL 4 expect of a custom input and control.
namespace janus::grammar {

namespace pegtl = tao::pegtl;

/// The position of a parse: the next token and the number of valid records. A `RewindGuard`
/// restores both, so backtracking forgets records without any further work.
struct Cursor {
    std::uint32_t token = 0;
    std::uint32_t node = 0;
};

/// The mode in which a rule that fails may leave the cursor anywhere, because its caller rewinds.
/// PEGTL 4 has renamed this mode.
inline constexpr pegtl::rewind_mode caller_rewinds = []<class Mode>(Mode) {
    if constexpr (requires { Mode::optional; }) {
        return Mode::optional;
    } else {
        return Mode::active;
    }
}(pegtl::rewind_mode::required);

/// Moves a cursor back at the end of the scope, unless the rule has matched or `Mode` leaves the
/// rewinding to the caller. A rule ends with `return guard(matched)`.
template <pegtl::rewind_mode Mode> class [[nodiscard]] RewindGuard {
public:
    /// The mode that PEGTL 3 passes to the rules that run under this guard.
    static constexpr pegtl::rewind_mode next_rewind_mode = caller_rewinds;

    explicit RewindGuard(Cursor& cursor) : cursor_(cursor), start_(cursor) {}
    RewindGuard(RewindGuard const&) = delete;
    RewindGuard& operator=(RewindGuard const&) = delete;
    ~RewindGuard()
    {
        if (Mode == pegtl::rewind_mode::required && !matched_) {
            cursor_ = start_;
        }
    }

    /// Records whether the rule has matched, and returns `matched`.
    [[nodiscard]] bool operator()(bool matched) { return matched_ = matched; }

private:
    Cursor& cursor_;
    Cursor const start_;
    bool matched_ = false;
};

} // namespace janus::grammar
