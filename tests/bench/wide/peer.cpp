// The peers of library.jan and grains.jan in C++. programs.py describes the arguments and the
// result. Two more forms work on the SQLite database plain.db:
//   peer turn STATEMENT MILLIS   commits the statement, with the number of the turn as ?1
//   peer page                    reads all accounts by their balance, and prints the sum

#include <algorithm>
#include <charconv>
#include <cstdint>
#include <ctime>
#include <deque>
#include <format>
#include <fstream>
#include <functional>
#include <iostream>
#include <map>
#include <numeric>
#include <queue>
#include <ranges>
#include <spanstream>
#include <sstream>
#include <string>
#include <unordered_map>
#include <unordered_set>
#include <vector>

#include <re2/re2.h>
#include <simdjson.h>
#include <sqlite3.h>

namespace {

using Int = std::int64_t;

struct Item {
    std::string sku;
    Int quantity, cents;
};

struct Order {
    Int id;
    std::string customer;
    bool paid;
    std::vector<Item> items;
};

std::vector<std::string> arguments, lines;
std::string text;
std::vector<Int> numbers;
std::vector<Item> items;
sqlite3* database = nullptr;

Int mix(Int sum, Int value)
{
    return (sum * 31 + value) & 0xffffff;
}

Int sum(auto&& range)
{
    return std::ranges::fold_left(range, Int{0}, std::plus{});
}

Int nanos_of(auto work)
{
    for (int batch = 1;; batch *= 2) {
        std::clock_t const begun = std::clock();
        for (int run = 0; run < batch; ++run) {
            auto const result = work();
            asm volatile("" : : "g"(&result) : "memory"); // keeps the optimiser from omitting runs
        }
        Int const micros = std::clock() - begun;
        if (micros >= std::stoi(arguments[2]) * 1000 || batch == 1024) {
            return micros * 1000 / batch;
        }
    }
}

void report(std::string const& name, Int nanos, auto const& checksum)
{
    std::ofstream(name + ".result") << nanos << '\n' << checksum;
}

void bench(std::string const& name, auto work)
{
    if (arguments.empty()) {
        std::cout << name << '\n';
    } else if (arguments[0] == name) {
        auto const checksum = work();
        report(name, nanos_of(work), checksum);
    }
}

void strings()
{
    auto const append = [] {
        std::string all;
        for (std::string const& word : lines) {
            all.append(word).append(",");
        }
        return all;
    };
    bench("strings.append", append);
    bench("strings.append_interpolation", append);
    bench("strings.parse_int", [] {
        return sum(lines | std::views::transform([](std::string const& line) {
                       Int number = 0;
                       std::from_chars(line.data(), line.data() + line.size(), number);
                       return number;
                   }));
    });
    bench("strings.search", [] { return static_cast<Int>(text.find("the end")); });
    RE2 const address(R"(^https://[a-z]+\.example/\w+\?page=\d*7&)");
    bench("regex.is_match", [&] {
        return std::ranges::count_if(lines, [&](auto& s) { return RE2::PartialMatch(s, address); });
    });
}

void collections()
{
    auto const median = [](auto list) {
        std::ranges::sort(list);
        return list[list.size() / 2];
    };
    bench("collections.sort_numbers", [&] { return median(numbers); });
    bench("collections.sort_strings", [&] { return median(lines); });
    bench("collections.push", [] {
        std::vector<Int> list;
        std::ranges::transform(numbers, std::back_inserter(list), [](Int n) { return n + 1; });
        return list[list.size() / 2];
    });
    bench("collections.set", [] {
        std::unordered_set const seen(numbers.begin(), numbers.end());
        return std::ranges::count_if(numbers, [&](Int n) { return seen.contains(n + 1); });
    });
    bench("collections.group_by", [] {
        std::unordered_map<Int, std::vector<Int>> groups;
        std::ranges::for_each(numbers, [&](Int n) { groups[n % 100].push_back(n); });
        return groups[7].size();
    });
    bench("collections.sorted_map", [] {
        std::map<Int, Int> map;
        std::ranges::for_each(numbers, [&](Int n) { map[n] = n + 1; });
        return std::ranges::fold_left(map | std::views::values, 0, mix);
    });
    bench("collections.deque", [] {
        std::deque<Int> queue(100);
        Int total = 0;
        for (Int const n : numbers) {
            queue.push_back(n);
            total = mix(total, queue.front());
            queue.pop_front();
        }
        return total;
    });
    bench("collections.priority_queue", [] {
        std::priority_queue<Int> queue;
        std::ranges::for_each(numbers, [&](Int n) { queue.push(n); });
        Int total = 0;
        for (; !queue.empty(); queue.pop()) {
            total = mix(total, queue.top());
        }
        return total;
    });
}

void iterators()
{
    using namespace std::views;
    auto const sums = transform([](auto part) { return sum(part); });
    bench("iterators.lazy_chain", [] {
        return sum(items | filter([](Item const& item) { return item.quantity > 0; }) | enumerate |
                   transform([](auto pair) { return get<0>(pair) + get<1>(pair).cents; }));
    });
    bench("iterators.filter_map", [] {
        auto doubled = numbers | filter([](Int n) { return n % 3 > 0; }) |
                       transform([](Int n) { return n * 2; });
        return std::ranges::to<std::vector>(doubled).back();
    });
    bench("iterators.zip", [] { return sum(numbers | pairwise_transform(std::less{})); });
    bench("iterators.windows", [&] { return std::ranges::max(numbers | slide(8) | sums); });
    bench("iterators.chunks", [&] { return std::ranges::max(numbers | chunk(8) | sums); });
}

void json()
{
    simdjson::dom::parser parser;
    bench("json_value.parse", [&] { return simdjson::dom::array(parser.parse(text)).size(); });
    bench("typed_json.decode", [&] {
        std::vector<Order> orders;
        for (simdjson::dom::object each : parser.parse(text)) {
            orders.emplace_back(each["id"], std::string(each["customer"]), each["paid"]);
            for (simdjson::dom::object item : each["items"]) {
                orders.back().items.emplace_back(std::string(item["sku"]), item["quantity"],
                                                 item["cents"]);
            }
        }
        return orders[7].items[0].sku;
    });
}

using Rows = std::vector<std::pair<Int, std::string>>;

// Runs a statement, which is prepared only once. Its rows have a number and perhaps a string.
Rows query(std::string const& sql, Int number = 0, std::string const& word = "")
{
    static std::unordered_map<std::string, sqlite3_stmt*> prepared;
    sqlite3_stmt*& statement = prepared[sql];
    if (statement == nullptr) {
        sqlite3_prepare_v2(database, sql.c_str(), -1, &statement, nullptr);
    }
    sqlite3_bind_int64(statement, 1, number);
    sqlite3_bind_text(statement, 2, word.c_str(), -1, SQLITE_STATIC);
    Rows rows;
    while (sqlite3_step(statement) == SQLITE_ROW) {
        auto const* const second = reinterpret_cast<char const*>(sqlite3_column_text(statement, 1));
        rows.emplace_back(sqlite3_column_int64(statement, 0), second != nullptr ? second : "");
    }
    if (statement == nullptr || sqlite3_reset(statement) != SQLITE_OK) {
        throw std::runtime_error(sqlite3_errmsg(database));
    }
    return rows;
}

void statements()
{
    bench("sql.insert", [] {
        query("BEGIN");
        query("DELETE FROM words");
        for (auto const [i, word] : std::views::enumerate(lines)) {
            query("INSERT INTO words VALUES (?1, ?2)", i, word);
        }
        Int const count = query("SELECT count(*) FROM words")[0].first;
        query("COMMIT");
        return count;
    });
    bench("sql.select_by_key", [] {
        return sum(std::views::iota(0Z, std::ssize(lines)) | std::views::transform([](Int i) {
                       return query("SELECT id, word FROM words WHERE id = ?1", i)[0].second.size();
                   }));
    });
    bench("sql.scan", [] {
        return sum(query("SELECT * FROM words") |
                   std::views::transform([](auto& row) { return row.first + row.second.size(); }));
    });
}

// Reports the checksums before and after the first turn, as `before` and `after`.
void time_turns()
{
    auto const checksum = [] {
        Rows const rows = query("SELECT count FROM items ORDER BY id");
        Int const counter = query("SELECT count FROM counter")[0].first;
        return std::ranges::fold_left(rows | std::views::keys, counter, mix);
    };
    auto change = [turn = 0] mutable { return query(arguments[1], turn++); };
    Int const before = checksum();
    change();
    Int const after = checksum();
    Int const nanos = nanos_of(change);
    report("before", nanos, before);
    report("after", nanos, after);
}

Int sum_of_pages()
{
    std::string const next = "SELECT balance, owner FROM accounts WHERE (balance, owner) > (?1, ?2)"
                             " ORDER BY balance, owner LIMIT 1000";
    Int total = 0;
    for (Rows page = query(next); !page.empty();) {
        total += sum(page | std::views::keys);
        page = query(next, page.back().first, page.back().second);
    }
    return total;
}

} // namespace

int main(int argc, char** argv)
{
    arguments.assign(argv + 1, argv + argc);
    std::string const name = argc > 1 ? argv[1] : "";
    if (name == "turn" || name == "page" || name.starts_with("sql.")) {
        sqlite3_open("plain.db", &database);
        query("PRAGMA synchronous = FULL");
    }
    if (name == "turn") {
        time_turns();
        return 0;
    }
    if (name == "page") {
        std::cout << sum_of_pages() << '\n';
        return 0;
    }
    if (argc > 2) {
        text = (std::ostringstream() << std::ifstream(argv[2]).rdbuf()).str();
    }
    std::ispanstream stream(text);
    for (std::string line; std::getline(stream, line);) {
        lines.push_back(line);
        if (Int n = 0;
            std::from_chars(line.data(), line.data() + line.size(), n).ec == std::errc{}) {
            numbers.push_back(n);
            items.emplace_back(std::format("sku-{}", n), n % 10, n);
        }
    }
    strings();
    collections();
    iterators();
    json();
    statements();
}
