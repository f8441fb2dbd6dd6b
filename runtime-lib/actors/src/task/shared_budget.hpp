#pragma once
// Divides a node's limited resources fairly among the clients that it serves. SharedBudget decides
// which client loses at the limit, and ServedClients finds the client to charge.

#include <algorithm>
#include <atomic>
#include <cstdint>
#include <functional>
#include <limits>
#include <map>
#include <memory>
#include <random>
#include <utility>
#include <vector>

#include <janus/detail/message/envelope.hpp>
#include <janus/detail/message/reply_slot.hpp>

#include "message/runtime.hpp"
#include "seams/lock.hpp"
#include "values/assertion.hpp"
#include "values/client_id.hpp"

namespace janus::detail {

// SharedBudget divides a limited resource among clients. Below the limit it grants every request.
// At the limit it takes from the client that holds the most, and not from the client that comes
// last, so that no client can lock the others out. Any thread may use it.
class SharedBudget {
public:
    class Share;
    /// The time in milliseconds since which a share has made no progress. It is in the future while
    /// the share is in use.
    using IdleSince = std::atomic<std::int64_t>;

    /// The result of `Share::try_resize`.
    struct Outcome {
        bool is_granted = true;
        /// The client of each share that was evicted, and then the requester if it was refused.
        std::vector<ClientId> losers = {};
    };

    /// Each eviction compares at most `max_candidates` shares, which are a random sample if there
    /// are more. That finds the largest client only if all shares have about the same size.
    explicit SharedBudget(std::size_t max_candidates = std::numeric_limits<std::size_t>::max())
        : max_candidates_(max_candidates)
    {}

private:
    // A new connection needs this long to send its first request.
    static constexpr std::int64_t idle_after_ms = 50;
    // A share that has been idle for this long is evicted first, however little its client holds.
    static constexpr std::int64_t unused_after_ms = 10'000;

    enum class State : std::uint8_t { pinned, evictable, evicted };
    // Among the shares of equally large clients, the later cases lose first.
    enum class Standing : std::uint8_t { pinned, in_use, requesting, idle };

    // The share with the greatest rank loses.
    struct Rank {
        bool is_unused;
        std::size_t site_amount;
        std::size_t client_amount;
        Standing standing;
        std::int64_t idle_ms;

        friend auto operator<=>(Rank const&, Rank const&) = default;
    };
    struct Usage {
        std::size_t amount = 0;
        std::size_t shares = 0;
    };
    using Usages = std::map<ClientId, Usage>;
    using Evictions = std::vector<std::function<void()>>;

public:
    /// The part of a budget that one connection, message or job holds. It is empty at first, and is
    /// released by the destructor. One thread may use it at a time.
    class Share {
    public:
        Share(std::shared_ptr<SharedBudget> budget, ClientId client) : budget_(std::move(budget))
        {
            LockGuard const guard(budget_->lock_);
            index_ = budget_->shares_.size();
            budget_->shares_.push_back(this);
            attach(client);
        }
        Share(Share const&) = delete;
        Share& operator=(Share const&) = delete;
        ~Share()
        {
            LockGuard const guard(budget_->lock_);
            budget_->evicted_ -= is_evicted() ? amount_ : 0;
            budget_->total_ -= amount_;
            detach();
            budget_->shares_.back()->index_ = index_;
            budget_->shares_[index_] = budget_->shares_.back();
            budget_->shares_.pop_back();
        }

        /// Lets the budget evict this share. `evict` runs at most once, on any thread and possibly
        /// after the destructor, and must make the holder release the share. `idle_since` must
        /// outlive the share, or be null for a share that is always in use.
        void allow_eviction(std::function<void()> evict, IdleSince const* idle_since)
        {
            LockGuard const guard(budget_->lock_);
            JANUS_ASSERT(state_ == State::pinned);
            state_ = State::evictable;
            evict_ = std::move(evict);
            idle_since_ = idle_since;
        }
        /// Prevents the eviction of this share. Returns false if it has been evicted already.
        bool try_pin()
        {
            LockGuard const guard(budget_->lock_);
            state_ = is_evicted() ? State::evicted : State::pinned;
            return !is_evicted();
        }
        bool is_evicted() const { return state_ == State::evicted; }

