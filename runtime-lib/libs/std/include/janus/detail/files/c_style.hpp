#pragma once
// Janus's C-style built-in functions. They return 1 for true, 0 for false and -1 for failure, and
// use integers as handles. `vector_get` and `vector_set` panic with P001 for an invalid handle or
// index. Any thread may call them.

#include <cstdint>

#include <janus/string.hpp>
#include <janus/task.hpp>

namespace janus {

// -- strings, whose positions and lengths are in bytes

std::int32_t str_contains(String const& text, String const& part);
std::int32_t str_starts_with(String const& text, String const& part);
std::int32_t str_ends_with(String const& text, String const& part);
std::int32_t str_equals(String const& a, String const& b);
std::int32_t str_equals_ignore_case(String const& a, String const& b);
/// Returns -1, 0 or 1 as `a` is less than, equal to or greater than `b`.
std::int32_t str_compare(String const& a, String const& b);
/// These two return the position of `part`, or -1 if it does not occur.
std::int32_t str_index_of(String const& text, String const& part);
std::int32_t str_last_index_of(String const& text, String const& part);
std::int32_t str_length(String const& text);
std::int32_t str_is_empty(String const& text);
/// Returns the number of characters, whereas `str_length` counts bytes.
std::int32_t str_char_count(String const& text);
std::int32_t str_is_valid_utf8(String const& text);

// Returns at most the first `length` bytes, and an empty string if `length` is negative.
String first_bytes(String const& text, std::int64_t length);

// These adapters implement the overloads in which each string is followed by its length.
template <auto function> auto with_length(String const& text, std::int64_t length)
{
    return function(first_bytes(text, length));
}
template <auto function>
auto with_lengths(String const& a, std::int64_t a_length, String const& b, std::int64_t b_length)
{
    return function(first_bytes(a, a_length), first_bytes(b, b_length));
}

// A string serves as its own handle.
String string_create(String const& text);
String string_concat(String const& a, String const& b);
std::int64_t string_length(String const& text);
void string_print(String const& text);
void string_free(String const& text);

// -- vectors of floats

/// Returns the handle of an empty vector, which lives until `vector_free`.
std::int32_t vector_create(std::int64_t capacity);
/// Returns 0, or -1 for an invalid handle, as `vector_free` does.
std::int32_t vector_push(std::int32_t vector, double value);
double vector_get(std::int32_t vector, std::int64_t index,
                  std::source_location where = std::source_location::current());
std::int32_t vector_set(std::int32_t vector, std::int64_t index, double value,
                        std::source_location where = std::source_location::current());
std::int64_t vector_len(std::int32_t vector);
std::int32_t vector_free(std::int32_t vector);

// -- sleeping, the file system and paths

/// These two suspend the caller without blocking a worker, and yield 0.
Task<std::int32_t> time_sleep_millis(std::int64_t milliseconds);
Task<std::int32_t> time_sleep_seconds(std::int64_t seconds);

Task<std::int32_t> fs_exists(String path);
Task<std::int32_t> fs_is_directory(String path);
Task<std::int32_t> fs_is_file(String path);
// Yields -1 if there is no such file.
Task<std::int64_t> fs_file_size(String path);
// Yields a handle of a snapshot of the directory, or -1 if the directory cannot be read.
Task<std::int32_t> fs_dir_open(String path);
// Advances to the next entry. Returns 1 on success, 0 at the end, and -1 for an invalid handle.
std::int32_t fs_dir_next(std::int32_t directory);
// These three functions describe the entry that the last `fs_dir_next` reached.
String fs_dir_entry_name(std::int32_t directory);
std::int32_t fs_dir_entry_name_len(std::int32_t directory);
std::int32_t fs_dir_entry_is_dir(std::int32_t directory);
std::int32_t fs_dir_close(std::int32_t directory);
String fs_getcwd();
// Returns the extension with its dot, or an empty string.
String fs_path_extension(String const& path);
String fs_path_basename(String const& path);
String fs_path_dirname(String const& path);

} // namespace janus

// Prints a number and a newline, for modules that declare `extern func janus_print_int(x: i32)`.
extern "C" void janus_print_int(std::int32_t number);
