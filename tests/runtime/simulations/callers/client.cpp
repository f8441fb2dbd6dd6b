#include "client.hpp"

#include <janus/url.hpp>

namespace caller_workload {

namespace {

// The ids of calls stay clear of those that `Browser` gives to subscriptions.
constexpr std::int64_t first_call_id = 1'000'000;

void on_page_event(Site& site, Page& page, janus::NetEvent const& event)
{
    janus::JsonValue frame;
    if (janus::holds<janus::NetEvent::Text>(event)) {
        janus::String const& text = janus::as<janus::NetEvent::Text>(event).text;
        site.trace(fmt::format("{} receives {}", page.browser.token, text.view()));
        if (text.view().starts_with("[\"")) {
            frame = api_test::parsed(text.to_std());
        }
    }
    janus::String const kind = frame.at(0).unwrap_or(janus::JsonValue()).as_string().unwrap_or("");
    page.is_ready = page.is_ready || kind == "ready";
    if (kind == "reply" || kind == "error") {
        std::int64_t const id = *frame.at(1)->as_int();
        Response const response =
            kind == "reply" ? Response{200}
                            : Response{*frame.at(2)->as_int(), frame.at(3)->to_text().to_std()};
        if (auto const call = page.calls.extract(id)) {
            call.mapped()(response);
        } else if (auto const view = std::ranges::find(page.browser.views, id, &api_test::View::id);
                   view != page.browser.views.end()) {
            page.view_errors[&*view] = response;
        }
    }
    page.browser.on_event(0, event);
    if (!page.is_open()) {
        site.trace(
            fmt::format("{} is closed with {}", page.browser.token, page.browser.close_code));
        for (auto const& [id, finish] : std::exchange(page.calls, {})) {
            finish({0, fmt::format("the socket has closed with {}", page.browser.close_code)});
        }
    }
}

// Passes the events of a socket to the main thread.
struct PageActor {
    PageActor(Site* page_site, Page* owner) : site(page_site), page(owner) {}

    janus::Behaviour run(janus::Mailbox<janus::NetEvent>& inbox)
    {
        for (bool is_open = true; is_open;) {
            while (!page->reads) {
                auto pause = janus::sleep(janus::milliseconds(100));
                co_await pause;
            }
            janus::NetEvent const& event = co_await inbox.next();
            site->post([to = site, of = page, event] { on_page_event(*to, *of, event); });
            is_open = !janus::holds<janus::NetEvent::Closed>(event);
        }
    }

    Site* site;
    Page* page;
};

} // namespace

} // namespace caller_workload

template <> struct janus::actor_traits<caller_workload::PageActor> {
    using message = janus::NetEvent;
    static constexpr std::string_view name = "callers.Page";
};

