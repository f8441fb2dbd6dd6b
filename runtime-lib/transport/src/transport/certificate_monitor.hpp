#pragma once
// TLS checks certificates only in the handshake, but a connection may stay open for months.
// CertificateMonitor therefore watches the certificate folders of one node. It warns before a
// certificate expires, and closes the connections whose authority was removed. Any thread may use
// it.

#include <map>

#include <janus/detail/seams/net.hpp>

#include "message/runtime.hpp"
#include "transport/tls_folder.hpp"

namespace janus::detail {

class CertificateMonitor {
public:
    explicit CertificateMonitor(Runtime& runtime);

    /// Watches `certificates` for as long as they exist, on the thread of `net`. Their connections
    /// must belong to `net`, which must stop before this object is destroyed.
    void watch(std::shared_ptr<Certificates> const& certificates, Net& net);
    /// Returns a line for each certificate that expires soon or has expired.
    std::vector<std::string> warnings();

private:
    struct Verification;

    void poll_later(std::weak_ptr<Certificates> const& watched, Net& net);
    void verify_peers(std::shared_ptr<Verification> const& verification, Net& net);
    void check_expiry();

    Runtime& runtime_;
    GaugeMetric<1> expiry_time_; // by kind
    GaugeMetric<0> expiring_count_;
    Lock lock_;
    std::vector<std::weak_ptr<Certificates>> watched_;
    std::map<std::string, std::int64_t> logged_at_; // by current warning, in seconds since 1970
};

} // namespace janus::detail
