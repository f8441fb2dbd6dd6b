#include "jwt/key_cache.hpp"

#include <map>

#include "net/connection.hpp"
#include "node/component.hpp"
#include "node/node.hpp"
#include "task/until.hpp"

namespace janus::detail {

namespace {

// Anyone can send a token with an unknown key, so such tokens cause only one download in this time.
constexpr std::int64_t unknown_key_pause_ms = 10'000;
// After a failed download, the next one waits this long. A node without keys is in more of a hurry.
constexpr std::int64_t retry_with_keys_ms = 10'000;
constexpr std::int64_t retry_without_keys_ms = 1'000;
// While the issuer cannot be reached, its keys stay in use for this long after their time.
constexpr std::int64_t stale_keys_ms = 3'600'000;

} // namespace

// The keys of one issuer. At most one caller downloads them at a time. Any actor may use the
// object.
class CachedKeys {
public:
    struct Snapshot {
        Option<List<JwtKey>> keys; // null if there are none, or if they are too old to be used
        Option<JwtError> failure;  // of the latest download
        std::uint64_t downloads = 0;
        bool is_due = false; // whether the caller should renew the keys
    };

    explicit CachedKeys(Runtime& runtime) : runtime_(runtime) {}

    Snapshot snapshot()
    {
        LockGuard const guard(lock_);
        Deadline const time = runtime_.elapsed_milliseconds();
        return {time < usable_until_ ? keys_ : Option<List<JwtKey>>(), failure_, downloads_,
                time >= renew_at_ && !running_};
    }

    // Waits until a download has ended since `seen`, and performs it unless another caller does.
    // Returns at once if it is too early for a download.
    Task<> renew(KeySource const& source, std::uint64_t seen)
    {
        while (std::optional<Download> const next = claim(seen)) {
            if (next->is_ours) {
                AtExit const claimed(nullptr, [this](void*) { release(); });
                auto downloading = download(source);
                co_await downloading;
            } else {
                auto waiting = next->ended.wait(no_deadline, WaitsFor::server);
                co_await waiting;
            }
        }
    }

    bool is_obsolete()
    {
        LockGuard const guard(lock_);
        return !running_ && runtime_.elapsed_milliseconds() >= std::max(usable_until_, renew_at_);
    }

private:
    struct Download {
        Completion<Unit> ended;
        bool is_ours;
    };

    std::optional<Download> claim(std::uint64_t seen)
    {
        LockGuard const guard(lock_);
        if (downloads_ != seen) {
            return std::nullopt;
        }
        if (running_) {
            return Download{*running_, false};
        }
        if (runtime_.elapsed_milliseconds() < std::min(renew_at_, early_renewal_at_)) {
            return std::nullopt;
        }
        return Download{running_.emplace(), true};
    }

    // This also runs if the downloading caller is cancelled or killed. A waiter then takes over.
    void release()
    {
        lock_.lock();
        auto const notify = running_->callback();
        running_.reset();
        lock_.unlock();
        notify(Unit{});
    }

    Task<> download(KeySource const& source)
    {
        try {
            auto downloading = download_keys(source);
            List<JwtKey> const keys = co_await downloading;
            on_downloaded(keys, source.options.cache);
        } catch (JwtError const& error) {
            runtime_.warn("jwt: " + error.message().to_std());
            on_failed(error);
        }
    }

    void on_downloaded(List<JwtKey> const& keys, Duration cache)
    {
        LockGuard const guard(lock_);
        Deadline const time = runtime_.elapsed_milliseconds();
        if (time < renew_at_) {
            early_renewal_at_ = time + unknown_key_pause_ms;
        }
        keys_ = keys;
        failure_ = none;
        renew_at_ = time + std::max<std::int64_t>(cache.millis(), 0);
        usable_until_ = renew_at_ + stale_keys_ms;
        ++downloads_;
    }

    void on_failed(JwtError const& error)
    {
        LockGuard const guard(lock_);
        Deadline const time = runtime_.elapsed_milliseconds();
        failure_ = error;
        early_renewal_at_ =
            time + (time < usable_until_ ? retry_with_keys_ms : retry_without_keys_ms);
        renew_at_ = std::max(renew_at_, early_renewal_at_);
        ++downloads_;
    }

    Runtime& runtime_;
    Lock lock_;
    List<JwtKey> keys_;
    Option<JwtError> failure_;
    std::uint64_t downloads_ = 0; // that have succeeded or failed
    Deadline renew_at_ = 0;
    Deadline early_renewal_at_ = 0; // from when an unknown key may cause a download
    Deadline usable_until_ = 0;
    std::optional<Completion<Unit>> running_;
};

namespace {

class KeyCaches {
public:
    std::shared_ptr<CachedKeys> find_or_add(Runtime& runtime, KeySource const& source)
    {
        JwtRemoteOptions const& options = source.options;
        Name const name{source.issuer, options.jwks, options.tls, options.algorithms,
                        options.cache};
        LockGuard const guard(lock_);
        if (auto const known = caches_.find(name); known != caches_.end()) {
            return known->second;
        }
        if (caches_.size() >= next_sweep_) {
            std::erase_if(caches_, [](auto const& entry) { return entry.second->is_obsolete(); });
            next_sweep_ = 2 * caches_.size();
        }
        return caches_.emplace(name, std::make_shared<CachedKeys>(runtime)).first->second;
    }

private:
    using Name = std::tuple<String, String, String, List<String>, Duration>;

    Lock lock_;
    std::map<Name, std::shared_ptr<CachedKeys>> caches_;
    std::size_t next_sweep_ = 0;
};

class JwtModule final : public NodeModule {
public:
    explicit JwtModule(Node& node) : node_(node) {}

    void start(NodeStage stage) override
    {
        if (stage == NodeStage::objects) {
            node_.runtime().slots.emplace<KeyCaches>();
        }
    }

private:
    Node& node_;
};

} // namespace

// The component has no component.cpp, so that the linker keeps it only in a program that uses it.
JANUS_COMPONENT(jwt)
{
    add_component({.name = "jwt", .level = 3, .make_module = &construct_module<JwtModule>});
}

Task<std::string> check_with_remote_keys(KeySource const& source, ReceivedToken const& token)
{
    Runtime& runtime = *current_cell().runtime;
    std::shared_ptr<CachedKeys> const cache = runtime.get<KeyCaches>().find_or_add(runtime, source);
    CachedKeys::Snapshot const before = cache->snapshot();
    std::string problem = before.keys ? token.signature_problem(*before.keys) : "there are no keys";
    if (problem.empty() && !before.is_due) {
        co_return problem;
    }
    auto renewing = cache->renew(source, before.downloads);
    co_await renewing;
    CachedKeys::Snapshot const after = cache->snapshot();
    if (after.keys && after.downloads != before.downloads) {
        problem = token.signature_problem(*after.keys);
    }
    if (!problem.empty() && after.failure) { // The token may have a key that we could not fetch.
        throw *after.failure;
    }
    co_return problem;
}

} // namespace janus::detail
