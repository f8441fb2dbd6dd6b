#pragma once
// Progress keeps one line about a long command up to date, if standard error is a terminal.

#include <iostream>
#include <string_view>

#include <fmt/format.h>
#include <unistd.h>

#include "store/store_engine.hpp"

namespace janus::tool {

class Progress {
public:
    /// `activity` is a literal such as "dumping".
    explicit Progress(std::string_view activity) : activity_(activity) {}
    Progress(Progress const&) = delete;
    Progress& operator=(Progress const&) = delete;
    ~Progress() { clear(); }

    bool is_shown() const { return is_shown_; }
    /// Counts finished work. `total` is the number of all rows and entries, or 0 if it is unknown.
    void add(std::size_t rows, std::size_t entries, std::size_t total = 0)
    {
        constexpr Duration interval = milliseconds(200); // a faster line could not be read
        rows_ += rows;
        entries_ += entries;
        if (is_shown_ && detail::time_since_boot() >= next_line_at_) {
            next_line_at_ = detail::time_since_boot() + interval;
            std::cerr << fmt::format(
                "{}: {} rows, {} entries{}\x1b[K\r", activity_, rows_, entries_,
                total != 0 ? fmt::format(" ({} %)", 100 * (rows_ + entries_) / total) : "");
        }
    }
    /// Removes the line, so that other output can take its place.
    void clear() const { std::cerr << (is_shown_ ? "\x1b[K" : ""); }

private:
    std::string_view const activity_;
    bool const is_shown_ = ::isatty(STDERR_FILENO) != 0;
    std::size_t rows_ = 0;
    std::size_t entries_ = 0;
    Duration next_line_at_ = {};
};

} // namespace janus::tool
