#pragma once
// Marks the functions of the optional components. If a target calls such a function without linking
// its component, the error then names the component.
//
// The CMake target of each component defines JANUS_HAS_<NAME>. Other builds define none of these
// macros, and are not checked.

#ifdef JANUS_HAS_CORE
// clang ignores `error` in a call that must clean up after an exception. The tag then puts the hint
// into the name that the linker reports as undefined.
#define JANUS_ABSENT(name)                                                   \
    [[gnu::error("needs the Janus component '" name "'; link janus::" name), \
      gnu::abi_tag("link_janus_" name)]]
#else
#define JANUS_ABSENT(name)
#endif

#ifdef JANUS_HAS_PROGRAM
#define JANUS_NEEDS_PROGRAM
#else
#define JANUS_NEEDS_PROGRAM JANUS_ABSENT("program")
#endif

#ifdef JANUS_HAS_STDLIB
#define JANUS_NEEDS_STDLIB
#else
#define JANUS_NEEDS_STDLIB JANUS_ABSENT("stdlib")
#endif

#ifdef JANUS_HAS_NET
#define JANUS_NEEDS_NET
#else
#define JANUS_NEEDS_NET JANUS_ABSENT("net")
#endif

#ifdef JANUS_HAS_GRAINS
#define JANUS_NEEDS_GRAINS
#else
#define JANUS_NEEDS_GRAINS JANUS_ABSENT("grains")
#endif

#ifdef JANUS_HAS_SQLITE
#define JANUS_NEEDS_SQLITE
#else
#define JANUS_NEEDS_SQLITE JANUS_ABSENT("sqlite")
#endif

#ifdef JANUS_HAS_POSTGRESQL
#define JANUS_NEEDS_POSTGRESQL
#else
#define JANUS_NEEDS_POSTGRESQL JANUS_ABSENT("postgresql")
#endif

#ifdef JANUS_HAS_CLUSTER
#define JANUS_NEEDS_CLUSTER
#else
#define JANUS_NEEDS_CLUSTER JANUS_ABSENT("cluster")
#endif

#ifdef JANUS_HAS_SIM
#define JANUS_NEEDS_SIM
#else
#define JANUS_NEEDS_SIM JANUS_ABSENT("sim")
#endif
