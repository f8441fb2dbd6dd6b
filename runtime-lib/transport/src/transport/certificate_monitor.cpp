// Polls each watched folder. After a reload that may have withdrawn trust, it verifies all open
// connections again.

#include "transport/certificate_monitor.hpp"

#include <algorithm>
#include <ctime>

#include <fmt/format.h>

namespace janus::detail {

namespace {

// A change takes two polls to be loaded, because the files must have stayed the same in between.
constexpr Duration certificate_poll_interval = seconds(1);
// This lets an operator replace the files of all nodes before the links between them are closed.
constexpr Duration revocation_delay = seconds(5);

// Automatic issuers renew a certificate while at least a third of its lifetime is left, so the
// warning begins only after a renewal has failed, however short the lifetime is.
bool expires_soon(CertificateValidity const& certificate, std::int64_t now)
{
    std::int64_t const lifetime = certificate.not_after - certificate.not_before;
    return certificate.not_after - now <=
           std::clamp<std::int64_t>(lifetime / 4, minutes(5).seconds(), days(30).seconds());
}

std::string expiry_warning(CertificateValidity const& certificate, std::string const& folder,
                           std::int64_t now)
{
    std::time_t const end = certificate.not_after;
    std::tm parts{};
    std::array<char, 32> date{};
    std::strftime(date.data(), date.size(), "%FT%TZ", ::gmtime_r(&end, &parts));
    return fmt::format("the {}certificate '{}' in '{}' {} at {}. Replace it, because new "
                       "connections that need it fail from then on",
                       certificate.is_authority ? "authority's " : "", certificate.subject, folder,
                       now > certificate.not_after ? "has expired" : "expires", date.data());
}

} // namespace

// The progress of one pass over the connections of a folder.
struct CertificateMonitor::Verification {
    std::shared_ptr<Certificates> certificates;
    std::vector<std::weak_ptr<TlsPeer>> remaining = certificates->peers();
    std::size_t closed_count = 0;
};

CertificateMonitor::CertificateMonitor(Runtime& runtime)
    : runtime_(runtime),
      expiry_time_(runtime.metrics.registry(), "janus_certificate_expiry_time_seconds",
                   "When the first TLS certificate expires, or 0 if there is none.",
                   {MetricLabel{"kind", {"own", "authority"}}}),
      expiring_count_(runtime.metrics.registry(), "janus_certificates_expiring",
                      "TLS certificates that expire soon or have expired.")
{}

void CertificateMonitor::watch(std::shared_ptr<Certificates> const& certificates, Net& net)
{
    {
        LockGuard const guard(lock_);
        watched_.push_back(certificates);
    }
    check_expiry();
    poll_later(certificates, net);
}

std::vector<std::string> CertificateMonitor::warnings()
{
    LockGuard const guard(lock_);
    std::vector<std::string> lines;
    for (auto const& [line, logged_at] : logged_at_) {
        lines.push_back(line);
    }
    return lines;
}

void CertificateMonitor::poll_later(std::weak_ptr<Certificates> const& watched, Net& net)
{
    net.after(certificate_poll_interval.millis(), [this, watched, &net] {
        if (auto const certificates = watched.lock()) {
            if (certificates->poll()) {
                net.after(revocation_delay.millis(), [this, certificates, &net] {
                    verify_peers(std::make_shared<Verification>(Verification{certificates}), net);
                });
            }
            poll_later(watched, net);
        }
        check_expiry();
    });
}

// Checks only a few signatures at a time, so that the network thread keeps serving.
void CertificateMonitor::verify_peers(std::shared_ptr<Verification> const& verification, Net& net)
{
    constexpr int batch_size = 32;
    auto& [certificates, remaining, closed_count] = *verification;
    TlsContext const context = certificates->context();
    for (int i = 0; i < batch_size && !remaining.empty(); ++i) {
        if (auto const peer = remaining.back().lock();
            peer && peer->close_unless_trusted(context.get())) {
            ++closed_count;
        }
        remaining.pop_back();
    }
    if (!remaining.empty()) {
        net.after(1, [this, verification, &net] { verify_peers(verification, net); });
    } else if (closed_count != 0) {
        runtime_.log().write(
            LogLevel::warning,
            fmt::format("tls: closed {} connection{} that the authorities in '{}' no longer allow",
                        closed_count, closed_count == 1 ? "" : "s", certificates->path()));
    }
}

void CertificateMonitor::check_expiry()
{
    std::int64_t const now = nanoseconds(runtime_.clock().wall_nanoseconds()).seconds();
    std::int64_t own_expiry = 0;
    std::int64_t authority_expiry = 0;
    std::map<std::string, std::int64_t> current;
    LockGuard const guard(lock_);
    std::erase_if(watched_, [](auto const& watched) { return watched.expired(); });
    for (auto const& watched : watched_) {
        auto const certificates = watched.lock();
        if (!certificates) {
            continue;
        }
        for (CertificateValidity const& one : certificates->validities()) {
            std::int64_t& first = one.is_authority ? authority_expiry : own_expiry;
            first = first == 0 ? one.not_after : std::min(first, one.not_after);
            if (expires_soon(one, now)) {
                std::string const line = expiry_warning(one, certificates->path(), now);
                current[line] = logged_at_[line];
            }
        }
    }
    for (auto& [line, logged_at] : current) {
        if (now - logged_at >= days(1).seconds()) {
            logged_at = now;
            runtime_.log().write(LogLevel::warning, "tls: " + line);
        }
    }
    logged_at_ = std::move(current);
    expiry_time_.set(static_cast<double>(own_expiry), "own");
    expiry_time_.set(static_cast<double>(authority_expiry), "authority");
    expiring_count_.set(static_cast<double>(logged_at_.size()));
}

} // namespace janus::detail
