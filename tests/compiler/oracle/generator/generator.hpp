//! Writes random programs that Janus must accept, and whose meaning the language fixes.
#pragma once

#include "type_family.hpp"

namespace janus::oracle {

/// The programs from this seed on consist of a grain, and also import grain_driver.jan.
inline constexpr std::uint64_t first_grain_seed = 1'000'000;

struct GeneratedModule {
    std::string name;
    std::string text;
};

/// Returns the modules of the seed's program: `pSEED`, and for some seeds `pSEED_lib`. They import
/// shared.jan and the family's module `types`. `pSEED` has a `main`, and a public function
/// `run_SEED` that does the same, so that many programs can be linked together.
std::vector<GeneratedModule> random_program(std::uint64_t seed, TypeFamily const& family);

} // namespace janus::oracle
