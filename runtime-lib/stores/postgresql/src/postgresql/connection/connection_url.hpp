#pragma once
// The passwords in a `postgresql://` URL. Any thread may call this function.

#include <string>

namespace janus::detail {

/// Returns `url` without the password after the user and without secret parameters such as
/// `password` and `sslpassword`. Everything else stays as it was written.
///
/// Throws StoreError, which quotes nothing of `url`, if libpq cannot read the URL or might take a
/// piece of a password for a host, a port or a database. For a URL that passes, libpq's own
/// messages therefore contain no password.
std::string url_without_passwords(std::string const& url);

} // namespace janus::detail
