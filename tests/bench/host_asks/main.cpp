// host_asks [ASKS [ROUNDS]] compares the asks of a host's thread with those of Janus code. All go
// to one grain in an SQLite file in the current folder, with 200 in flight. It prints the medians
// of the process's CPU time and of its disk syncs. The target for both is 1.2 times those of Janus
// code.
#include <asks.jan.hpp>

#include <algorithm>
#include <condition_variable>
#include <cstdio>
#include <ctime>
#include <deque>
#include <filesystem>
#include <mutex>

#include <sys/syscall.h>
#include <unistd.h>

#include <janus/future.hpp>

namespace {

using Counter = janus::ActorRef<asks::CounterMsg>;
using Count = janus::Result<std::int64_t>;

constexpr std::int64_t in_flight = 200;
constexpr janus::Duration timeout = janus::seconds(60);

std::atomic<long> syncs{0};

void from_janus(janus::ActorSystem& system, Counter counter, std::int64_t count)
{
    system.run([&] { return asks::ask_from_janus(counter, count, in_flight); });
}

// The thread sleeps until replies have arrived, and then replaces all of them with new asks.
void with_callbacks(janus::ActorSystem&, Counter counter, std::int64_t count)
{
    std::mutex lock;
    std::condition_variable has_replies;
    std::int64_t replies = 0;
    auto const on_reply = [&](Count const& reply) {
        reply.unwrap();
        std::lock_guard const guard(lock);
        ++replies;
        has_replies.notify_one();
    };
    for (std::int64_t sent = 0, seen = 0; seen < count;) {
        for (; sent < std::min(seen + in_flight, count); ++sent) {
            counter.ask(asks::CounterMsg::Increment{}, on_reply, timeout);
        }
        std::unique_lock guard(lock);
        has_replies.wait(guard, [&] { return replies > seen; });
        seen = replies;
    }
}

void with_futures(janus::ActorSystem&, Counter counter, std::int64_t count)
{
    std::deque<std::future<Count>> open;
    for (std::int64_t sent = 0; sent < count || !open.empty(); open.pop_front()) {
        for (; sent < count && std::ssize(open) < in_flight; ++sent) {
            open.push_back(janus::ask_future(counter, asks::CounterMsg::Increment{}, timeout));
        }
        open.front().get().unwrap();
    }
}

struct Caller {
    char const* name;
    void (*run)(janus::ActorSystem&, Counter, std::int64_t);
    std::vector<double> cpu_seconds = {};
    std::vector<double> sync_counts = {};
};

void measure(Caller& caller, std::int64_t count)
{
    std::filesystem::path const folder = "host_asks." + std::to_string(getpid());
    std::filesystem::create_directory(folder);
    {
        janus::Options options;
        options.store = (folder / "store.db").string();
        janus::ActorSystem system{options};
        Counter const counter = system.grain<asks::Counter>("one");
        counter.ask_blocking(asks::CounterMsg::Increment{}, timeout).unwrap();
        long const syncs_before = syncs;
        std::clock_t const start = std::clock();
        caller.run(system, counter, count);
        caller.cpu_seconds.push_back(static_cast<double>(std::clock() - start) / CLOCKS_PER_SEC);
        caller.sync_counts.push_back(static_cast<double>(syncs - syncs_before));
        if (counter.ask_blocking(asks::CounterMsg::Increment{}, timeout).unwrap() != count + 2) {
            janus::panic_with("the grain has missed an ask");
        }
    }
    std::filesystem::remove_all(folder);
}

double median(std::vector<double> values)
{
    std::ranges::sort(values);
    return values[values.size() / 2];
}

} // namespace

// SQLite calls these two instead of the C library's.
extern "C" int fsync(int file)
{
    ++syncs;
    return static_cast<int>(syscall(SYS_fsync, file));
}

extern "C" int fdatasync(int file)
{
    ++syncs;
    return static_cast<int>(syscall(SYS_fdatasync, file));
}

int main(int argc, char** argv)
{
    std::int64_t const count = (argc > 1 ? std::atoll(argv[1]) : 100'000) / in_flight * in_flight;
    std::array callers{Caller{"Janus code", from_janus}, Caller{"callbacks", with_callbacks},
                       Caller{"futures", with_futures}};
    for (int round = 0; round < (argc > 2 ? std::atoi(argv[2]) : 7); ++round) {
        for (Caller& caller : callers) {
            measure(caller, count);
        }
    }
    for (Caller const& caller : callers) {
        double const cpu = median(caller.cpu_seconds), synced = median(caller.sync_counts);
        std::printf("%-10s  %6.3f s of CPU (%.2f times)  %6.0f syncs (%.2f times)\n", caller.name,
                    cpu, cpu / median(callers[0].cpu_seconds), synced,
                    synced / median(callers[0].sync_counts));
    }
}
