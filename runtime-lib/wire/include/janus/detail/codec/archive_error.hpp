#pragma once
// ArchiveError: the exception of the archives that connect Janus with Boost.Serialization.

#include <stdexcept>

namespace janus {

/// Reports that a value cannot be saved, or that some bytes do not hold the value being loaded.
class ArchiveError : public std::runtime_error {
public:
    using std::runtime_error::runtime_error;
};

} // namespace janus
