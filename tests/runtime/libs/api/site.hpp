#pragma once
// Site is a simulated cluster whose nodes serve the sample grains. Node 0 also runs the clients.

#include <set>

#include <catch2.hpp>

#include <janus/cluster.hpp>

#include "../../tools/sim/sample_cluster.hpp"
#include "activation/grain_host.hpp"
#include "api/feeds.hpp"
#include "api/front_end.hpp"
#include "browser.hpp"
#include "sample_room.hpp"
#include "sample_zone.hpp"

namespace api_test {

using janus::milliseconds;
using janus::seconds;
using Headers = janus::HashMap<String, String>;

inline constexpr char const* whole_room = R"("Room",["ann"],"All",{})";

class Site : public world_test::Cluster {
public:
    using Adjust = std::function<void(janus::detail::World::Settings&)>;

    explicit Site(
        std::size_t nodes = 1, janus::HttpApiOptions api_options = {},
        Adjust const& adjust = [](auto&) {})
        : Cluster(1, settings_for(nodes, adjust)), options_(std::move(api_options))
    {
        room_counts = {};
        for (std::size_t node = 0; node < nodes; ++node) {
            serve(node);
        }
    }
    Site(Site const&) = delete;
    ~Site() { CHECK(finish() == ""); }

    static std::int64_t port_of(std::size_t node) { return 8'000 + static_cast<int>(node); }
    void serve(std::size_t node)
    {
        janus::detail::start_function(world.node(node).runtime(), run_server(port_of(node)), true);
        pass(milliseconds(10));
    }

    /// `caller` becomes the bearer token. A lost connection has the status 0.
    janus::HttpResponse request(String method, std::string const& path, std::string const& caller,
                                String body = {}, Headers headers = {}, std::size_t node = 0)
    {
        if (!caller.empty()) {
            headers.set("authorization", "Bearer " + caller);
        }
        if (method == "POST" && !headers.contains("content-type")) {
            headers.set("content-type", "application/json");
        }
        String const url = fmt::format("http://localhost:{}/api/{}", port_of(node), path);
        return world.node(0)
            .run([&] { return janus::http_request(method, url, body, {.headers = headers}); })
            .unwrap_or(janus::HttpResponse{0, {}, {}});
    }
    /// Returns the status, and then the reply or the name of the error.
    static std::string summary(janus::HttpResponse const& response)
    {
        JsonValue const body = janus::json_parse(response.body).unwrap_or(JsonValue());
        Option<JsonValue> const error = body.get("error");
        return fmt::format("{} {}", response.status,
                           (error ? *error->as_string() : response.body).view());
    }
    std::string post(std::string const& path, std::string const& caller, String body,
                     Headers headers = {}, std::size_t node = 0)
    {
        return summary(request("POST", path, caller, body, std::move(headers), node));
    }
    std::string get(std::string const& path, std::string const& caller, Headers headers = {})
    {
        return summary(request("GET", path, caller, {}, std::move(headers)));
    }
    /// Calls the room of Ann.
    std::string act(std::string const& caller, std::string const& text, std::int64_t number = 0,
                    Headers headers = {}, std::size_t node = 0)
    {
        return post("Room/ann/Do", caller,
                    fmt::format(R"({{"text":"{}","number":"{}"}})", text, number),
                    std::move(headers), node);
    }

    /// Returns a browser that lives as long as the site.
    Browser& open(std::string token, std::size_t node = 0, bool says_hello = true)
    {
        Browser& browser = browsers_.emplace_back(std::move(token));
        connect(browser, node, says_hello);
        return browser;
    }
    void connect(Browser& browser, std::size_t node, bool says_hello = true)
    {
        world.node(0).run([&] { return browser.connect(port_of(node), says_hello); });
        settle();
    }
    /// Lets enough time pass for a change to reach its viewers.
    void settle() { pass(milliseconds(300)); }
    void place_room(std::size_t node)
    {
        String const name(janus::detail::World::name_of(node));
        REQUIRE(world.node(0)
                    .run([&] { return janus::cluster::migrate(janus::grain<Room>("ann"), name); })
                    .is_ok());
    }
    janus::detail::FrontEnd& front_end(std::size_t node = 0)
    {
        return world.node(node).runtime().get<janus::detail::FrontEnd>();
    }

    std::set<String> signed_out;
    std::set<String> admins{"root"};
    std::map<String, janus::Error> failures;         ///< What `identify` returns for these tokens.
    std::optional<janus::HttpIdentify> own_identify; ///< Replaces `identify` if it is set.
    int identifications = 0;

private:
    template <class T> using Option = janus::Option<T>;

    static janus::detail::World::Settings settings_for(std::size_t nodes, Adjust const& adjust)
    {
        janus::detail::World::Settings made = settings(nodes, "none");
        made.limits.milliseconds = janus::days(1).millis();
        made.always_models_store = made.drains_like_signal = true;
        adjust(made);
        return made;
    }

    janus::Task<janus::Result<Caller, janus::Error>> identify(janus::HttpRequest request)
    {
        Option<String> const id = request.bearer() ? request.bearer() : request.cookie("user");
        if (!id || signed_out.contains(*id)) {
            co_return janus::Error("Missing", "there is no token");
        }
        if (*id == "later") {
            co_return janus::Error(janus::AskError{janus::AskError::Timeout{}});
        }
        if (failures.contains(*id)) {
            co_return failures.at(*id);
        }
        ++identifications;
        Caller caller{*id};
        if (admins.contains(*id)) {
            caller.roles.push("admin");
        }
        co_return caller;
    }

    janus::Behaviour run_server(std::int64_t port)
    {
        janus::HttpIdentify const identifier = [this](janus::HttpRequest request) {
            return own_identify ? (*own_identify)(std::move(request))
                                : identify(std::move(request));
        };
        janus::HttpHandler const handler = [this, identifier](janus::HttpRequest request) {
            return janus::http_api<Room, Game, Club, Zone, Arena, Lounge>(std::move(request),
                                                                          identifier, options_);
        };
        auto serving = janus::http_serve(port, handler);
        (void)co_await serving;
    }

    janus::HttpApiOptions const options_;
    std::deque<Browser> browsers_;
};

inline Headers sequence(std::int64_t number, String client = "page")
{
    return {{"janus-client", client}, {"janus-sequence", janus::to_text(number)}};
}

} // namespace api_test
