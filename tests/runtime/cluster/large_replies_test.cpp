// Tests the replies that wait behind a full link.

#include <array>

#include <catch2.hpp>

#include "../wire/wire/two_nodes.hpp"
#include "activation/grain_host.hpp"
#include "sample_grains.hpp"

namespace large_replies_test {

// Counts its encodings and decodings, which show whether a reply has waited as a value.
struct Page {
    static inline int visits = 0;

    janus::String text;
    janus::ActorRef<wire_sample::PortMsg> author;
    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& boost::serialization::make_nvp("text", text);
        archive& boost::serialization::make_nvp("author", author);
        visits += text.is_empty() ? 0 : 1;
    }
};

struct BookMsg {
    struct Read {
        janus::Reply<Page> reply;
        template <class Archive> void serialize(Archive& archive, unsigned)
        {
            archive& boost::serialization::make_nvp("reply", reply);
        }
    };
    enum class Case : std::uint8_t { Read };
    janus::Variant<Read> value;
};

struct Book {
    explicit Book(Page its_page) : page(std::move(its_page)) {}

    janus::Behaviour run(janus::Mailbox<BookMsg>& inbox)
    {
        for (;;) {
            BookMsg& message = co_await inbox.next();
            janus::as<BookMsg::Read>(message).reply.send(page);
        }
    }

    Page const page;
};

} // namespace large_replies_test

template <> struct janus::type_info<large_replies_test::BookMsg> {
    static constexpr std::string_view name = "large_replies_test.BookMsg";
    static constexpr std::array<std::string_view, 1> cases{"Read"};
    static janus::WireMessage const wire;
};
janus::WireMessage const janus::type_info<large_replies_test::BookMsg>::wire =
    janus::wire_message<large_replies_test::BookMsg>();

template <> struct janus::actor_traits<large_replies_test::Book> {
    using message = large_replies_test::BookMsg;
    static constexpr std::string_view name = "large_replies_test.Book";
};

namespace large_replies_test {

TEST_CASE("a large reply waits for a full link as a value, unless the memory is exhausted",
          "[cluster][memory]")
{
    constexpr int readers = 10;
    constexpr int fitting = 4; // into the link's window
    world_test::Grains sim(1, 2);
    REQUIRE(sim.world.run_until_stable());
    Page page{janus::String(std::string(1 << 20, 'x')), {}};
    auto& guard = janus::detail::host_of(sim.world.node(1).runtime()).memory_guard;
    int expected_replies = readers;
    int expected_visits = 2 * readers;
    SECTION("a plain value is encoded again")
    {
        expected_visits += readers - fitting;
    }
    SECTION("a value with a reference is not")
    {
        page.author = sim.on_node(0, nullptr, 1);
    }
    SECTION("without memory, the reply is dropped")
    {
        guard.poll(sim.world.node(1).runtime().memory_limit_bytes);
        expected_replies = fitting;
        expected_visits = readers + fitting;
    }
    auto const book = sim.world.node(1).spawn<Book>(page);
    sim.world.peers(1).exported().add(book.address());
    janus::ActorRef<BookMsg> const remote(
        janus::detail::Address{&sim.world.peers(0).cell_for(sim.world.peers(1).self()),
                               book.address().generation, book.address().number});

    Page::visits = 0;
    std::array<two_nodes::Caller<Page>, readers> callers;
    for (auto& caller : callers) {
        remote.send(BookMsg::Read{caller.reply()});
    }
    sim.pass(janus::seconds(5));
    CHECK(Page::visits == expected_visits);
    int replies = 0;
    for (auto& caller : callers) {
        REQUIRE(caller.has_reply());
        janus::Result<Page> const result = caller.take();
        CHECK((result.is_ok() ? result.unwrap().text == page.text
                              : janus::error_name(result.error()) == "NoReply"));
        replies += result.is_ok() ? 1 : 0;
    }
    CHECK(replies == expected_replies);
    CHECK(sim.log.has("the memory is exhausted") == (replies != readers));
    guard.poll(0);
}

} // namespace large_replies_test
