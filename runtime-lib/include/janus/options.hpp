#pragma once
// Options: what every Janus program takes on its command line and in its environment and in
// janus.toml (`--workers 2`, `JANUS_WORKERS=2`, `workers = 2`; the first wins). The runtime reads
// options up to the first positional argument or `--`; the rest is the program's own. Used before
// any thread starts.

#include <string>

#include <janus/list.hpp>
#include <janus/seams.hpp>
#include <janus/string.hpp>
#include <janus/values/time_values.hpp>

namespace janus {

// See docs/guides/cluster.md.
struct ClusterOptions {
    // Empty: the node is alone, and the rest says nothing.
    std::string name;
    // Empty: the host's name and a number.
    std::string node;
    std::string zone;
    // `host:port`. Empty: 127.0.0.1:0 with a file as store, else [::]:7470.
    std::string listen;
    std::string advertise;
    // A folder with ca.pem, node.pem and node.key, or with ca.crt, tls.crt and tls.key.
    std::string tls;
    // Do without, although other machines can connect.
    bool insecure = false;
    // Host grains, and do not run `main`.
    bool serve = false;
    // For `@requires`, besides what the node finds by itself.
    List<String> offers;
    Duration drain = seconds(25);
    Duration drain_delay;
    Duration store_grace_period = seconds(120);
};

struct Options {
    // The program's name in messages and in the default store's path.
    std::string program = "janus";
    // 0: as many as there are processors.
    unsigned workers = 0;
    // A path, "memory", or empty: `$XDG_STATE_HOME/janus/<program>/store.db`.
    std::string store;
    LogLevel log_level = LogLevel::info;
    bool logs_json = false;
    // After this time a worker that makes no progress is replaced.
    Duration stuck_after = seconds(30);
    // How long each actor may take to stop.
    Duration shutdown = seconds(5);
    // Count what each actor does; `ActorSystem::tree` shows it.
    bool observe = false;
    /// The `host:port` that serves /livez, /readyz and /metrics. If it is empty, there is none.
    std::string admin;
    /// The IP addresses and CIDR ranges of the reverse proxies whose headers HTTP servers believe.
    /// If one is invalid, `http_listen` fails. See docs/guides/proxies.md.
    List<String> trusted_proxies;
    /// Whether those proxies write the `Forwarded` header instead of the `X-Forwarded-` headers.
    bool uses_forwarded_header = false;
    ClusterOptions cluster;
    // `ActorSystem::end_on_signals` from before it joins: a member must not end without a drain.
    bool ends_on_signals = false;
    // The words after the options: `janus::args()`.
    List<String> arguments;

    // `--help` and `--version` print and end the process with 0; a wrong option ends it with 2 and
    // a message on standard error. The program's name is the last part of `argv[0]`.
    static Options from_command_line(int argc, char const* const* argv);
    static Options from_command_line(int argc, char const* const* argv, std::string program);
};

} // namespace janus
