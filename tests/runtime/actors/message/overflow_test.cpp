// Tests a mailbox that keeps only the newest messages, while many threads send to it faster than
// its actor can receive.

#include <catch2.hpp>

#include <algorithm>
#include <atomic>
#include <functional>
#include <thread>
#include <utility>
#include <vector>

#include <janus/actor.hpp>
#include <janus/system.hpp>

#include "../actor/two_workers.hpp"

namespace overflow_test {

struct NewsMsg {
    struct Item {
        std::int64_t sender;
        std::int64_t number;
        template <class Archive> void serialize(Archive& archive, unsigned)
        {
            archive& boost::serialization::make_nvp("sender", sender);
            archive& boost::serialization::make_nvp("number", number);
        }
    };
    enum class Case : std::uint8_t { Item };
    janus::Variant<Item> value;
};

constexpr std::size_t senders = 4;
constexpr std::int64_t end_of_flood = -1; // the number of the message that follows all others
std::atomic<bool> has_read_end{false};

struct Seen {
    // The last number that was received from each sender.
    std::vector<std::int64_t> last = std::vector<std::int64_t>(senders, -1);
    std::int64_t out_of_order = 0;
};

// An actor with a mailbox of the given capacity, which checks the order of each sender's messages.
template <std::uint32_t capacity> class Reader {
public:
    explicit Reader(Seen* seen_) : seen(seen_) {}

    janus::Behaviour run(janus::Mailbox<NewsMsg>& inbox)
    {
        for (;;) {
            NewsMsg& message = co_await inbox.next();
            auto const item = janus::as<NewsMsg::Item>(message);
            if (item.number == end_of_flood) {
                has_read_end = true;
                has_read_end.notify_one();
                continue;
            }
            std::int64_t& last = seen->last[static_cast<std::size_t>(item.sender)];
            seen->out_of_order += item.number > last ? 0 : 1;
            last = item.number;
            auto giving_way = janus::yield();
            co_await giving_way;
        }
    }

private:
    Seen* const seen;
};

// Runs when an Echo is destroyed.
std::function<void()> on_echo_destroyed;

struct EchoMsg {
    struct Echo {
        explicit Echo(bool is_live_ = false) : is_live(is_live_) {}
        Echo(Echo const& other) noexcept : is_live(std::exchange(other.is_live, false)) {}
        Echo& operator=(Echo const&) = default;
        ~Echo()
        {
            if (is_live) {
                on_echo_destroyed();
            }
        }
        template <class Archive> void serialize(Archive&, unsigned) {}

        mutable bool is_live; // only the last copy is live
    };
    enum class Case : std::uint8_t { Echo };
    janus::Variant<Echo> value;
};

// Runs a function for each message, and yields in the middle of the message.
class EchoReader {
public:
    explicit EchoReader(std::function<void()>* handle_) : handle(handle_) {}

    janus::Behaviour run(janus::Mailbox<EchoMsg>& inbox)
    {
        for (;;) {
            co_await inbox.next();
            (*handle)();
            auto yielding = janus::yield();
            co_await yielding;
        }
    }

private:
    std::function<void()>* const handle;
};

} // namespace overflow_test

template <> struct janus::actor_traits<overflow_test::EchoReader> {
    using message = overflow_test::EchoMsg;
    static constexpr std::string_view name = "overflow_test.EchoReader";
    static constexpr janus::MailboxOptions mailbox{1, 1 << 20, janus::MailboxPolicy::drop_oldest};
};
template <> struct janus::type_info<overflow_test::EchoMsg> {
    static constexpr std::string_view name = "EchoMsg";
    static constexpr std::array<std::string_view, 1> cases{"Echo"};
};

template <std::uint32_t size> struct janus::actor_traits<overflow_test::Reader<size>> {
    using message = overflow_test::NewsMsg;
    static constexpr std::string_view name = "overflow_test.Reader";
    static constexpr janus::MailboxOptions mailbox{size, 1 << 20,
                                                   janus::MailboxPolicy::drop_oldest};
};
template <> struct janus::type_info<overflow_test::NewsMsg> {
    static constexpr std::string_view name = "NewsMsg";
    static constexpr std::array<std::string_view, 1> cases{"Item"};
};

namespace {

using overflow_test::NewsMsg;
using overflow_test::senders;

template <std::uint32_t capacity> overflow_test::Seen read_flood(std::int64_t items)
{
    overflow_test::Seen seen;
    janus::ActorSystem system{two_workers()};
    auto reader = system.spawn<overflow_test::Reader<capacity>>(&seen);
    std::vector<std::thread> threads;
    for (std::size_t sender = 0; sender < senders; ++sender) {
        threads.emplace_back([&reader, sender, items] {
            for (std::int64_t number = 0; number < items; ++number) {
                static_cast<void>(
                    reader.try_send(NewsMsg::Item{static_cast<std::int64_t>(sender), number}));
            }
        });
    }
    for (std::thread& thread : threads) {
        thread.join();
    }
    // On an overloaded machine, `stop` could take a single slow turn for a stuck actor.
    overflow_test::has_read_end = false;
    static_cast<void>(reader.try_send(NewsMsg::Item{0, overflow_test::end_of_flood}));
    overflow_test::has_read_end.wait(false);
    system.stop();
    return seen;
}

} // namespace

TEST_CASE("a flooded mailbox keeps each sender's remaining messages in order", "[mailbox]")
{
    constexpr std::int64_t items = 20'000;
    auto const small = read_flood<senders>(items);
    CHECK(small.out_of_order == 0);
    // The last message of all is never dropped, because the mailbox keeps the newest messages.
    CHECK(std::count(small.last.begin(), small.last.end(), items - 1) >= 1);
    auto const large = read_flood<1'000>(items);
    CHECK(large.out_of_order == 0);
    CHECK(std::count(large.last.begin(), large.last.end(), items - 1) >= 1);
}

// Each message that the reader drops causes the next one, as if a sender were always faster.
TEST_CASE("an actor handles messages while its mailbox keeps overflowing", "[mailbox]")
{
    using Echo = overflow_test::EchoMsg::Echo;
    constexpr int flood_size = 1'000;
    int sent = 0;
    int sent_before_second_message = 0;
    std::atomic<int> handled{0};
    std::function<void()> handle;
    janus::ActorSystem system{two_workers()};
    auto reader = system.spawn<overflow_test::EchoReader>(&handle);
    bool is_sending = false;
    overflow_test::on_echo_destroyed = [&] {
        if (handled < 2 && sent < flood_size && !std::exchange(is_sending, true)) {
            ++sent;
            static_cast<void>(reader.try_send(Echo(true)));
            is_sending = false;
        }
    };
    handle = [&] {
        if (handled == 0) {
            static_cast<void>(reader.try_send(Echo(true)));
            static_cast<void>(reader.try_send(Echo(true)));
        } else if (handled == 1) {
            sent_before_second_message = sent;
        }
        ++handled;
        handled.notify_one();
    };
    static_cast<void>(reader.try_send(Echo(false)));
    handled.wait(0);
    handled.wait(1);
    system.stop();
    overflow_test::on_echo_destroyed = nullptr;
    CHECK(sent_before_second_message > 0);
    CHECK(sent_before_second_message < 10);
}
