// This is shop.jan in plain C++, with the standard headers that generated code includes. Messages
// are handled by a direct call, without a mailbox, a thread or a wire format.

#include <algorithm>
#include <array>
#include <atomic>
#include <cmath>
#include <coroutine>
#include <cstdio>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <source_location>
#include <string>
#include <tuple>
#include <variant>
#include <vector>

namespace shop {

struct Line {
    std::string article;
    long count;
    long cents;
};

struct Order {
    std::string customer;
    std::vector<Line> lines;
    bool express = false;

    long sum(std::function<long(Line const&)> const& part) const
    {
        long all = 0;
        for (Line const& line : lines) {
            all += part(line);
        }
        return all;
    }
    long total() const
    {
        return sum([](Line const& line) { return line.count * line.cents; });
    }
    long pieces() const
    {
        return sum([](Line const& line) { return line.count; });
    }
};

struct Cash {};
struct Card {
    long fee;
};
struct Voucher {
    long cents;
};
using Payment = std::variant<Cash, Card, Voucher>;

long to_pay(Order const& order, Payment const& payment)
{
    long const total = order.total();
    long const discount = total > 10000 ? total / 10 : order.pieces() > 5 ? total / 20 : 0;
    long const postage = (390 + (order.pieces() - 1) / 10 * 150) * (order.express ? 2 : 1);
    long const price = total - discount + postage;
    if (auto const* card = std::get_if<Card>(&payment)) {
        return price + card->fee;
    }
    if (auto const* voucher = std::get_if<Voucher>(&payment)) {
        return std::max(price - voucher->cents, 0L);
    }
    return price;
}

std::string money(long cents)
{
    return std::to_string(cents / 100) + " euros and " + std::to_string(cents % 100) + " cents";
}

struct Deliver {
    std::string article;
    long count;
};
struct Buy {
    Order order;
    Payment payment;
    std::function<void(std::string)> reply;
};
struct Takings {
    std::function<void(long)> reply;
};

class Shop {
public:
    void send(std::variant<Deliver, Buy, Takings> message)
    {
        std::visit([this](auto const& one) { handle(one); }, message);
    }

private:
    std::optional<std::string> take_out(Order const& order)
    {
        if (order.lines.empty()) {
            return "Empty";
        }
        for (Line const& line : order.lines) {
            if (stock_[line.article] < line.count) {
                return "SoldOut";
            }
        }
        for (Line const& line : order.lines) {
            stock_[line.article] -= line.count;
        }
        return std::nullopt;
    }
    void handle(Deliver const& message) { stock_[message.article] += message.count; }
    void handle(Takings const& message) { message.reply(takings_); }
    void handle(Buy const& message)
    {
        if (auto const error = take_out(message.order)) {
            return message.reply("refused: " + *error);
        }
        long const paid = to_pay(message.order, message.payment);
        takings_ += paid;
        std::string text = message.order.customer + "\n";
        for (Line const& line : message.order.lines) {
            text +=
                std::to_string(line.count) + " " + line.article + ": " + money(line.cents) + "\n";
        }
        message.reply(text + money(paid));
    }

    std::map<std::string, long> stock_;
    long takings_ = 0;
};

void open_for_a_day()
{
    auto const shop = std::make_shared<Shop>();
    shop->send(Deliver{"tea", 12});
    shop->send(Deliver{"cup", 3});
    long count = 2;
    for (std::string const customer : {"ann", "bob", "eve"}) {
        Order const order{customer, {{"tea", count, 450}, {"cup", 1, 900}}};
        shop->send(Buy{order, Card{20}, [](std::string text) { std::puts(text.c_str()); }});
        count *= 2;
    }
    shop->send(Takings{[](long cents) { std::puts(money(cents).c_str()); }});
}

} // namespace shop
