#pragma once
// AdminServer: `/livez`, `/readyz` and `/metrics`, for `--admin`. It changes nothing, and answers
// on the network's thread, also when the workers do not.

#include <map>

#include <janus/detail/seams/net.hpp>

#include "message/runtime.hpp"

namespace janus::detail {

class AdminServer {
public:
    // `obstacle` says why the node should get no requests; empty if it should. Throws ClusterError.
    AdminServer(Net& net, std::string const& address, Runtime& runtime,
                std::function<std::string()> obstacle);

private:
    void accept(std::unique_ptr<Stream> stream);
    std::string answer(std::string_view request);
    bool workers_run();

    Runtime& runtime_;
    std::function<std::string()> const obstacle_;
    std::map<std::uint64_t, std::unique_ptr<Stream>> clients_;
    std::uint64_t accepted_ = 0;
    std::weak_ptr<void const> trial_; // a turn that no worker has taken yet
    std::int64_t trial_begun_ = 0;
};

} // namespace janus::detail
