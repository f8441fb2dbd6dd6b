#include <catch2.hpp>

#include <filesystem>

#include <unistd.h>

#include <janus/system.hpp>

#include <samples.jan.hpp>

#include "../../runtime/wire/wire/two_nodes.hpp"

namespace {

using samples::BooksMsg;

legacy::Ledger ledger_with(janus::String const& account)
{
    legacy::Ledger ledger;
    book(ledger, account, 5);
    return ledger;
}

// Each call of `run` starts a new system on the same SQLite file.
class RestartedBooks {
public:
    ~RestartedBooks() { std::filesystem::remove_all(folder_); }

    template <class F> void run(F use)
    {
        std::filesystem::create_directories(folder_);
        janus::Options options;
        options.workers = 1;
        options.store = folder_ / "store.db";
        janus::ActorSystem system(options);
        use(system.grain<samples::Books>("shop"));
    }

private:
    std::filesystem::path const folder_ =
        std::filesystem::temp_directory_path() / ("janus-mixed-" + std::to_string(::getpid()));
};

std::vector<std::int64_t> totals_of(janus::ActorRef<BooksMsg> books)
{
    std::vector<std::int64_t> totals;
    for (legacy::Ledger const& ledger : books.ask_blocking(BooksMsg::Read{}).unwrap()) {
        totals.push_back(ledger.total);
    }
    return totals;
}

} // namespace

TEST_CASE_METHOD(RestartedBooks, "a C++ class in a grain outlives the system")
{
    // The long name makes the state so large that only its changes are stored.
    auto const account = GENERATE(std::string("cash"), std::string(2000, 'x'));
    run([&](janus::ActorRef<BooksMsg> books) {
        books.send(BooksMsg::Replace{ledger_with(janus::String(account))});
        books.send(BooksMsg::Close{});
        CHECK(totals_of(books) == std::vector<std::int64_t>{5, 5});
        REQUIRE(books.ask_blocking(BooksMsg::Book{"bank", 2}).is_ok());
    });
    run([](auto books) { CHECK(totals_of(books) == std::vector<std::int64_t>{5, 7}); });
}

TEST_CASE_METHOD(RestartedBooks, "a turn fails, and the stored state stays, if `save` throws")
{
    run([](janus::ActorRef<BooksMsg> books) {
        REQUIRE(books.ask_blocking(BooksMsg::Book{"cash", 1}).is_ok());
        CHECK(books.ask_blocking(BooksMsg::Book{"unsavable", 2}).is_error());
    });
    run([](auto books) { CHECK(totals_of(books) == std::vector<std::int64_t>{1}); });
}

TEST_CASE("a stored state is refused with the reason if `load` throws")
{
    janus::StateWriter writer;
    writer.write_record(BooksMsg::Replace{ledger_with("unloadable")});
    janus::StateReader reader(std::string_view(writer.bytes()));
    BooksMsg::Replace read;
    reader.read_record(read);
    CHECK(reader.reason() ==
          "`ledger.archive` cannot be loaded: std::runtime_error: no such account");
}

TEST_CASE("a C++ class in a message crosses to another node")
{
    two_nodes::Pair nodes;
    auto const cross = [&nodes](janus::String const& account) {
        std::string const bytes = nodes.a.send(
            janus::detail::make_envelope<BooksMsg>(BooksMsg::Replace{ledger_with(account)}));
        return nodes.b.receive(bytes, janus::type_info<BooksMsg>::wire);
    };
    janus::detail::Envelope* const envelope = cross("cash");
    REQUIRE(envelope != nullptr);
    auto const message = janus::detail::open_envelope<BooksMsg>(envelope);
    CHECK(janus::as<BooksMsg::Replace>(message).ledger->entries == ledger_with("cash").entries);

    CHECK(cross("unsavable") == nullptr);
    CHECK(nodes.a.reason == "`archive` cannot be saved: std::runtime_error: no such account");
    CHECK(cross("unloadable") == nullptr);
    CHECK(nodes.b.reason == "`archive` cannot be loaded: std::runtime_error: no such account");
}

TEST_CASE("an extern enum declaration does not change how a C++ class stores that enum")
{
    janus::OutputArchive declared;
    declared << legacy::Currency::pound << legacy::Currency::yen;
    janus::OutputArchive numbers;
    numbers << 1 << 2;
    CHECK(declared.bytes() == numbers.bytes());

    legacy::Currency pound{};
    legacy::Currency yen{};
    janus::InputArchive(std::string_view(numbers.bytes())) >> pound >> yen;
    CHECK(pound == legacy::Currency::pound);
    CHECK(yen == legacy::Currency::yen);
}
