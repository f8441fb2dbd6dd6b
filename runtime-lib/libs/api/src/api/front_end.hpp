#pragma once
// FrontEnd holds what the requests and connections of one node share. The functions below are the
// steps that HTTP and WebSocket have in common. They run in an actor, and throw ApiFailure.

#include "api/caller_limits.hpp"
#include "api/decoding.hpp"

namespace janus::detail {

class Feeds;

struct FrontEnd {
    std::shared_ptr<CallerLimits> limits;
    std::shared_ptr<Feeds> feeds;
};

/// Returns the front end of the calling actor's node.
FrontEnd& own_front_end();
/// Returns the time since that node started.
Duration front_end_time();

/// The arguments of `http_api`.
struct ApiSettings {
    ApiTypes types;
    HttpIdentify identify;
    HttpApiOptions options;
};

Task<Caller> identify_caller(HttpIdentify identify, HttpRequest request);
/// Returns the string by which a client recognises its caller. It is the same on all nodes.
String digest_of(Caller const& caller);

/// Denies a request for a grain that does not exist, if its initial state denies the caller. The
/// node would otherwise keep the invented name forever, and a cluster would claim a row for it.
Task<> check_unknown_grain(ApiTarget const& target, Caller const& caller);

/// Call it only after `check_unknown_grain`.
Address address_of_target(ApiTarget const& target);

} // namespace janus::detail
