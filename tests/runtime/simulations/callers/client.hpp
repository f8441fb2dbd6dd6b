#pragma once
// Client makes the requests of one caller, over HTTP and WebSocket, and records their outcomes in
// the ledger. Node 0 carries its connections. Only the main thread may use it.

#include <atomic>

#include "../../libs/api/browser.hpp"
#include "ledger.hpp"

namespace caller_workload {

using Headers = janus::HashMap<janus::String, janus::String>;

struct Response {
    std::int64_t status = 0; ///< 0 if the connection was lost or has stayed silent.
    std::string body = {};
    Duration retry_after = janus::seconds(1);

    bool is_ok() const { return status == 200; }
    bool is_transient() const { return status == 0 || status == 429 || status == 503; }
    bool maybe_executed() const;
    std::string to_text() const;
};

/// Is empty until the response has arrived.
using Pending = std::shared_ptr<std::optional<Response>>;

/// A connection to the WebSocket.
struct Page {
    explicit Page(std::string token) : browser(std::move(token)) {}

    bool is_open() const { return browser.close_code == 0; }

    api_test::Browser browser;
    bool is_ready = false;
    std::atomic<bool> reads{true}; ///< While it is false, frames stay in the connection.
    std::map<std::int64_t, std::function<void(Response)>> calls; ///< The calls in flight, by id.
    std::map<api_test::View const*, Response> view_errors;       ///< The last failure of each view.
};

/// Formats the type, the key, the case and the arguments for a frame.
std::string frame_target(BoardName const& board, std::string_view name,
                         std::string_view arguments = "{}");
/// Names the view `Text`.
std::string text_view(Entry const& entry, std::string_view padding);

class Client {
public:
    Client(Site& site, Ledger& ledger, std::string client_token, std::size_t front_end)
        : token(std::move(client_token)), site_(site), ledger_(ledger), node_(front_end)
    {}

    // -- These functions do not wait.
    Pending post(Entry& entry, Headers headers = {});
    Pending post_text(BoardName const& board, std::string const& body);
    Pending get(BoardName const& board, std::string_view name, std::string const& arguments = "{}");
    Pending call(Page& page, Entry& entry);
    api_test::View& subscribe(Page& page, std::string target);
    void unsubscribe(Page& page, api_test::View& view);
    void close(Page& page);

    // -- These functions wait.
    Response await(Pending const& pending);
    /// Yields status 200 as soon as the view is live, or else the failure of the subscription.
    Response await(Page& page, api_test::View& view);
    /// Connects and says hello. The page is closed if the server has refused it.
    Page& open();
    /// Repeats an attempt a few times, each time after the wait that its response asks for.
    Response with_retries(std::function<Response()> const& attempt);
    Page& open_with_retries();
    /// Subscribes again after each transient failure.
    Response follow(Page& page, api_test::View& view);

    std::string token;
    std::deque<Page> pages;
    std::function<void()> on_request = [] {};

private:
    Pending request(std::string method, std::string const& path, std::string const& body,
                    Headers headers, std::function<void(Response const&)> record);
    std::function<void(Response const&)> begin_attempt(Entry& entry);

    Site& site_;
    Ledger& ledger_;
    std::size_t const node_;
};

} // namespace caller_workload
