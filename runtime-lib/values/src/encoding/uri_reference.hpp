#pragma once
// URI references as RFC 3986 defines them: their components, and how one is resolved against
// another. All functions are pure and may be called from any thread.

#include <optional>
#include <string>
#include <string_view>

namespace janus::detail {

/// The components of a URL or of a relative reference, as they were written: nothing is decoded or
/// normalized. An absent component differs from an empty one, as `/a` differs from `/a?`.
struct UriReference {
    struct Authority {
        std::optional<std::string> userinfo;
        std::string host; // an IP literal keeps its brackets
        std::optional<std::string> port;
    };

    std::optional<std::string> scheme;
    std::optional<Authority> authority;
    std::string path;
    std::optional<std::string> query;
    std::optional<std::string> fragment;
};

/// Splits `text` into its components. Returns nothing unless all of `text` matches the grammar of
/// RFC 3986, section 4.1.
std::optional<UriReference> parse_uri_reference(std::string_view text);

/// Returns the target of `reference` by the strict algorithm of RFC 3986, section 5.2. `base` must
/// have a scheme.
UriReference resolve_uri(UriReference const& base, UriReference reference);

/// Joins the components as in RFC 3986, section 5.3.
std::string uri_text(UriReference const& uri);

} // namespace janus::detail
