//! Finds symbols that two packages define. If one of the definitions is in a library, the linker
//! takes the first without a word, so one package would call the code of the other.
//! cmake/JanusCheckSymbols.cmake applies the same rule.
#pragma once

#include <optional>
#include <string>
#include <vector>

namespace janus::driver {

struct LinkedFile {
    std::string package;
    std::string name; ///< A library, or a C or C++ source.
    std::string path; ///< That library, or the object file of that source.
};

/// Returns a description of the first clash. Runs `nm` only if several packages have files.
[[nodiscard]] std::optional<std::string> find_symbol_clash(std::vector<LinkedFile> const& files);

} // namespace janus::driver
