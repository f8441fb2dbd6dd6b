// Opens the network that the options ask for, and refuses to reach other machines without TLS
// unless --insecure is given.

#include "roles/cluster_network.hpp"

#include <algorithm>
#include <set>

#include <fmt/format.h>

#include "placement/state_version.hpp"
#include "platform/platform.hpp"
#include "seams/real_world.hpp"
#include "store/store_engine.hpp"
#include "store/view/columns.hpp"
#include "transport/certificate_monitor.hpp"
#include "transport/tcp_net.hpp"
#include "transport/tls.hpp"
#include "wire/type_registry.hpp"

namespace janus::detail {

namespace {

// Returns the detected and the declared capabilities. A declared capability is refused only if the
// platform can tell for certain that it is missing.
std::set<std::string> verified_offers(List<String> const& said)
{
    auto const found = platform::found_capabilities();
    std::set<std::string> offers = found.value_or(std::set<std::string>{});
    for (String const& offer : said) {
        if (offers.insert(offer.to_std()).second && found && (offer == "ssd" || offer == "gpu")) {
            throw ClusterError(
                fmt::format("this machine has no {}\nRemove it from --offers.", offer.view()));
        }
    }
    return offers;
}

void check_addresses_to_connect(ClusterOptions const& given)
{
    for (String const& address : given.connect) {
        if (split_address(address.to_std()).second.empty()) {
            throw ClusterError(fmt::format("'{}' is not a valid address of a node\n"
                                           "Write, for example, 10.0.0.5:7470.",
                                           address.view()));
        }
        if (given.tls.empty() && !given.insecure && !is_loopback(address.to_std())) {
            throw ClusterError(fmt::format("the connection to {} would not be encrypted\n"
                                           "Use --tls FOLDER (see `janusc cert`), or --insecure.",
                                           address.view()));
        }
    }
}

std::unique_ptr<Net> open_cluster_tls(Net& tcp, ClusterOptions const& given, Warn on_rejected,
                                      Runtime* runtime)
{
    TlsSettings settings{given.tls, given.name, std::move(on_rejected), !given.connect.is_empty()};
    if (runtime != nullptr) {
        settings.watch = [runtime, &tcp](auto const& certificates) {
            runtime->get<CertificateMonitor>().watch(certificates, tcp);
        };
    }
    return open_tls_net(tcp, std::move(settings));
}

} // namespace

ClusterNetwork::ClusterNetwork(Options const& options, Net* simulated,
                               std::function<void(std::string const&)> on_rejected,
                               Runtime* runtime)
    : options_(options), tcp_(simulated == nullptr ? open_tcp_net(PeerKind::nodes) : nullptr),
      tls_(simulated != nullptr || options.cluster.tls.empty()
               ? nullptr
               : open_cluster_tls(*tcp_, options.cluster, std::move(on_rejected), runtime)),
      net_(tls_   ? *tls_
           : tcp_ ? *tcp_
                  : *simulated)
{
    if (!is_simulated()) {
        check_addresses_to_connect(options.cluster);
        raise_open_file_limit();
    }
}

Member ClusterNetwork::listen(Peers& peers, GrainHost& host) const
{
    ClusterOptions const& given = options_.cluster;
    bool const is_on_one_machine = !is_remote_store(options_.store);
    peers.admits_other_users = given.insecure;
    std::string const bound = peers.listen(!given.listen.empty() ? given.listen
                                           : is_on_one_machine   ? "127.0.0.1:0"
                                                                 : "[::]:7470");
    Member self;
    self.name = String(given.node.empty() ? host_name() : given.node);
    self.zone = String(given.zone);
    self.address = String(bound);
    if (!is_simulated()) {
        if (!is_loopback(bound) && tls_ == nullptr && !given.insecure) {
            throw ClusterError(fmt::format(
                "anyone who can reach {} could act as a node\n"
                "Use --tls FOLDER (see `janusc cert`), --listen 127.0.0.1:0 for a single "
                "machine, or --insecure.",
                bound));
        }
        std::string const network = platform::network_identity();
        self.socket = String(network.empty() ? "" : network + ' ' + bound);
        self.address = String(given.advertise.empty() ? reachable_address(bound) : given.advertise);
    }
    list_hostable_types(self, host);
    return self;
}

// A simulated node offers every capability unless its options list some.
void ClusterNetwork::list_hostable_types(Member& self, GrainHost& host) const
{
    List<String> const& declared = options_.cluster.offers;
    auto const offers = is_simulated() ? std::set<std::string>() : verified_offers(declared);
    auto const is_offered = [&](std::string_view capability) {
        return is_simulated() ? declared.is_empty() || declared.contains(String(capability))
                              : offers.contains(std::string(capability));
    };
    for (GrainType const* const type : host.types()) {
        if (std::ranges::all_of(type->capabilities, is_offered)) {
            announce_type(self.program, *type);
        }
        if (type->exposed != nullptr && type->exposed->view.has_unique_index()) {
            self.program.unique_signatures.push(
                {String(type->name), String(unique_signature(type->exposed->view))});
        }
    }
    for (ActorType const* const type : actor_types(host.runtime().types)) {
        if (std::ranges::all_of(type->capabilities, is_offered)) {
            self.program.actors.push(String(type->signature));
        }
    }
}

} // namespace janus::detail
