#pragma once
// RehearsalProgress tells on standard error how far a rehearsal has come.

#include <string>

#include <janus/values/time_values.hpp>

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
    Duration next_line_at_; // on the boot clock
};

} // namespace janus::tool
