#pragma once
// Defines JANUS_THREAD_SANITIZER in a build with ThreadSanitizer. g++ and clang announce that in
// different ways.

#if defined(__SANITIZE_THREAD__)
#define JANUS_THREAD_SANITIZER
#elif defined(__has_feature)
#if __has_feature(thread_sanitizer)
#define JANUS_THREAD_SANITIZER
#endif
#endif
