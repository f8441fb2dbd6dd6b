#include "semantics/prelude/prelude.hpp"

namespace janus::semantics {

/// Declares strings, bytes, time values, options and results.
std::string_view prelude_values()
{
    return R"JANUS(
error ParseError { Empty, Invalid, OutOfRange }
error ConvertError { OutOfRange }

@value @cpp("janus::String")
struct String {
    @property func len(self) -> i64
    @property func length(self) -> i64
    @property func is_empty(self) -> bool
    @cpp("is_empty") @property func isEmpty(self) -> bool
    func char_count(self) -> i64
    func is_valid_utf8(self) -> bool
    func contains(self, text: String) -> bool
    func starts_with(self, text: String) -> bool
    @cpp("starts_with") func startsWith(self, text: String) -> bool
    func ends_with(self, text: String) -> bool
    @cpp("ends_with") func endsWith(self, text: String) -> bool
    func index_of(self, text: String) -> ?i64
    @cpp("index_of") func indexOf(self, text: String) -> ?i64
    func last_index_of(self, text: String) -> ?i64
    @cpp("last_index_of") func lastIndexOf(self, text: String) -> ?i64
    func equals_ignore_case(self, text: String) -> bool
    @yields func eq_ignore_ascii_case(self, text: String) -> bool
    func substring(self, start: i64) -> String
    func substring(self, start: i64, stop: i64) -> String
    func slice(self, start: i64) -> String
    func slice(self, start: i64, stop: i64) -> String
    func to_upper(self) -> String
    @cpp("to_upper") func toUpper(self) -> String
    func to_lower(self) -> String
    @cpp("to_lower") func toLower(self) -> String
    @yields func to_ascii_uppercase(self) -> String
    @yields func to_ascii_lowercase(self) -> String
    func trim(self) -> String
    func trim_start(self) -> String
    @cpp("trim_start") func trimStart(self) -> String
    func trim_end(self) -> String
    @cpp("trim_end") func trimEnd(self) -> String
    func split(self, separator: String) -> [String]
    @yields func splitn(self, count: i64, separator: String) -> [String]
    @yields func split_once(self, separator: String) -> ?(String, String)
    @yields func rsplit_once(self, separator: String) -> ?(String, String)
    @yields func strip_prefix(self, prefix: String) -> ?String
    @yields func strip_suffix(self, suffix: String) -> ?String
    func lines(self) -> [String]
    func words(self) -> [String]
    func replace(self, text: String, by: String) -> String
    func repeat(self, count: i64) -> String
    func pad_start(self, width: i64, fill: String = " ") -> String
    func pad_end(self, width: i64, fill: String = " ") -> String
    func concat(self, tail: String) -> String
    func chars(self) -> [char]
    func bytes(self) -> Bytes
    func to_bytes(self) -> Bytes
    func parse_int(self) -> ?i64
    func parse_float(self) -> ?f64
    func to_int(self) -> i64 ! ParseError
    @cpp("to_int") func toInt(self) -> i64 ! ParseError
    func to_float(self) -> f64 ! ParseError
    @cpp("to_float") func toFloat(self) -> f64 ! ParseError
}

@value @cpp("janus::Bytes")
struct Bytes {
    func new() -> Bytes
    @property func len(self) -> i64
    @property func is_empty(self) -> bool
    func get(self, index: i64) -> ?u8
    func slice(self, start: i64, stop: i64) -> Bytes
    func contains(self, part: Bytes) -> bool
    @changes func push(self, byte: u8)
    @changes func append(self, tail: Bytes)
    @changes func clear(self)
    func to_string(self) -> String
}

@value @cpp("janus::Timestamp")
struct Timestamp {
    @cpp("from_milliseconds") func from_millis(count: i64) -> Timestamp
    func from_seconds(count: i64) -> Timestamp
    func from_date(year: i64, month: i64, day: i64, hour: i64 = 0, minute: i64 = 0,
                   second: i64 = 0) -> ?Timestamp
    @property func millis(self) -> i64
    @property func seconds(self) -> i64
    @yields @property func year(self) -> i64
    @yields @property func month(self) -> i64
    @yields @property func day(self) -> i64
    @yields @property func weekday(self) -> i64
    @yields @property func day_of_year(self) -> i64
    @yields @property func hour(self) -> i64
    @yields @property func minute(self) -> i64
    @yields @property func second(self) -> i64
    @yields @property func millisecond(self) -> i64
}

@value @cpp("janus::Duration")
struct Duration {
    @property func micros(self) -> i64
    @property func millis(self) -> i64
    @property func seconds(self) -> i64
    @yields @property func minutes(self) -> i64
    @yields @property func hours(self) -> i64
    @yields @property func days(self) -> i64
}

@cpp("janus::Allocator")
struct Allocator {}

@cpp("janus::Arena")
struct Arena {
    func new() -> Arena
    func init() -> Arena
    func allocator(self) -> Allocator
    func reset(self)
    func deinit(self)
}

@value @cpp("janus::Option")
struct Option[T] {
    func unwrap(self) -> T
    func unwrap_or(self, otherwise: T) -> T
    @property func is_some(self) -> bool
    @property func is_none(self) -> bool
    @waitable func map[U](self, f: fn(T) -> U) -> ?U
    @yields @waitable func map_or[U](self, otherwise: U, f: fn(T) -> U) -> U
    @waitable func and_then[U](self, f: fn(T) -> ?U) -> ?U
    @waitable func filter(self, f: fn(T) -> bool) -> ?T
    @yields func expect(self, message: String) -> T
    @yields @waitable func unwrap_or_else(self, f: fn() -> T) -> T
    @yields @cpp("or_option") func or(self, other: ?T) -> ?T
    @yields @waitable func or_else(self, f: fn() -> ?T) -> ?T
    @yields @waitable func is_some_and(self, f: fn(T) -> bool) -> bool
    @yields func ok_or[E](self, error: E) -> Result[T, E]
    @yields @waitable func ok_or_else[E](self, f: fn() -> E) -> Result[T, E]
    @yields func flatten[U](self: Option[Option[U]]) -> ?U
    @yields @changes func take(self) -> ?T
}

@value @cpp("janus::Result")
struct Result[T, E] {
    @property func is_ok(self) -> bool
    @property func is_err(self) -> bool
    func unwrap(self) -> T
    func unwrap_or(self, otherwise: T) -> T
    func error(self) -> E
    @yields @cpp("error") func unwrap_err(self) -> E
    @yields func expect(self, message: String) -> T
    @yields @waitable func unwrap_or_else(self, f: fn(E) -> T) -> T
    @yields func ok(self) -> ?T
    @yields func err(self) -> ?E
    @yields @waitable func is_ok_and(self, f: fn(T) -> bool) -> bool
    @yields @waitable func map[U](self, f: fn(T) -> U) -> Result[U, E]
    @yields @waitable func map_or[U](self, otherwise: U, f: fn(T) -> U) -> U
    @yields @waitable func map_err[F](self, f: fn(E) -> F) -> Result[T, F]
    @yields @waitable func and_then[U](self, f: fn(T) -> Result[U, E]) -> Result[U, E]
    @yields @waitable func or_else[F](self, f: fn(E) -> Result[T, F]) -> Result[T, F]
    @yields func flatten[U](self: Result[Result[U, E], E]) -> Result[U, E]
}
)JANUS";
}

} // namespace janus::semantics
