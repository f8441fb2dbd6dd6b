#pragma once
// Maps the lines of a generated header to its Janus source. The header itself has no source line
// numbers, so that editing a comment does not recompile the modules that include it.

#include <initializer_list>
#include <utility>

namespace janus {

/// Used by generated code. A module's source file defines one to register its map before `main`.
class HeaderLines {
public:
    /// Each pair maps the header's lines from `first` up to the next pair to the source's lines
    /// from `second` on, or to nothing if `second` is 0. Both strings must have static storage.
    HeaderLines(char const* header, char const* source,
                std::initializer_list<std::pair<int, int>> lines);
};

} // namespace janus