        /// Charges this share to another client from now on.
        void move_to(ClientId client)
        {
            LockGuard const guard(budget_->lock_);
            detach();
            attach(client);
        }

        /// Sets the size of this share, and evicts other shares if the total exceeds `limit`. A
        /// refusal leaves the size unchanged. A share that is alone may exceed the limit.
        Outcome try_resize(std::size_t amount, std::size_t limit, std::int64_t now_ms)
        {
            Outcome outcome;
            Evictions evictions;
            if (LockGuard const guard(budget_->lock_); is_evicted()) {
                outcome.is_granted = false;
            } else {
                std::size_t const before = amount_;
                set_amount(amount);
                if (amount > before && budget_->shares_.size() > 1 &&
                    !budget_->try_free(*this, amount - before, limit, now_ms, outcome, evictions)) {
                    set_amount(before);
                    outcome.is_granted = false;
                    outcome.losers.push_back(client_->first);
                }
            }
            for (auto const& evict : evictions) {
                evict();
            }
            return outcome;
        }

    private:
        friend SharedBudget;

        void set_amount(std::size_t amount)
        {
            for (std::size_t* const sum :
                 {&budget_->total_, &site_->second.amount, &client_->second.amount}) {
                *sum = *sum - amount_ + amount;
            }
            amount_ = amount;
        }
        void attach(ClientId client)
        {
            site_ = budget_->sites_.try_emplace(client.site()).first;
            client_ = budget_->clients_.try_emplace(client).first;
            for (Usage* const usage : {&site_->second, &client_->second}) {
                usage->amount += amount_;
                ++usage->shares;
            }
        }
        void detach()
        {
            for (auto const& [usages, usage] :
                 {std::pair{&budget_->sites_, site_}, std::pair{&budget_->clients_, client_}}) {
                usage->second.amount -= amount_;
                if (--usage->second.shares == 0) {
                    usages->erase(usage);
                }
            }
        }

        std::shared_ptr<SharedBudget> const budget_;
        // The budget's lock protects the changes of all other members.
        std::atomic<State> state_{State::pinned};
        std::size_t index_ = 0; // in `shares_` of the budget
        std::size_t amount_ = 0;
        Usages::iterator site_;
        Usages::iterator client_;
        IdleSince const* idle_since_ = nullptr;
        std::function<void()> evict_;
    };

    /// Evicts a batch of idle shares, for a shortage that the budget itself does not measure.
    /// Returns the client of each.
    std::vector<ClientId> evict_idle(std::int64_t now_ms)
    {
        std::vector<ClientId> losers;
        Evictions evictions;
        {
            LockGuard const guard(lock_);
            std::multimap<Rank, Share*, std::greater<>> idle;
            for (Share* const share : shares_) {
                if (Rank const rank = rank_of(*share, now_ms); rank.standing == Standing::idle) {
                    idle.emplace(rank, share);
                }
            }
            // The batch is large enough to pay for the search.
            std::size_t const batch = 8 + idle.size() / 8;
            for (auto next = idle.begin(); next != idle.end() && losers.size() < batch; ++next) {
                losers.push_back(next->second->client_->first);
                evictions.push_back(mark_evicted(*next->second));
            }
        }
        for (auto const& evict : evictions) {
            evict();
        }
        return losers;
    }

private:
    // The caller of these methods holds `lock_`.
    static Rank rank_of(Share const& share, std::int64_t now_ms)
    {
        Rank rank{/*is_unused=*/false, share.site_->second.amount, share.client_->second.amount,
                  share.state_ == State::evictable ? Standing::in_use : Standing::pinned,
                  /*idle_ms=*/0};
        if (rank.standing == Standing::in_use && share.idle_since_ != nullptr) {
            if (std::int64_t const since = *share.idle_since_; since < now_ms - idle_after_ms) {
                rank.standing = Standing::idle;
                rank.idle_ms = now_ms - since;
                rank.is_unused = rank.idle_ms > unused_after_ms;
            }
        }
        return rank;
    }

