// The plain C++ version of maps.jan.
#include <cstdio>
#include <string>
#include <unordered_map>
#include <unordered_set>
#include <vector>

int main(int, char** arguments)
{
    long const count = std::stol(arguments[1]);
    std::vector<std::string> names;
    for (long i = 0; i < count / 20; ++i) {
        names.push_back("customer-" + std::to_string(i));
    }
    std::unordered_map<std::string, long> visits;
    std::unordered_map<long, long> revenue;
    std::unordered_map<long, std::vector<long>> by_day;
    std::unordered_set<long> online;
    long seed = 1;
    for (long i = 0; i < count; ++i) {
        seed = seed * 48271 % 2147483647;
        ++visits[names[static_cast<std::size_t>(seed) % names.size()]];
        revenue[seed % 1009] += i % 100;
        by_day[seed % 365].push_back(i);
        if (online.erase(seed % 512) == 0) {
            online.insert(seed % 512);
        }
    }
    long checksum = std::ssize(online);
    for (auto const& [name, times] : visits) {
        checksum += std::ssize(name) * times;
    }
    for (auto const& [day, purchases] : by_day) {
        auto const found = revenue.find(day);
        checksum += std::ssize(purchases) * (found == revenue.end() ? 0 : found->second);
    }
    std::printf("%ld\n", checksum);
}
