// The plain C++ version of orders.jan, with Boost.JSON.
#include <cstdio>
#include <string>
#include <vector>

#include <boost/json/src.hpp>

namespace json = boost::json;

struct Item {
    std::string sku;
    long quantity;
    long cents;
};
struct Order {
    long id;
    std::string customer;
    bool paid;
    std::vector<Item> items;
};

static std::string encode(Order const& order)
{
    json::array items;
    for (Item const& item : order.items) {
        items.push_back(
            json::object{{"sku", item.sku}, {"quantity", item.quantity}, {"cents", item.cents}});
    }
    return json::serialize(json::object{{"id", order.id},
                                        {"customer", order.customer},
                                        {"paid", order.paid},
                                        {"items", std::move(items)}});
}

static Order decode(std::string const& text)
{
    json::value const value = json::parse(text);
    Order order{value.at("id").as_int64(),
                std::string(value.at("customer").as_string()),
                value.at("paid").as_bool(),
                {}};
    for (json::value const& item : value.at("items").as_array()) {
        order.items.push_back({std::string(item.at("sku").as_string()),
                               item.at("quantity").as_int64(), item.at("cents").as_int64()});
    }
    return order;
}

int main(int, char** arguments)
{
    long bytes = 0;
    long total = 0;
    for (long i = 0, count = std::stol(arguments[1]); i < count; ++i) {
        Order sent{i, "customer-" + std::to_string(i), i % 3 > 0, {}};
        for (long n = 0; n <= i % 4; ++n) {
            sent.items.push_back({"sku-" + std::to_string(i + n), n + 1, i % 999});
        }
        std::string const text = encode(sent);
        bytes += std::ssize(text);
        if (Order const order = decode(text); order.paid) {
            for (Item const& item : order.items) {
                total += item.quantity * item.cents;
            }
        }
    }
    std::printf("%ld %ld\n", bytes, total);
}
