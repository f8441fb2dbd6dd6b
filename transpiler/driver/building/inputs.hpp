//! The files that something was built from, each with a hash of what it held then, and those that
//! were looked for in vain. A plain value that reads files when asked.
#pragma once

#include <filesystem>
#include <iosfwd>
#include <map>
#include <optional>
#include <string>
#include <string_view>

namespace janus::driver {

class Inputs {
public:
    /// No content: the file was not there. The first word on a file counts.
    void add(std::filesystem::path const& file, std::optional<std::string_view> content);
    void add(Inputs const& others);

    /// Reads them all again.
    [[nodiscard]] bool are_unchanged() const;

    [[nodiscard]] std::string text() const;
    /// Reads such a text, and nothing behind it.
    [[nodiscard]] static Inputs read(std::istream& text);

private:
    std::map<std::string, std::string> hashes_; // by absolute path
};

} // namespace janus::driver
