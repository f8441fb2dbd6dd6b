#pragma once
// The options that every Janus program accepts. Each comes from the command line (`--workers 2`),
// else from the environment (`JANUS_WORKERS=2`), else from janus.toml (`workers = 2`). The runtime
// reads arguments up to the first positional argument or `--`; the rest belong to the program.

#include <optional>
#include <stdexcept>
#include <string>

#include <janus/detail/node/readiness.hpp>
#include <janus/detail/values/components.hpp>
#include <janus/list.hpp>
#include <janus/seams.hpp>
#include <janus/setting_values.hpp>
#include <janus/string.hpp>
#include <janus/values/time_values.hpp>

namespace janus {

namespace detail {
// Returns the file name of the executable, or "janus" if that is unknown.
std::string executable_name();
} // namespace detail

/// Reports that an option needs a component of the runtime with which the program is not linked.
/// The first line of the message names both, and the second says how to add the component.
class ComponentError : public std::runtime_error {
public:
    using std::runtime_error::runtime_error;
};

/// Configures a node as a member of a cluster. See docs/guides/cluster.md.
struct ClusterOptions {
    /// The cluster's name. If it is empty, the node runs alone, and accepts clients if `listen` is
    /// set. A client needs no name.
    std::string name = {};
    /// This node's name. If it is empty, the node uses its host name and the first free number.
    std::string node = {};
    /// A label that `janusc cluster nodes` shows. It does not affect placement.
    std::string zone = {};
    /// The `host:port` on which the node accepts other nodes. The default is `127.0.0.1:0` if the
    /// store is a file, and `[::]:7470` otherwise.
    std::string listen = {};
    /// The `host:port` at which other nodes reach this node. The default is derived from `listen`.
    std::string advertise = {};
    /// A folder with ca.pem, node.pem and node.key, or with ca.crt, tls.crt and tls.key. A client
    /// prefers client.pem and client.key. If it is empty, the nodes communicate without TLS.
    std::string tls = {};
    /// Allows the node to listen, or the client to connect, without TLS beyond this machine.
    bool insecure = false;
    /// The `host:port` of one or more nodes. If it is not empty, this process is a client of those
    /// nodes, and only `name`, `tls` and `insecure` apply as well. See `Client`.
    List<String> connect = {};
    /// Makes `run_program` only host grains, without running `main`.
    bool serve = false;
    /// The capabilities for `@requires`, in addition to those that the node detects by itself.
    List<String> offers = {};
    /// The time limit for the whole shutdown, even outside a cluster. It includes `drain_delay`,
    /// migrating grains away, and the wait for an unavailable store.
    Duration drain = seconds(25);
    /// How long the node keeps running normally after a signal has made `/readyz` fail.
    Duration drain_delay = {};
    /// How long the node keeps serving after its last heartbeat. If it is zero, the period is 10 s,
    /// or 60 s if the store has only asynchronous standbys.
    Duration store_grace_period = {};
};

/// Configures an `ActorSystem`. Every field has a usable default.
struct Options {
    /// The program's name, which appears in messages and in the path of the default store. By
    /// default it is the file name of the executable.
    std::string program = detail::executable_name();
    /// The number of threads that run actors, or 0 for one per CPU.
    unsigned workers = 0;
    /// A file path, a PostgreSQL URL or `memory`. If it is empty, the store is
    /// `$XDG_STATE_HOME/janus/<program>/store.db`.
    std::string store = {};
    /// How long the store keeps the remains of a grain that was erased or has expired. It must be
    /// the same on all nodes, and their clocks must differ by less than half of it.
    Duration purge_after = minutes(60);
    /// The least severe level that is logged.
    LogLevel log_level = LogLevel::info;
    /// Whether each log line is a JSON object instead of plain text.
    bool logs_json = false;
    /// Whether each line of a text log begins with the time. By default, it does in a service,
    /// which is a program with `admin`, `cluster.name` or `cluster.listen`.
    std::optional<bool> logs_times = {};
    /// How long a worker may make no progress before it is replaced.
    Duration stuck_after = milliseconds(500);
    /// The memory of the process in MiB, or 0 for that of its container or machine. Near this
    /// limit, idle grains are deactivated. One value may take a third of it, which holds for the
    /// whole process. See docs/guides/capacity.md.
    std::uint32_t memory_limit_mb = 0;
    /// How long each actor may take to stop.
    Duration shutdown = seconds(5);
    /// Whether to collect the per-actor counters that `ActorSystem::tree` shows.
    bool observe = false;
    /// The `host:port` that serves the dashboard, /livez, /readyz and /metrics, or empty for none.
    std::string admin = {};
    /// The secret that unlocks the details and the actions of the dashboard. If it is empty, a node
    /// whose `admin` is a loopback address logs a random one, and any other node stays locked.
    std::string admin_token = {};
    /// The IP addresses and CIDR ranges of the reverse proxies whose headers HTTP servers trust. If
    /// one is invalid, `http_listen` fails. See docs/guides/deployment.md.
    List<String> trusted_proxies = {};
    /// Whether those proxies write the `Forwarded` header instead of the `X-Forwarded-` headers.
    bool uses_forwarded_header = false;
    /// The options for running in a cluster.
    ClusterOptions cluster = {};
    /// When the node begins to serve.
    Readiness readiness = Readiness::at_start;
    /// Whether the constructor calls `ActorSystem::end_on_signals`. It does so before the node
    /// joins its cluster, so that a signal cannot end a member without a drain.
    bool ends_on_signals = false;
    /// The arguments after the runtime's options, which `janus::args()` returns.
    List<String> arguments = {};
    /// The program's own settings, which `janus::settings` returns.
    SettingValues settings = {};

    /// Reads the options from the command line, the environment and janus.toml. The program's name
    /// is the last component of `argv[0]`. Call it before starting any thread.
    /// `--help`, `--version` and `--print-config` print their output and exit with 0. An invalid
    /// option prints a message to standard error and exits with 2.
    JANUS_NEEDS_PROGRAM static Options from_command_line(int argc, char const* const* argv);
    /// Reads the options like the other overload, but takes the program's name from `program`.
    JANUS_NEEDS_PROGRAM static Options from_command_line(int argc, char const* const* argv,
                                                         std::string program);
    /// Reads the options like `from_command_line`, for a program that parses `argv` itself. Removes
    /// Janus's options and their values from `argv`, wherever they are before `--`, and lowers
    /// `argc`. All other arguments keep their order, including `--help`, `--version` and
    /// `--config`. An invalid value of one of Janus's options still exits with 2.
    JANUS_NEEDS_PROGRAM static Options take_from_command_line(int& argc, char** argv);
};

} // namespace janus