namespace caller_workload {

namespace {

janus::Task<janus::Result<janus::ActorRef<janus::NetEvent>, janus::Error>> spawn_page_actor(
    Site* site, Page* page)
{
    co_return janus::spawn<PageActor>(site, page);
}

janus::Behaviour connect_page(Site& site, Page& page, std::int64_t port)
{
    janus::NetAccept const accept = [&site, &page](janus::NetSocket) {
        return spawn_page_actor(&site, &page);
    };
    janus::HttpConnectOptions const options{.outbox = 8 << 20, .max_message = 8 << 20};
    auto connecting =
        janus::http_connect(fmt::format("ws://127.0.0.1:{}/api/socket", port), accept, options);
    auto const connected = co_await connecting;
    site.post([&page, connected] {
        if (connected.is_error()) {
            page.browser.close_code = 1'006;
            return;
        }
        page.browser.socket = *connected;
        page.browser.send(fmt::format(R"(["hello","{}"])", page.browser.token));
    });
}

janus::Behaviour exchange(Site& site, janus::HttpRequest request,
                          std::function<void(Response)> finish)
{
    janus::HttpClientOptions const options{.headers = request.headers};
    auto requesting = janus::http_request(request.method, request.path, request.body, options);
    auto const outcome = co_await requesting;
    Response response;
    if (outcome.is_ok()) {
        response = {outcome->status, outcome->body.to_std()};
        if (auto const wait = outcome->header("retry-after")) {
            response.retry_after = janus::seconds(std::stoll(wait->to_std()));
        }
    } else {
        response.body = outcome.error().message().to_std();
    }
    site.post([finish, response] { finish(response); });
}

std::string path_of(BoardName const& board, std::string_view name)
{
    return fmt::format("{}/{}/{}", board.api_type(), janus::url_encode(board.key).view(), name);
}

} // namespace

bool Response::maybe_executed() const
{
    auto const failure = janus::JsonValue::parse(body).unwrap_or(janus::JsonValue());
    return failure.get("maybeExecuted").unwrap_or(janus::JsonValue()).as_bool().unwrap_or(true);
}

std::string Response::to_text() const
{
    constexpr std::size_t max_length = 200;
    return fmt::format("{} {}", status, body.substr(0, max_length));
}

std::string frame_target(BoardName const& board, std::string_view name, std::string_view arguments)
{
    return fmt::format(R"("{}",[{}],"{}",{})", board.api_type(),
                       janus::json_stringify(janus::String(board.key)).view(), name, arguments);
}

std::string text_view(Entry const& entry, std::string_view padding)
{
    return frame_target(entry.board, "Text",
                        fmt::format(R"({{"id":{},"padding":"{}"}})", entry.id, padding));
}

Pending Client::request(std::string method, std::string const& path, std::string const& body,
                        Headers headers, std::function<void(Response const&)> record)
{
    headers.set("authorization", "Bearer " + token);
    headers.set("content-type", "application/json");
    std::string const url = fmt::format("http://127.0.0.1:{}/api/{}", site_.port_of(node_), path);
    std::string const subject =
        fmt::format("{}: {} {} {}", token, method, path.substr(0, 40), body.substr(0, 60));
    auto const pending = std::make_shared<std::optional<Response>>();
    auto finish = [this, pending, subject, record](Response response) {
        site_.trace(fmt::format("{} returns {}", subject, response.to_text()));
        record(response);
        *pending = std::move(response);
    };
    site_.start(0, exchange(site_, {method, url, {}, headers, body}, std::move(finish)));
    on_request();
    return pending;
}

// An entry has at most one attempt in flight.
std::function<void(Response const&)> Client::begin_attempt(Entry& entry)
{
    Entry::Outcome const before = entry.outcome;
    entry.outcome = std::max(before, Entry::Outcome::unknown);
    return [this, &entry, before](Response const& response) {
        if (response.is_ok() && before != Entry::Outcome::accepted) {
            entry.accepted_at = site_.now();
            entry.outcome = Entry::Outcome::accepted;
        } else if (!response.is_ok() && !response.maybe_executed()) {
            entry.outcome = before;
        }
    };
}

Pending Client::post(Entry& entry, Headers headers)
{
    return request("POST", path_of(entry.board, "Add"), entry.arguments(), std::move(headers),
                   begin_attempt(entry));
}

Pending Client::post_text(BoardName const& board, std::string const& body)
{
    return request("POST", path_of(board, "Add"), body, {}, [](Response const&) {});
}

Pending Client::get(BoardName const& board, std::string_view name, std::string const& arguments)
{
    std::string const path =
        path_of(board, name) + "?args=" + janus::url_encode(arguments).to_std();
    return request("GET", path, {}, {}, [](Response const&) {});
}

Pending Client::call(Page& page, Entry& entry)
{
    auto const pending = std::make_shared<std::optional<Response>>();
    if (!page.is_open()) {
        *pending = Response{0, "the socket is closed"};
        return pending;
    }
    std::int64_t const id = first_call_id + entry.id;
    page.calls[id] = [pending, record = begin_attempt(entry)](Response response) {
        record(response);
        *pending = std::move(response);
    };
    std::string const frame =
        fmt::format(R"(["call",{},{}])", id, frame_target(entry.board, "Add", entry.arguments()));
    site_.trace(fmt::format("{} sends {}", token, frame));
    page.browser.send(frame);
    on_request();
    return pending;
}

api_test::View& Client::subscribe(Page& page, std::string target)
{
    site_.trace(fmt::format("{} subscribes to {}", token, target));
    api_test::View& view = page.browser.subscribe(std::move(target));
    on_request();
    return view;
}

void Client::unsubscribe(Page& page, api_test::View& view)
{
    if (view.id != 0) {
        page.browser.send(fmt::format(R"(["unsubscribe",{}])", std::exchange(view.id, 0)));
    }
}

void Client::close(Page& page)
{
    page.reads = true;
    page.browser.socket.abort();
    page.browser.close_code = page.is_open() ? 1'006 : page.browser.close_code;
}

Response Client::await(Pending const& pending)
{
    site_.wait_until([&] { return pending->has_value(); });
    return pending->value_or(Response{0, "no response"});
}

Response Client::await(Page& page, api_test::View& view)
{
    site_.wait_until([&] { return view.status == "live" || view.has_failed() || !page.is_open(); });
    if (view.has_failed()) {
        return page.view_errors.at(&view);
    }
    return page.is_open() && view.status == "live"
               ? Response{200}
               : Response{0, fmt::format("the view is {}, and the close code is {}", view.status,
                                         page.browser.close_code)};
}

Page& Client::open()
{
    Page& page = pages.emplace_back(token);
    site_.start(0, connect_page(site_, page, site_.port_of(node_)));
    if (!site_.wait_until([&] { return page.is_ready || !page.is_open(); })) {
        close(page);
    }
    return page;
}

// The second attempt should succeed. The others allow for work that was still in flight.
Response Client::with_retries(std::function<Response()> const& attempt)
{
    constexpr int max_attempts = 4;
    Response response = attempt();
    for (int made = 1; made < max_attempts && response.is_transient(); ++made) {
        site_.pass(response.retry_after);
        response = attempt();
    }
    return response;
}

Page& Client::open_with_retries()
{
    Response const response = with_retries([this] { return Response{open().is_ready ? 200 : 0}; });
    expect(response.is_ok(), Property::keeps_working, token + " cannot connect");
    return pages.back();
}

Response Client::follow(Page& page, api_test::View& view)
{
    bool is_first = true;
    return with_retries([&] {
        if (!std::exchange(is_first, false) && view.has_failed()) {
            page.browser.renew(view);
        }
        return await(page, view);
    });
}

} // namespace caller_workload
