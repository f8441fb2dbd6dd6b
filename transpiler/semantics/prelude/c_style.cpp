#include "semantics/prelude/prelude.hpp"

namespace janus::semantics {

/// Declares the C-style functions on strings and time, which return 1 for true and 0 for false.
std::string_view prelude_c_style()
{
    return R"JANUS(
extern func str_contains(text: String, part: String) -> i32 = "janus::str_contains"
extern func str_contains(text: String, text_length: i64, part: String,
    part_length: i64) -> i32 = "janus::with_lengths<janus::str_contains>"
extern func str_starts_with(text: String, part: String) -> i32 = "janus::str_starts_with"
extern func str_starts_with(text: String, text_length: i64, part: String,
    part_length: i64) -> i32 = "janus::with_lengths<janus::str_starts_with>"
extern func str_ends_with(text: String, part: String) -> i32 = "janus::str_ends_with"
extern func str_ends_with(text: String, text_length: i64, part: String,
    part_length: i64) -> i32 = "janus::with_lengths<janus::str_ends_with>"
extern func str_equals(a: String, b: String) -> i32 = "janus::str_equals"
extern func str_equals(a: String, a_length: i64, b: String,
    b_length: i64) -> i32 = "janus::with_lengths<janus::str_equals>"
extern func str_equals_ignore_case(a: String, b: String) -> i32 = "janus::str_equals_ignore_case"
extern func str_equals_ignore_case(a: String, a_length: i64, b: String,
    b_length: i64) -> i32 = "janus::with_lengths<janus::str_equals_ignore_case>"
extern func str_compare(a: String, b: String) -> i32 = "janus::str_compare"
extern func str_compare(a: String, a_length: i64, b: String,
    b_length: i64) -> i32 = "janus::with_lengths<janus::str_compare>"
extern func str_index_of(text: String, part: String) -> i32 = "janus::str_index_of"
extern func str_index_of(text: String, text_length: i64, part: String,
    part_length: i64) -> i32 = "janus::with_lengths<janus::str_index_of>"
extern func str_last_index_of(text: String, part: String) -> i32 = "janus::str_last_index_of"
extern func str_last_index_of(text: String, text_length: i64, part: String,
    part_length: i64) -> i32 = "janus::with_lengths<janus::str_last_index_of>"
extern func str_length(text: String) -> i32 = "janus::str_length"
extern func str_length(text: String, length: i64) -> i32 = "janus::with_length<janus::str_length>"
extern func str_is_empty(text: String) -> i32 = "janus::str_is_empty"
extern func str_is_empty(text: String,
    length: i64) -> i32 = "janus::with_length<janus::str_is_empty>"
extern func str_char_count(text: String) -> i32 = "janus::str_char_count"
extern func str_char_count(text: String,
    length: i64) -> i32 = "janus::with_length<janus::str_char_count>"
extern func str_is_valid_utf8(text: String) -> i32 = "janus::str_is_valid_utf8"
extern func str_is_valid_utf8(text: String,
    length: i64) -> i32 = "janus::with_length<janus::str_is_valid_utf8>"
extern func string_create(text: String) -> String = "janus::string_create"
extern func string_concat_handle(a: String, b: String) -> String = "janus::string_concat"
extern func string_len_handle(text: String) -> i64 = "janus::string_length"
extern func string_len_intrinsic(text: String) -> i32 = "janus::str_length"
extern func string_data_intrinsic(text: String) -> String = "janus::string_create"
extern func string_eq(a: String, b: String) -> i32 = "janus::str_equals"
extern func string_print(text: String) = "janus::string_print"
extern func string_free(text: String) = "janus::string_free"
extern func abs_f64(x: f64) -> f64 = "janus::abs_f64"
extern func i32_to_i64(x: i32) -> i64 = "janus::i32_to_i64"
extern func i32_to_f64(x: i32) -> f64 = "janus::i32_to_f64"
extern func time_seconds_to_millis(seconds: i64) -> i64 = "janus::time_seconds_to_millis"
extern func time_millis_to_seconds(millis: i64) -> i64 = "janus::time_millis_to_seconds"
extern func time_minutes_to_seconds(minutes: i64) -> i64 = "janus::time_minutes_to_seconds"
extern func time_hours_to_seconds(hours: i64) -> i64 = "janus::time_hours_to_seconds"
extern func time_days_to_seconds(days: i64) -> i64 = "janus::time_days_to_seconds"
extern func time_elapsed_millis(start: i64, stop: i64) -> i64 = "janus::time_elapsed_millis"
extern func time_elapsed_seconds(start: i64, stop: i64) -> i64 = "janus::time_elapsed_seconds"
extern func time_year_from_timestamp(seconds: i64) -> i32 = "janus::time_year_from_timestamp"
extern func time_is_leap_year(year: i32) -> i32 = "janus::time_is_leap_year"
extern func time_days_in_month(year: i32, month: i32) -> i32 = "janus::time_days_in_month"
@waits extern func time_sleep_millis(ms: i64) -> i32 = "janus::time_sleep_millis"
@waits extern func time_sleep_seconds(seconds: i64) -> i32 = "janus::time_sleep_seconds"
)JANUS";
}

