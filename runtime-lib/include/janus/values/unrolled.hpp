#pragma once
// JANUS_UNROLLED stands in front of a loop with a brief body. clang decides by itself; g++ unrolls
// only when told.

#if defined(__OPTIMIZE__) && !defined(__OPTIMIZE_SIZE__) && !defined(__clang__)
#define JANUS_UNROLLED _Pragma("GCC unroll 4")
#else
#define JANUS_UNROLLED
#endif
