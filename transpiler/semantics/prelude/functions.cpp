#include "semantics/prelude/prelude.hpp"

namespace janus::semantics {

/// Declares general free functions, such as `panic`, `sleep` and those of `array` and `iter`.
std::string_view prelude_functions()
{
    return R"JANUS(
extern func compare[T: Ord](a: T, b: T) -> i64 = "janus::compare"
extern func hash[T: Hash](value: T) -> i64 = "janus::hash"
extern func now() -> Timestamp = "janus::now"
@waits extern func sleep(ms: i64) = "janus::sleep_for"
extern func panic(message: String) -> never = "janus::panic_with"
extern func unreachable() -> never = "janus::reached_unreachable"
extern func todo() -> never = "janus::reached_todo"
extern func print_float(value: f64) = "janus::print_float"
extern func print_bool(value: bool) = "janus::print_bool"
extern func join(items: [String], separator: String) -> String = "janus::join"
extern func channel.closed() -> never = "janus::channel_closed"
extern func time.now() -> Timestamp = "janus::now"
extern func string.concat(a: String, b: String) -> String = "janus::string_concat"
extern func pow(x: i64, y: i64) -> i64 = "janus::power"
extern func math.pow(x: i64, y: i64) -> i64 = "janus::power"
extern func array.make[T]() -> [T] = "janus::List<>"
extern func array.range[T: Numeric](low: T, high: T) -> [T] = "janus::list_range"
extern func array.create[T](count: i64) -> [T] = "janus::zeros<>"
extern func array.create[T](count: i64, allocator: Allocator) -> [T] = "janus::zeros<>"
extern func iter.from[T, S: Iterable[T]](items: S) -> Iter[T] = "janus::iter_from"
extern func iter.map[T, U, S: Iterable[T]](items: S, f: fn(T) -> U) -> Iter[U] = "janus::iter_map"
extern func iter.filter[T, S: Iterable[T]](items: S,
                                           f: fn(T) -> bool) -> Iter[T] = "janus::iter_filter"
extern func iter.take[T, S: Iterable[T]](items: S, count: i64) -> Iter[T] = "janus::iter_take"
extern func iter.skip[T, S: Iterable[T]](items: S, count: i64) -> Iter[T] = "janus::iter_skip"
extern func iter.fold[T, A, S: Iterable[T]](items: S, start: A,
                                            f: fn(A, T) -> A) -> A = "janus::iter_fold"
extern func mem.default_allocator() -> Allocator = "janus::Allocator"
@waits extern func sleep(time: Duration) = "janus::sleep"
@waits extern func time.sleep(ms: i64) = "janus::sleep_for"
@waits extern func time.sleep(time: Duration) = "janus::sleep"
)JANUS";
}

/// Declares the classification and case conversion of characters and bytes.
std::string_view prelude_characters()
{
    return R"JANUS(
extern func is_digit(c: char) -> bool = "janus::characters::is_ascii_digit"
extern func is_digit(c: char, radix: i64) -> bool = "janus::characters::is_digit"
extern func to_digit(c: char) -> ?i64 = "janus::characters::to_digit"
extern func to_digit(c: char, radix: i64) -> ?i64 = "janus::characters::to_digit"
extern func is_alphabetic(c: char) -> bool = "janus::characters::is_alphabetic"
extern func is_alphanumeric(c: char) -> bool = "janus::characters::is_alphanumeric"
extern func is_numeric(c: char) -> bool = "janus::characters::is_numeric"
extern func is_uppercase(c: char) -> bool = "janus::characters::is_uppercase"
extern func is_lowercase(c: char) -> bool = "janus::characters::is_lowercase"
extern func is_whitespace(c: char) -> bool = "janus::characters::is_whitespace"
extern func is_control(c: char) -> bool = "janus::characters::is_control"
extern func is_ascii(c: char) -> bool = "janus::characters::is_ascii"
extern func is_ascii_digit(c: char) -> bool = "janus::characters::is_ascii_digit"
extern func is_ascii_hexdigit(c: char) -> bool = "janus::characters::is_ascii_hexdigit"
extern func is_ascii_alphabetic(c: char) -> bool = "janus::characters::is_ascii_alphabetic"
extern func is_ascii_alphanumeric(c: char) -> bool = "janus::characters::is_ascii_alphanumeric"
extern func is_ascii_uppercase(c: char) -> bool = "janus::characters::is_ascii_uppercase"
extern func is_ascii_lowercase(c: char) -> bool = "janus::characters::is_ascii_lowercase"
extern func is_ascii_punctuation(c: char) -> bool = "janus::characters::is_ascii_punctuation"
extern func is_ascii_whitespace(c: char) -> bool = "janus::characters::is_ascii_whitespace"
extern func to_uppercase(c: char) -> char = "janus::characters::to_uppercase"
extern func to_lowercase(c: char) -> char = "janus::characters::to_lowercase"
extern func to_ascii_uppercase(c: char) -> char = "janus::characters::to_ascii_uppercase"
extern func to_ascii_lowercase(c: char) -> char = "janus::characters::to_ascii_lowercase"
extern func u8.is_ascii(b: u8) -> bool = "janus::characters::is_ascii"
extern func u8.is_ascii_digit(b: u8) -> bool = "janus::characters::is_ascii_digit"
extern func u8.is_ascii_hexdigit(b: u8) -> bool = "janus::characters::is_ascii_hexdigit"
extern func u8.is_ascii_alphabetic(b: u8) -> bool = "janus::characters::is_ascii_alphabetic"
extern func u8.is_ascii_alphanumeric(b: u8) -> bool = "janus::characters::is_ascii_alphanumeric"
extern func u8.is_ascii_uppercase(b: u8) -> bool = "janus::characters::is_ascii_uppercase"
extern func u8.is_ascii_lowercase(b: u8) -> bool = "janus::characters::is_ascii_lowercase"
extern func u8.is_ascii_punctuation(b: u8) -> bool = "janus::characters::is_ascii_punctuation"
extern func u8.is_ascii_whitespace(b: u8) -> bool = "janus::characters::is_ascii_whitespace"
extern func u8.to_ascii_uppercase(b: u8) -> u8 = "janus::characters::byte_to_ascii_uppercase"
extern func u8.to_ascii_lowercase(b: u8) -> u8 = "janus::characters::byte_to_ascii_lowercase"
)JANUS";
}

} // namespace janus::semantics
