#pragma once
// Includes Catch2, version 2 or 3. Tests use the names of version 3.

#if __has_include(<catch2/catch_test_macros.hpp>)

#include <catch2/catch_template_test_macros.hpp>
#include <catch2/catch_test_macros.hpp>
#include <catch2/generators/catch_generators.hpp>
#include <catch2/generators/catch_generators_range.hpp>
#include <catch2/matchers/catch_matchers_predicate.hpp>
#include <catch2/matchers/catch_matchers_string.hpp>

#else

#include <catch2/catch.hpp>

namespace Catch::Matchers {

/// Returns a matcher for strings that contain `part`.
inline auto ContainsSubstring(std::string const& part)
{
    return Contains(part);
}

} // namespace Catch::Matchers

#endif
