#include "semantics/prelude/prelude.hpp"

namespace janus::semantics {

/// Declares sockets. Programs write `net.Socket` for `NetSocket`. The default arguments must match
/// the option structs in janus/net.hpp.
std::string_view prelude_net()
{
    return R"JANUS(
error NetError {
    BadUrl, Unreachable, Timeout, AddressInUse, not_simulable, Failed { message: String },
}
type HttpError = NetError
extern func NetError.message() -> String = "message"

@cpp("janus::NetEvent")
message NetEvent {
    Text { text: String }, Binary { data: Bytes }, Eof, Closed { reason: String, code: i64 },
}
union NetFraming { lines, length(i64), raw }
enum NetSlow { close, drop_oldest, wait }

@cpp("janus::NetSocket")
struct NetSocket {
    func send(self, text: String)
    func send(self, data: Bytes)
    func send_event(self, name: String, data: String, id: String = "")
    @waits func flush(self) -> bool
    func close(self, code: i64 = 1000, reason: String = "")
    func finish(self)
    func abort(self)
    @property func is_open(self) -> bool
    @property func address(self) -> String
    @property func protocol(self) -> String
}
type NetAccept = async fn(NetSocket) -> !ActorRef[NetEvent]

@cpp("janus::NetListener")
struct NetListener {
    @property func port(self) -> i64
    func stop(self)
}

@waits extern func net.listen(port: i64, accept: NetAccept, framing: NetFraming = .lines,
    address: String = "::", tls: String = "", slow: NetSlow = .close, outbox: i64 = 262144,
    max_message: i64 = 1048576, idle: i64 = 0, half_open: bool = false,
    max_connections: i64 = 50000) -> NetListener ! NetError = "janus::net_prelude::listen"
@waits extern func net.connect(host: String, port: i64, accept: NetAccept,
    framing: NetFraming = .lines, tls: String = "", slow: NetSlow = .close, outbox: i64 = 262144,
    max_message: i64 = 1048576, idle: i64 = 0, half_open: bool = false,
    timeout: i64 = 30000) -> NetSocket ! NetError = "janus::net_prelude::connect"
)JANUS";
}

/// Declares the types of HTTP. Programs write `http.Request` for `HttpRequest`.
std::string_view prelude_http_types()
{
    return R"JANUS(
@cpp("janus::HttpUpload")
struct HttpUpload { name: String, filename: String, content_type: String, content: String }

@cpp("janus::HttpRequest")
struct HttpRequest {
    method: String
    path: String
    query: String
    headers: HashMap[String, String]
    body: String
    func header(self, name: String) -> ?String
    func param(self, name: String) -> ?String
    func param_values(self, name: String) -> [String]
    func form_values(self, name: String) -> [String]
    func cookie(self, name: String) -> ?String
    @property func segments(self) -> [String]
    @property func params(self) -> HashMap[String, String]
    @property func form(self) -> HashMap[String, String]
    @property func uploads(self) -> [HttpUpload]
    @property func address(self) -> String
}

@cpp("janus::HttpResponse")
struct HttpResponse {
    status: i64
    headers: HashMap[String, String]
    body: String
    func header(self, name: String) -> ?String
    func cookie(self, name: String) -> ?String
    func with_header(self, name: String, value: String) -> HttpResponse
    func with_cookie(self, name: String, value: String,
        attributes: String = "Path=/; HttpOnly; SameSite=Lax") -> HttpResponse
}

@cpp("janus::HttpServer")
struct HttpServer {
    @property func port(self) -> i64
    @optional @waits func serve(self,
        handler: async fn(HttpRequest) -> !HttpResponse) -> void ! NetError
    func stop(self)
}

@cpp("janus::HttpBody")
struct HttpBody {
    @waits func write(self, part: String) -> void ! NetError
}

@cpp("janus::HttpCall")
struct HttpCall {
    @waits func write(self, part: String) -> void ! NetError
    @waits func response(self) -> HttpResponse ! NetError
    @waits func read(self) -> ?String ! NetError
}
)JANUS";
}

/// Declares HTTP clients, servers and responses. The default arguments must match the option
/// structs in janus/http.hpp.
std::string_view prelude_http()
{
    return R"JANUS(
@waits extern func http.get(url: String, timeout: i64 = 30000,
    tls: String = "system") -> HttpResponse ! NetError = "janus::http_prelude::get"
@waits extern func http.post(url: String, body: String,
    content_type: String = "text/plain; charset=utf-8", timeout: i64 = 30000,
    tls: String = "system") -> HttpResponse ! NetError = "janus::http_prelude::post"
@waits extern func http.request(method: String, url: String, headers: HashMap[String, String] = {},
    body: String = "", timeout: i64 = 30000, tls: String = "system",
    redirects: i64 = 10) -> HttpResponse ! NetError = "janus::http_prelude::request"
@waits extern func http.open(method: String, url: String, headers: HashMap[String, String] = {},
    timeout: i64 = 30000,
    tls: String = "system") -> HttpCall ! NetError = "janus::http_prelude::open"
@waits extern func http.connect(url: String, accept: NetAccept, protocols: [String] = [],
    headers: HashMap[String, String] = {}, compress: bool = false, tls: String = "system",
    slow: NetSlow = .close, outbox: i64 = 262144, max_message: i64 = 1048576, idle: i64 = 60000,
    timeout: i64 = 30000) -> NetSocket ! NetError = "janus::http_prelude::connect"

@waits extern func http.listen(port: i64, address: String = "127.0.0.1", max_head: i64 = 8192,
    max_body: i64 = 16777216, timeout: i64 = 30000, tls: String = "",
    max_connections: i64 = 50000) -> HttpServer ! NetError = "janus::http_prelude::listen"
@waits extern func http.serve(port: i64, handler: async fn(HttpRequest) -> !HttpResponse,
    max_head: i64 = 8192, max_body: i64 = 16777216, timeout: i64 = 30000, tls: String = "",
    max_connections: i64 = 50000) -> void ! NetError = "janus::http_prelude::serve"

extern func http.response(status: i64, body: String = "",
    content_type: String = "text/plain; charset=utf-8") -> HttpResponse = "janus::http_response"
extern func http.json[T: Display](value: T, status: i64 = 200) -> HttpResponse = "janus::http_json"
extern func http.redirect(location: String,
    status: i64 = 303) -> HttpResponse = "janus::http_redirect"
@waits extern func http.files(folder: String, request: HttpRequest,
    prefix: String = "/") -> HttpResponse = "janus::http_files"
extern func http.stream(produce: async fn(HttpBody) -> !void,
    content_type: String = "text/plain; charset=utf-8",
    status: i64 = 200) -> HttpResponse = "janus::http_stream"
extern func http.events(accept: NetAccept, slow: NetSlow = .close,
    outbox: i64 = 262144) -> HttpResponse = "janus::http_events"
extern func http.websocket(request: HttpRequest, accept: NetAccept, protocols: [String] = [],
    origins: [String] = [], compress: bool = false, slow: NetSlow = .close, outbox: i64 = 262144,
    max_message: i64 = 1048576,
    idle: i64 = 60000) -> HttpResponse = "janus::http_prelude::websocket"
)JANUS";
}

} // namespace janus::semantics
