#pragma once
// cluster::idle() and cluster::run(): how `main` waits for everybody else. cluster::tree(): what
// there is. In an actor or in `main`.

#include <coroutine>
#include <cstdint>
#include <source_location>

#include <janus/actor_ref.hpp>
#include <janus/detail/message/suspend.hpp>
#include <janus/detail/scheduler/current.hpp>
#include <janus/error.hpp>
#include <janus/list.hpp>
#include <janus/result.hpp>
#include <janus/string.hpp>
#include <janus/task.hpp>
#include <janus/values/time_values.hpp>

namespace janus {

class [[nodiscard]] Idling : detail::Waiter {
public:
    explicit Idling(std::source_location where)
        : Waiter{&Idling::is_ready, false, true}, where_(where)
    {}
    Idling(Idling const&) = delete;
    Idling& operator=(Idling const&) = delete;

    bool await_ready() const noexcept { return false; }
    void await_suspend(std::coroutine_handle<> caller);
    void await_resume();

private:
    static bool is_ready(Waiter const& waiter) noexcept;

    detail::Cell* cell_ = nullptr;
    std::uint8_t before_ = 0; // whether others wait for the cell
    std::source_location where_;
};

class [[nodiscard]] Running : detail::Waiter {
public:
    Running() : Waiter{&Running::is_ready, false, true} {}
    Running(Running const&) = delete;
    Running& operator=(Running const&) = delete;

    bool await_ready() const noexcept { return false; }
    void await_suspend(std::coroutine_handle<> caller);
    void await_resume() noexcept;

private:
    static bool is_ready(Waiter const& waiter) noexcept;

    detail::Cell* cell_ = nullptr;
    std::uint8_t before_ = 0; // whether others wait for the cell
};

// `cluster.Event`.
struct ClusterEvent {
    struct Up { // it is a member
        String node;
        friend bool operator==(Up const&, Up const&) = default;
        template <class Archive> void serialize(Archive& archive, unsigned)
        {
            archive& boost::serialization::make_nvp("node", node);
        }
    };
    struct Draining { // and will leave
        String node;
        friend bool operator==(Draining const&, Draining const&) = default;
        template <class Archive> void serialize(Archive& archive, unsigned)
        {
            archive& boost::serialization::make_nvp("node", node);
        }
    };
    struct Down { // by `shutdown`, `votes`, `proof`, `silence` or `operator`
        String node;
        String reason;
        friend bool operator==(Down const&, Down const&) = default;
        template <class Archive> void serialize(Archive& archive, unsigned)
        {
            archive& boost::serialization::make_nvp("node", node);
            archive& boost::serialization::make_nvp("reason", reason);
        }
    };
    struct Cut { // this node was declared dead, and joins again
        friend bool operator==(Cut const&, Cut const&) = default;
        template <class Archive> void serialize(Archive&, unsigned) {}
    };

    enum class Case : std::uint8_t { Up, Draining, Down, Cut };
    Variant<Up, Draining, Down, Cut> value;

    friend bool operator==(ClusterEvent const&, ClusterEvent const&) = default;
};

template <> struct type_info<ClusterEvent> {
    static constexpr std::string_view name = "ClusterEvent";
    static constexpr std::array<std::string_view, 4> cases{"Up", "Draining", "Down", "Cut"};
};

namespace detail {
Task<Option<String>> node_of(Address actor);
Task<Result<void, Error>> migrate(Address grain, String node);
} // namespace detail

namespace cluster {

// Until no message is queued, no handler is running or suspended, no commit is in flight and no
// restart is pending. `main`, `after` clauses, timers, reminders and tasks are not waited for,
// nor is what other nodes do with the messages that they have got.
inline Idling idle(std::source_location where = std::source_location::current())
{
    return Idling(where);
}

// Until the program is told to end (SIGINT, SIGTERM) or a root supervisor has failed.
inline Running run()
{
    return Running();
}

// The names of the nodes a program runs on. Without options for a cluster it is one node, `local`.
List<String> nodes();

String here();
// The actor, which is on this node, gets `Up` for each member and then every change, until it ends.
void watch(ActorRef<ClusterEvent> const& actor);

// The node of an actor, or the one that a grain's messages go to; it does not wake the grain.
// Nothing if that node is gone, or cannot be found out within five seconds.
template <class M> Task<Option<String>> node_of(ActorRef<M> const& actor)
{
    return detail::node_of(actor.address());
}

// Moves the grain to that node, where it keeps its key and its state. It stays if it is there.
// Fails with `unknown_node`, `not_capable`, `cannot_move` (no grain, or one whose state is not all
// stored) or `busy`, and is usable in every case. A grain that moves itself does so after its turn.
template <class M> Task<Result<void, Error>> migrate(ActorRef<M> const& grain, String const& node)
{
    return detail::migrate(grain.address(), node);
}

// The supervisors with their children, then all other actors, each with its state, one a line.
String tree();

// Puts the grains to sleep whose idle time-out will be over at `now` (or at so many milliseconds
// since 1970): a test need not wait for it.
void sweep(Timestamp now);
void sweep(std::int64_t now_ms);

} // namespace cluster

} // namespace janus
