// The application's own Asio, which has other settings than that of Janus, and its own Boost.JSON.

#include <cstdint>
#include <utility>

#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/json/src.hpp>

extern "C" std::int32_t use_own_libraries()
{
    namespace asio = boost::asio;
    asio::io_context context;
    asio::ip::tcp::acceptor const unopened(context);
    asio::steady_timer timer(context, std::chrono::seconds(0));
    std::size_t count = 0;
    timer.async_wait([&](auto) { count = boost::json::parse("[4, 5, 6]").as_array().size(); });
    context.run();
    return static_cast<std::int32_t>(count);
}
