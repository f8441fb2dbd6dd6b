#include "semantics/prelude/prelude.hpp"

namespace janus::semantics {

/// Declares JSON, base64, hex, digests, UUIDs, URLs and date formats.
std::string_view prelude_encodings()
{
    return R"JANUS(
error DecodeError { Invalid { place: String, problem: String } }
extern func DecodeError.message() -> String = "message"
error JsonError { Syntax { position: i64, message: String } }

@value @cpp("janus::JsonValue")
struct JsonValue {
    @property func is_null(self) -> bool
    @property func kind(self) -> String
    @property func len(self) -> i64
    func get(self, key: String) -> ?JsonValue
    func at(self, index: i64) -> ?JsonValue
    func as_object(self) -> ?HashMap[String, JsonValue]
    func as_array(self) -> ?[JsonValue]
    func as_string(self) -> ?String
    func as_number(self) -> ?f64
    func as_int(self) -> ?i64
    func as_bool(self) -> ?bool
}

extern func json.parse(text: String) -> JsonValue ! JsonError = "janus::json_parse"
extern func json.stringify[T: Display](value: T) -> String = "janus::json_stringify"
extern func json.pretty[T: Display](value: T) -> String = "janus::json_pretty"
extern func json.value[T: Display](value: T) -> JsonValue = "janus::to_json"
extern func json.encode[T: Display](value: T) -> String = "janus::json_stringify"
extern func json.decode[T: Display](text: String) -> T ! DecodeError = "janus::json_decode<>"

extern func base64.encode(data: String, url: bool = false) -> String = "janus::base64_encode"
extern func base64.encode(data: Bytes, url: bool = false) -> String = "janus::base64_encode"
extern func base64.decode(text: String) -> Bytes ! DecodeError = "janus::base64_decode"
extern func hex.encode(data: String) -> String = "janus::hex_encode"
extern func hex.encode(data: Bytes) -> String = "janus::hex_encode"
extern func hex.decode(text: String) -> Bytes ! DecodeError = "janus::hex_decode"
extern func crypto.sha256(data: String) -> Bytes = "janus::crypto_sha256"
extern func crypto.sha256(data: Bytes) -> Bytes = "janus::crypto_sha256"
extern func crypto.hmac_sha256(key: String, data: String) -> Bytes = "janus::crypto_hmac_sha256"
extern func crypto.hmac_sha256(key: String, data: Bytes) -> Bytes = "janus::crypto_hmac_sha256"
extern func crypto.hmac_sha256(key: Bytes, data: String) -> Bytes = "janus::crypto_hmac_sha256"
extern func crypto.hmac_sha256(key: Bytes, data: Bytes) -> Bytes = "janus::crypto_hmac_sha256"
extern func crypto.equal(a: String, b: String) -> bool = "janus::crypto_equal"
extern func crypto.equal(a: Bytes, b: Bytes) -> bool = "janus::crypto_equal"
extern func crypto.random(count: i64) -> Bytes = "janus::crypto_random"
extern func uuid.v4() -> String = "janus::uuid_v4"
extern func uuid.v7() -> String = "janus::uuid_v7"

@value @cpp("janus::Url")
struct Url {
    scheme: String, user: String, host: String, port: i64,
    path: String, query: String, fragment: String,
}
extern func url.parse(text: String) -> Url ! DecodeError = "janus::url_parse"
extern func url.join(base: String, reference: String) -> String ! DecodeError = "janus::url_join"
extern func url.encode(text: String) -> String = "janus::url_encode"
extern func url.decode(text: String) -> String = "janus::url_decode"
extern func url.query(fields: HashMap[String, String]) -> String = "janus::url_query"
extern func url.parse_query(text: String) -> HashMap[String, String] = "janus::url_parse_query"

extern func time.to_iso(time: Timestamp) -> String = "janus::date_to_iso"
extern func time.to_http(time: Timestamp) -> String = "janus::date_to_http"
extern func time.format(time: Timestamp, pattern: String) -> String = "janus::date_format"
extern func time.parse(text: String) -> Timestamp ! DecodeError = "janus::date_parse"
extern func time.next_cron(after: Timestamp, cron: String,
                           zone: String = "UTC") -> Timestamp ! DecodeError = "janus::calendar_next"
)JANUS";
}

} // namespace janus::semantics
