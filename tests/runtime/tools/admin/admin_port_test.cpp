// The admin port does not depend on the workers of its node, and does not disturb them.

#include <catch2.hpp>

#include <atomic>
#include <thread>

#include <janus/actor.hpp>

#include "../../actors/actor/two_workers.hpp"
#include "../../grains/sample_grains.hpp"
#include "message/runtime.hpp"

namespace admin_port {

// A node with one worker and an admin port, and a second node as its client.
class Observed final : janus::Log {
    std::string url_;
    janus::ActorSystem client_{two_workers()};

public:
    janus::ActorSystem system{options(), janus::Seams{.log = this}};

    // Blocks the calling thread.
    janus::HttpResponse request(char const* method, char const* path)
    {
        return client_
            .run([&] {
                return janus::http_request(method, url_ + path, "",
                                           {.timeout = janus::seconds(60)});
            })
            .unwrap();
    }

private:
    static janus::Options options()
    {
        janus::Options made = two_workers();
        made.workers = 1;
        made.stuck_after = made.shutdown = janus::hours(1);
        made.admin = "127.0.0.1:0";
        return made;
    }
    void write(janus::LogLevel, std::string_view line) noexcept override
    {
        if (line.starts_with("admin:")) {
            url_ = line.substr(line.find("http://"));
        }
    }
};

janus::Task<> become_idle()
{
    auto idling = janus::cluster::idle();
    co_await idling;
}

TEST_CASE("the admin port responds while the only worker is blocked", "[node][admin]")
{
    Observed node;
    std::atomic<bool> is_blocked{false};
    std::thread blocker([&] {
        node.system.run([&] {
            is_blocked = true;
            is_blocked.notify_all();
            is_blocked.wait(true);
        });
    });
    is_blocked.wait(false);
    for (char const* const path : {"/livez", "/readyz", "/metrics", "/", "/api/cluster"}) {
        CHECK(node.request("GET", path).status == 200);
    }
    is_blocked = false;
    is_blocked.notify_all();
    blocker.join();
}

TEST_CASE("a node with an open admin connection becomes idle and shows no actors", "[node][admin]")
{
    Observed node;
    CHECK(node.request("GET", "/readyz").status == 200);
    CHECK(node.system.tree() == janus::ActorSystem(two_workers()).tree());
    node.system.run(&become_idle);
}

TEST_CASE("a node that is told to end is not ready, whatever the method", "[node][admin]")
{
    Observed node;
    node.system.runtime().request_end();
    for (char const* const method : {"GET", "HEAD", "OPTIONS"}) {
        CHECK(node.request(method, "/readyz").status == 503);
        CHECK(node.request(method, "/livez").status == 200);
    }
}

TEST_CASE("a node without a cluster counts its active grains", "[node][admin]")
{
    Observed node;
    auto const account = node.system.grain<sample::Account>(janus::String("ann"));
    auto const has_grains = [&](char const* count) {
        node.system.run(&become_idle);
        return node.request("GET", "/metrics").body.lines().any([&](janus::String const& line) {
            return line.starts_with("janus_grains{") &&
                   line.ends_with(janus::String("Account\"} ") + count);
        });
    };
    account.send(sample::AccountMsg::Deposit{1});
    CHECK(has_grains("1"));
    janus::deactivate(account);
    CHECK_FALSE(has_grains("1"));
    CHECK(has_grains("0"));
}

} // namespace admin_port
