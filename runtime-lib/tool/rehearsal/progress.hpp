#pragma once
// RehearsalProgress tells on standard error how far a rehearsal has come.

#include <chrono>
#include <string>

namespace janus::tool {

/// On a terminal it rewrites one line, which the destructor erases. Otherwise it writes a line now
/// and then, so that a log shows why the command takes long.
class RehearsalProgress {
public:
    RehearsalProgress();
    RehearsalProgress(RehearsalProgress const&) = delete;
    RehearsalProgress& operator=(RehearsalProgress const&) = delete;
    ~RehearsalProgress() { erase(); }

    void show(std::string const& text);
    void erase() const;

private:
    bool const is_terminal_;
    std::chrono::steady_clock::time_point next_line_at_;
};

} // namespace janus::tool
