#pragma once
// How generated code declares a C function that has no header.

/// Binds the declaration before it to the C function whose name is the string literal `name`.
#if defined(__APPLE__)
#define JANUS_C_SYMBOL(name) __asm__("_" name)
#else
#define JANUS_C_SYMBOL(name) __asm__(name)
#endif
