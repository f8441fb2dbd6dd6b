#include "node/admin_server.hpp"

#include <fmt/core.h>

#include <janus/detail/node/run_on.hpp>

#include "grain/grain_host.hpp"

namespace janus::detail {

namespace {

std::string http_answer(std::string_view status, std::string_view body)
{
    return fmt::format("HTTP/1.1 {}\r\nContent-Type: text/plain; version=0.0.4; charset=utf-8\r\n"
                       "Content-Length: {}\r\nConnection: close\r\n\r\n{}",
                       status, body.size(), body);
}

std::string health_answer(std::string const& obstacle)
{
    return obstacle.empty() ? http_answer("200 OK", "ok\n")
                            : http_answer("503 Service Unavailable", obstacle + '\n');
}

Behaviour trial_turn([[maybe_unused]] std::shared_ptr<void const> held)
{
    co_return;
}

} // namespace

AdminServer::AdminServer(Net& net, std::string const& address, Runtime& runtime,
                         std::function<std::string()> obstacle)
    : runtime_(runtime), obstacle_(std::move(obstacle))
{
    std::vector<std::string_view> grain_types;
    for (GrainType const* const type : program_grain_types()) {
        grain_types.push_back(type->name);
    }
    runtime_.metrics.enable(grain_types);
    std::string const bound =
        net.listen(address, [this](auto stream) { stream ? accept(std::move(stream)) : void(); });
    runtime_.log().write(LogLevel::info, "cluster: health and metrics are at http://" + bound);
}

void AdminServer::accept(std::unique_ptr<Stream> stream)
{
    constexpr std::size_t most_clients = 64;
    constexpr std::size_t longest_head = 8'192;
    if (clients_.size() == most_clients) {
        clients_.erase(clients_.begin());
    }
    Stream& client = *(clients_[++accepted_] = std::move(stream));
    client.read([this, &client, number = accepted_,
                 head = std::make_shared<std::string>()](std::string_view piece) {
        bool const is_whole = (*head += piece).find("\r\n\r\n") != head->npos;
        if (is_whole) {
            client.write(answer(*head));
        }
        if (is_whole || piece.empty() || head->size() > longest_head) {
            clients_.erase(number);
        }
    });
}

std::string AdminServer::answer(std::string_view request)
{
    request = request.substr(0, request.find_first_of(" ?", 4));
    if (request == "GET /metrics") {
        return http_answer("200 OK", runtime_.metrics.text());
    }
    if (request == "GET /readyz") {
        return health_answer(obstacle_());
    }
    if (request == "GET /livez") {
        return health_answer(workers_run() ? "" : "no worker has taken a turn for a minute");
    }
    return http_answer("404 Not Found", "GET /livez, /readyz or /metrics\n");
}

bool AdminServer::workers_run()
{
    if (trial_.expired() && !runtime_.is_stopping()) {
        auto const held = std::make_shared<char>();
        trial_ = held;
        trial_begun_ = runtime_.elapsed_milliseconds();
        start_function(runtime_, trial_turn(held), true);
    }
    return trial_.expired() || runtime_.elapsed_milliseconds() - trial_begun_ < 60'000;
}

} // namespace janus::detail
