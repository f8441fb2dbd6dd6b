#pragma once
// ApiError ends a request to the dashboard's API. Its message says what is wrong and what to do.

#include <cstdint>
#include <stdexcept>
#include <string>

namespace janus::detail {

struct ApiError : std::runtime_error {
    enum Status : std::uint16_t {
        bad_request = 400,
        unauthorized = 401,
        forbidden = 403,
        not_found = 404,
        wrong_method = 405,
        conflict = 409,
        unavailable = 503
    };

    ApiError(Status http_status, std::string const& message)
        : std::runtime_error(message), status(http_status)
    {}

    Status status;
};

} // namespace janus::detail
