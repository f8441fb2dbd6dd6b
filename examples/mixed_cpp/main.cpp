// A C++ program that keeps its stock and its trucks in actors written in Janus. It talks to them
// from a plain thread and from an Asio coroutine, and saves a Janus value with Boost.Serialization.
//
// expect: Rotterdam: 12 crates came in
// expect: took 5: yes, took 50: no, left: 7
// expect: read from a Boost archive: Delivery { town: "Delft", items: {"crates": 5} }
// expect: the truck drives 15 km, last to Delft
#include <warehouse/stock.jan.hpp>

#include <chrono>
#include <sstream>

#include <boost/archive/text_iarchive.hpp>
#include <boost/archive/text_oarchive.hpp>
#include <boost/asio/io_context.hpp>

#include <janus/asio.hpp>
#include <janus/boost_archives.hpp>

namespace {

namespace asio = boost::asio;
using namespace warehouse::stock;

constexpr auto timeout = janus::seconds(5);

asio::io_context network;

// tell() queues a message and returns; ask_blocking() waits for the reply.
void take_crates(janus::ActorRef<StockMsg> stock)
{
    stock.tell(StockMsg::Add{"crates", 12});
    bool const taken = stock.ask_blocking(StockMsg::Take{"crates", 5}, timeout).is_ok();
    bool const too_many = stock.ask_blocking(StockMsg::Take{"crates", 50}, timeout).is_ok();
    auto const left = stock.ask_blocking(StockMsg::level{"crates", {}}, timeout).unwrap();
    janus::println("took 5: ", taken ? "yes" : "no", ", took 50: ", too_many ? "yes" : "no",
                   ", left: ", left);
}

// Generated types and Janus's collections work with Boost's text, binary and XML archives.
Delivery through_boost(Delivery const& delivery)
{
    std::stringstream file;
    boost::archive::text_oarchive(file) << delivery;
    Delivery loaded;
    boost::archive::text_iarchive(file) >> loaded;
    janus::println("read from a Boost archive: ", loaded);
    return loaded;
}

// An Asio coroutine awaits a grain, and its thread is free for other work meanwhile.
asio::awaitable<void> dispatch(janus::ActorRef<TruckMsg> truck, Delivery delivery)
{
    TruckMsg::Load const load{delivery};
    auto const loaded = co_await janus::async_ask(truck, load, timeout);
    loaded.unwrap();

    TruckMsg::route const question{};
    auto const reply = co_await janus::async_ask(truck, question, timeout);
    warehouse::Route const route = reply.unwrap();
    janus::println("the truck drives ", route.km(), " km, last to ", route.towns().back());
}

// A timer takes the place of a call to a map service.
asio::awaitable<std::int64_t> ask_map_service(std::string town)
{
    asio::steady_timer latency(co_await asio::this_coro::executor, std::chrono::milliseconds(1));
    co_await latency.async_wait(asio::use_awaitable);
    co_return town == "Delft" ? 15 : 100;
}

} // namespace

// In the other direction, the grain awaits an Asio coroutine.
janus::Task<std::int64_t> warehouse::distance_to(janus::String town)
{
    return janus::await_asio(network.get_executor(), ask_map_service(town.to_std()));
}

int main(int argc, char** argv)
{
    janus::ActorSystem system{janus::Options::from_command_line(argc, argv)};
    take_crates(system.spawn<Stock>("Rotterdam"));

    // The route is stored, so it grows with each run unless you pass `--store memory`.
    Delivery const delivery = through_boost(Delivery{"Delft", {{"crates", 5}}});
    asio::co_spawn(network, dispatch(system.grain<Truck>("NL-42"), delivery),
                   [](std::exception_ptr failure) {
                       if (failure) {
                           std::rethrow_exception(failure);
                       }
                   });
    network.run();
}