    Share& choose_loser(Share& requester, std::int64_t now_ms)
    {
        Share* loser = &requester;
        Rank greatest{/*is_unused=*/false, requester.site_->second.amount,
                      requester.client_->second.amount, Standing::requesting, /*idle_ms=*/0};
        bool const samples = shares_.size() > max_candidates_;
        for (std::size_t i = 0; i < std::min(shares_.size(), max_candidates_); ++i) {
            Share* const share = shares_[samples ? random_() % shares_.size() : i];
            if (share == &requester || share->is_evicted()) {
                continue;
            }
            if (Rank const rank = rank_of(*share, now_ms); rank > greatest) {
                greatest = rank;
                loser = share;
            }
        }
        return *loser;
    }

    // Pinned and evicted shares are released only when their work ends. Other clients need not wait
    // for that, unless the total has reached twice the limit.
    bool try_free(Share& requester, std::size_t growth, std::size_t limit, std::int64_t now_ms,
                  Outcome& outcome, Evictions& evictions)
    {
        if (total_ > limit && total_ - limit > limit) {
            return false;
        }
        for (std::size_t freed = 0; freed < growth && total_ - evicted_ > limit;) {
            Share& loser = choose_loser(requester, now_ms);
            if (&loser == &requester || loser.state_ == State::pinned) {
                return &loser != &requester;
            }
            freed += loser.amount_;
            outcome.losers.push_back(loser.client_->first);
            evictions.push_back(mark_evicted(loser));
        }
        return true;
    }

    std::function<void()> mark_evicted(Share& share);

    std::size_t const max_candidates_;
    Lock lock_;
    std::vector<Share*> shares_;
    Usages sites_;
    Usages clients_;
    std::size_t total_ = 0;
    std::size_t evicted_ = 0; // the part of `total_` whose holders have been told to release it
    std::minstd_rand random_; // has a fixed seed, so that simulations are repeatable
};

inline std::function<void()> SharedBudget::mark_evicted(Share& share)
{
    JANUS_ASSERT(share.state_ == State::evictable);
    share.state_ = State::evicted;
    evicted_ += share.amount_;
    return std::move(share.evict_);
}

// ServedClients records which client an actor or a task serves, so that work further down its call
// chain can be charged to that client. It is in the slots of every node that has the component
// `net`. Any thread may use it.
class ServedClients {
    using Key = std::pair<Cell const*, std::uint32_t>; // a cell and its generation

public:
    /// Records, for as long as this object lives, that a local actor serves the client.
    class Entry {
    public:
        Entry(ServedClients& all, Address actor, ClientId client)
            : all_(all), key_(actor.cell, actor.generation)
        {
            LockGuard const guard(all_.lock_);
            all_.clients_[key_] = client;
        }
        Entry(Entry const&) = delete;
        Entry& operator=(Entry const&) = delete;
        ~Entry()
        {
            LockGuard const guard(all_.lock_);
            all_.clients_.erase(key_);
        }

    private:
        ServedClients& all_;
        Key const key_;
    };

    /// Returns the client of the cell or of its nearest caller on this node, or the default value
    /// if there is none. Call it in the cell's turn.
    static ClientId client_of(Cell const& cell)
    {
        ServedClients* const all = cell.runtime->find<ServedClients>();
        if (all == nullptr) {
            return {};
        }
        LockGuard const guard(all->lock_);
        auto found = all->clients_.find({&cell, address_of(cell).generation});
        for (ReplySlot const* request = request_slot(cell.request);
             found == all->clients_.end() && request != nullptr; request = request->parent) {
            found = all->clients_.find({request->waiter, request->waiter_generation});
        }
        return found != all->clients_.end() ? found->second : ClientId();
    }

private:
    Lock lock_;
    std::map<Key, ClientId> clients_;
};

} // namespace janus::detail