/// Declares the C-style functions on vectors and files, which use integers as handles.
std::string_view prelude_c_style_handles()
{
    return R"JANUS(
extern func vector_create(capacity: i64) -> i32 = "janus::vector_create"
extern func vector_push(vector: i32, value: f64) -> i32 = "janus::vector_push"
extern func vector_get(vector: i32, index: i64) -> f64 = "janus::vector_get"
extern func vector_set(vector: i32, index: i64, value: f64) -> i32 = "janus::vector_set"
extern func vector_len(vector: i32) -> i64 = "janus::vector_len"
extern func vector_free(vector: i32) -> i32 = "janus::vector_free"
@waits extern func fs_exists(path: String) -> i32 = "janus::fs_exists"
@waits extern func fs_exists(path: String,
    length: i64) -> i32 = "janus::with_length<janus::fs_exists>"
@waits extern func fs_is_directory(path: String) -> i32 = "janus::fs_is_directory"
@waits extern func fs_is_directory(path: String,
    length: i64) -> i32 = "janus::with_length<janus::fs_is_directory>"
@waits extern func fs_is_file(path: String) -> i32 = "janus::fs_is_file"
@waits extern func fs_is_file(path: String,
    length: i64) -> i32 = "janus::with_length<janus::fs_is_file>"
@waits extern func fs_file_size(path: String) -> i64 = "janus::fs_file_size"
@waits extern func fs_file_size(path: String,
    length: i64) -> i64 = "janus::with_length<janus::fs_file_size>"
@waits extern func fs_dir_open(path: String) -> i32 = "janus::fs_dir_open"
@waits extern func fs_dir_open(path: String,
    length: i64) -> i32 = "janus::with_length<janus::fs_dir_open>"
extern func fs_dir_next(directory: i32) -> i32 = "janus::fs_dir_next"
extern func fs_dir_entry_name(directory: i32) -> String = "janus::fs_dir_entry_name"
extern func fs_dir_entry_name_len(directory: i32) -> i32 = "janus::fs_dir_entry_name_len"
extern func fs_dir_entry_is_dir(directory: i32) -> i32 = "janus::fs_dir_entry_is_dir"
extern func fs_dir_close(directory: i32) -> i32 = "janus::fs_dir_close"
extern func fs_getcwd() -> String = "janus::fs_getcwd"
extern func fs_path_join(a: String, b: String) -> String = "janus::fs_path_join"
extern func fs_path_extension(path: String) -> String = "janus::fs_path_extension"
extern func fs_path_basename(path: String) -> String = "janus::fs_path_basename"
extern func fs_path_dirname(path: String) -> String = "janus::fs_path_dirname"
)JANUS";
}

} // namespace janus::semantics
