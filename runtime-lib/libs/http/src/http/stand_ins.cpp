#include "http/stand_ins.hpp"

#include <algorithm>

#include <janus/http_handlers.hpp>
#include <janus/nursery.hpp>

#include "message/runtime.hpp"

namespace janus {

namespace detail {

namespace {

struct HttpStandIn {
    Runtime const* owner;
    Executor const* simulation; // null on real threads
    std::string origin;
    std::int64_t port;
};

// The table belongs to the process, because the nodes of a simulation share their stand-ins.
struct HttpStandIns {
    Lock lock;
    std::vector<HttpStandIn> newest_first;
    std::atomic<bool> was_used{false}; // saves all other programs the lock
};

HttpStandIns& http_stand_ins()
{
    static auto* const table = new HttpStandIns; // A node may outlive the static variables.
    return *table;
}

void start_stand_in(String const& origin, HttpServer const& server, HttpHandler const& handler)
{
    spawn_sharing_task([server, handler] { return server.serve(handler); });
    Runtime& runtime = *current_cell().runtime;
    HttpStandIns& table = http_stand_ins();
    LockGuard const guard(table.lock);
    table.newest_first.insert(
        table.newest_first.begin(),
        HttpStandIn{&runtime, runtime.executor(), origin.to_std(), server.port()});
    table.was_used = true;
}

} // namespace

Option<std::int64_t> stand_in_port(Runtime& runtime, Url const& url)
{
    HttpStandIns& table = http_stand_ins();
    if (!table.was_used) {
        return none;
    }
    std::string const origin = origin_of(url);
    LockGuard const guard(table.lock);
    for (HttpStandIn const& one : table.newest_first) {
        if (one.origin == origin &&
            (one.simulation ? one.simulation == runtime.executor() : one.owner == &runtime)) {
            return one.port;
        }
    }
    return none;
}

bool is_stand_in_port(Runtime const& runtime, std::int64_t port)
{
    HttpStandIns& table = http_stand_ins();
    LockGuard const guard(table.lock);
    return std::ranges::any_of(table.newest_first, [&](HttpStandIn const& one) {
        return one.owner == &runtime && one.port == port;
    });
}

void forget_stand_ins(Runtime const& runtime)
{
    HttpStandIns& table = http_stand_ins();
    LockGuard const guard(table.lock);
    std::erase_if(table.newest_first,
                  [&](HttpStandIn const& one) { return one.owner == &runtime; });
}

} // namespace detail

Task<> http_stand_in(String origin, HttpHandler handler, std::source_location where)
{
    String const url = origin.starts_with("ws") ? String("http") + origin.substring(2) : origin;
    String const parsed = detail::parse_origin(url).unwrap_or("");
    if (!parsed.starts_with("http://") && !parsed.starts_with("https://")) {
        panic("", "http.stand_in needs an origin such as https://pay.example.com, without a path",
              where);
    }
    auto listening = http_listen(0);
    Result<HttpServer, NetError> const server = co_await listening;
    if (server.is_error()) {
        panic("", "http.stand_in cannot listen: " + server.error().message().to_std(), where);
    }
    detail::start_stand_in(parsed, *server, handler);
}

} // namespace janus
