#pragma once
// A store cannot take a request back, and may keep it for as long as a table is locked or a disk
// hangs. RequestLimit bounds the memory of the requests whose callers can give up and send more.
// Any thread may use it, and the requests may outlive it.

#include <atomic>
#include <cstddef>
#include <functional>
#include <memory>
#include <utility>

namespace janus::detail {

class RequestLimit {
public:
    /// Returns false if the weights of the open requests have reached `limit`. Otherwise it adds
    /// this request, which stays open until `done` and its copies have been destroyed.
    template <class Result>
    bool try_add(std::function<void(Result)>& done, std::size_t limit, std::size_t weight = 1)
    {
        if (open_->load() >= limit) {
            return false;
        }
        *open_ += weight;
        std::shared_ptr<void> guard(nullptr, [open = open_, weight](void*) { *open -= weight; });
        done = [guard = std::move(guard), report = std::move(done)](Result result) {
            report(std::move(result));
        };
        return true;
    }

private:
    std::shared_ptr<std::atomic<std::size_t>> open_ = std::make_shared<std::atomic<std::size_t>>(0);
};

} // namespace janus::detail
