// The component `cluster`, with the options of members and clients.

#include "node/component.hpp"
#include "roles/cluster_module.hpp"
#include "transport/ip_address.hpp"

namespace janus::detail {

namespace {

// A client ignores the options of nodes, so that it can share their janus.toml.
bool works_without_cluster(std::string const& option, ClusterOptions const& cluster)
{
    bool const is_for_clients =
        option == "--listen" || option == "--serve" || option == "--tls" || option == "--insecure";
    return !cluster.connect.is_empty() || (is_for_clients && !cluster.listen.empty());
}

std::vector<OptionSpec> describe_cluster_options(Options& options)
{
    // These positions put the options before and after --drain in --help.
    constexpr int joining_position = 60;
    constexpr int timing_position = 80;
    ClusterOptions& cluster = options.cluster;
    std::vector<OptionSpec> specs{
        {joining_position, "--cluster", "NAME", "join the cluster with this name through the store",
         &cluster.name},
        {joining_position, "--connect", "HOST:PORT,...",
         "host nothing, and be a client of these nodes", &cluster.connect, &address_problem},
        {joining_position, "--serve", "", "host grains, and do not run main", &cluster.serve},
        {joining_position, "--node", "NAME", "node name (default: the host name and a number)",
         &cluster.node},
        {joining_position, "--zone", "NAME", "zone label, shown by `janusc cluster nodes`",
         &cluster.zone},
        {joining_position, "--listen", "HOST:PORT",
         "cluster address (127.0.0.1:0; PostgreSQL: [::]:7470)", &cluster.listen, &address_problem},
        {joining_position, "--advertise", "HOST:PORT",
         "address at which other nodes reach this node", &cluster.advertise, &address_problem},
        {joining_position, "--tls", "FOLDER",
         "holds ca.pem, node.pem, node.key or ca.crt, tls.crt, tls.key", &cluster.tls},
        {joining_position, "--insecure", "", "let other machines and users connect without TLS",
         &cluster.insecure},
        {joining_position, "--offers", "NAMES", "comma-separated capabilities for @requires",
         &cluster.offers},
        {timing_position, "--drain-delay", "",
         "how long to keep serving after /readyz starts to fail", &cluster.drain_delay},
        {.position = timing_position,
         .name = "--store-grace-period",
         .help = "how long to serve without the store (60s with asynchronous standbys)",
         .target = &cluster.store_grace_period,
         .default_text = "10s"},
    };
    for (OptionSpec& spec : specs) {
        spec.group = "Cluster";
    }
    return specs;
}

void finish_cluster_options(Options& options, SourceOfOption const& source_of)
{
    ClusterOptions& cluster = options.cluster;
    // --connect on the command line overrides a `serve` in janus.toml or the environment.
    if (source_of("--connect") == OptionSource::command_line &&
        source_of("--serve") != OptionSource::command_line) {
        cluster.serve = false;
    }
    for (OptionSpec const& spec : describe_cluster_options(options)) {
        std::string const& name = spec.name;
        if (cluster.name.empty() && source_of(name) != OptionSource::not_given &&
            !works_without_cluster(name, cluster)) {
            throw OptionError{name, name == "--tls" || name == "--insecure"
                                        ? "needs --cluster NAME, --connect or --listen"
                                        : "needs --cluster NAME"};
        }
    }
    if (cluster.serve && !cluster.connect.is_empty()) {
        throw OptionError{"--connect", "contradicts --serve, because a client hosts nothing"};
    }
    if (cluster.insecure && !cluster.tls.empty()) {
        throw OptionError{"--insecure", "contradicts --tls; give one of them"};
    }
    if (cluster.drain_delay > cluster.drain) {
        throw OptionError{"--drain-delay", "is part of --drain, and must be shorter"};
    }
    if (source_of("--store-grace-period") != OptionSource::not_given &&
        cluster.store_grace_period < seconds(5)) {
        throw OptionError{"--store-grace-period",
                          "must be at least 5s, because heartbeats are one second apart"};
    }
}

} // namespace

JANUS_COMPONENT(cluster)
{
    add_component({.name = "cluster",
                   .level = 3, // above `grains`
                   .make_module = &construct_module<ClusterModule>,
                   .describe_options = &describe_cluster_options,
                   .finish_options = &finish_cluster_options});
}

} // namespace janus::detail
