#pragma once
// Put JANUS_UNROLLED before a loop with a short body. clang unrolls such loops by itself, but g++
// needs the pragma.

#if defined(__OPTIMIZE__) && !defined(__OPTIMIZE_SIZE__) && !defined(__clang__)
#define JANUS_UNROLLED _Pragma("GCC unroll 4")
#else
#define JANUS_UNROLLED
#endif
