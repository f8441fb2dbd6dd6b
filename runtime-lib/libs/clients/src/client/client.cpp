#include <janus/client.hpp>

#include <utility>

namespace janus {

namespace {

Options client_options(List<String> addresses, std::string tls)
{
    Options options;
    options.cluster.connect = std::move(addresses);
    options.cluster.tls = std::move(tls);
    return options;
}

// Without an address, the system would silently host the grains itself.
Options require_addresses(Options options)
{
    if (options.cluster.connect.is_empty()) {
        throw ClusterError("a client needs the address of a node\n"
                           "Pass --connect HOST:PORT, or set Options::cluster.connect.");
    }
    return options;
}

} // namespace

Client::Client(List<String> addresses, std::string tls)
    : Client(client_options(std::move(addresses), std::move(tls)))
{}

Client::Client(Options options, Seams seams)
    : ActorSystem(require_addresses(std::move(options)), seams)
{}

} // namespace janus
