// Lets a test operate the C++ game client. Each line of the input is a command as a JSON array. The
// response is a line with the frames to send, the views, and the replies that have arrived.

#include <iostream>

#include <boost/json/src.hpp>

#include "game_client.hpp"

namespace {

using namespace janus_game;

json::value describe(std::optional<Error> const& error)
{
    return error ? json::value(json::array{error->name, error->status, error->maybe_executed})
                 : json::value();
}

struct Driver {
    Client client;
    std::map<std::string, View const*> views;
    json::object replies;

    void run(json::array const& command)
    {
        auto const text = [&](std::size_t at) { return std::string(command.at(at).as_string()); };
        auto const target = [&] {
            return Target{text(2), command.at(3).as_array(), text(4), command.at(5).as_object()};
        };
        if (std::string const verb = text(0); verb == "open") {
            client.on_open(text(1));
        } else if (verb == "close") {
            client.on_close();
        } else if (verb == "text") {
            client.on_text(text(1));
        } else if (verb == "binary") {
            auto const bytes = json::value_to<std::vector<unsigned char>>(command.at(1));
            client.on_binary(std::string(bytes.begin(), bytes.end()));
        } else if (verb == "subscribe") {
            views[text(1)] = &client.subscribe(target());
        } else if (verb == "unsubscribe") {
            client.unsubscribe(*views.extract(text(1)).mapped());
        } else if (verb == "input") {
            client.input(*views.at(text(1)), text(2), command.at(3).as_object());
        } else if (verb == "call") {
            client.call(target(), [this, name = text(1)](auto const& reply, auto const& error) {
                replies[name] = error ? describe(error) : reply;
            });
        } else if (verb == "retry") {
            client.retry_views();
        }
    }

    json::object state()
    {
        constexpr char const* statuses[] = {"loading", "live", "stale", "failed"};
        json::object shown;
        for (auto const& [name, view] : views) {
            shown[name] = json::object{{"status", statuses[static_cast<int>(view->status)]},
                                       {"value", view->value},
                                       {"error", describe(view->error)}};
        }
        return {{"frames", json::value_from(client.take_frames())},
                {"views", shown},
                {"replies", std::exchange(replies, {})},
                {"lastError", describe(client.last_error())}};
    }
};

} // namespace

int main()
{
    Driver driver;
    for (std::string line; std::getline(std::cin, line);) {
        driver.run(json::parse(line).as_array());
        std::cout << driver.state() << std::endl;
    }
}
