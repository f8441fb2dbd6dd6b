#pragma once
// Fails the build if a source file and the runtime disagree about the layout of the standard
// library's types, which both of them use. Each file calls empty functions that are named after its
// settings. The runtime defines only those for its own, so the linker's error names the setting.

#include <version>

#if defined(_LIBCPP_VERSION)
#define JANUS_ABI_LIBRARY needs_Janus_built_with_libcxx
#elif _GLIBCXX_USE_CXX11_ABI
#define JANUS_ABI_LIBRARY needs_Janus_built_with_libstdcxx_and_GLIBCXX_USE_CXX11_ABI_1
#else
#define JANUS_ABI_LIBRARY needs_Janus_built_with_libstdcxx_and_GLIBCXX_USE_CXX11_ABI_0
#endif

#if defined(_GLIBCXX_DEBUG) && !defined(_LIBCPP_VERSION)
#define JANUS_ABI_CONTAINERS needs_Janus_built_with_GLIBCXX_DEBUG
#else
#define JANUS_ABI_CONTAINERS needs_Janus_built_without_GLIBCXX_DEBUG
#endif

// Such flags in one file would change Janus code in others too, because the linker keeps only one
// copy of each inline function. janus_add_sources() turns them off for the generated sources.
#if defined(__FAST_MATH__) || defined(__ASSOCIATIVE_MATH__) || defined(__RECIPROCAL_MATH__) || \
    defined(__NO_SIGNED_ZEROS__) || __FINITE_MATH_ONLY__
#error "Janus needs exact floating-point rules; compile this file with -fno-fast-math"
#endif
static_assert(sizeof(0.1) == sizeof(double),
              "Janus cannot be used with -fsingle-precision-constant");

namespace janus::abi_check {

/// Shows whether the compiler lays out enums and structs as the platform does.
struct Layout {
    enum Plain { only } plain;
    long double widest;
};
static_assert(sizeof(Layout::Plain) == sizeof(int), "Janus cannot be used with -fshort-enums");
static_assert(alignof(Layout) == alignof(long double),
              "Janus cannot be used with -fpack-struct, or included under #pragma pack");

#if defined(JANUS_HAS_CORE) && !defined(JANUS_COMPILES_RUNTIME)
// A target of CMake may be a shared library, in which only a hidden symbol has to be defined.
[[gnu::visibility("hidden")]] void JANUS_ABI_LIBRARY() noexcept;
[[gnu::visibility("hidden")]] void JANUS_ABI_CONTAINERS() noexcept;
#else
void JANUS_ABI_LIBRARY() noexcept;
void JANUS_ABI_CONTAINERS() noexcept;
#endif

#ifndef JANUS_COMPILES_RUNTIME
/// Refers to both functions. It is a constructor so that the linker cannot discard it.
[[gnu::constructor]] static void require_same_abi() noexcept
{
    JANUS_ABI_LIBRARY();
    JANUS_ABI_CONTAINERS();
}
#endif

} // namespace janus::abi_check
