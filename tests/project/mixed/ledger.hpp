#pragma once
// A class written for Boost.Serialization as a user would write it, and the function that
// samples.jan calls.

#include <cstdint>
#include <map>
#include <stdexcept>
#include <string>
#include <vector>

#include <boost/serialization/nvp.hpp>
#include <boost/serialization/split_member.hpp>
#include <boost/serialization/version.hpp>

#include <janus/string.hpp>

namespace legacy {

// samples.jan declares only the first two cases.
enum class Currency { euro, pound, yen };

class Ledger {
public:
    std::map<std::string, std::vector<std::int64_t>> entries;
    std::int64_t total = 0; // computed by `load`

private:
    friend class boost::serialization::access;

    template <class Archive> void save(Archive& archive, unsigned) const
    {
        if (entries.contains("unsavable")) {
            throw std::runtime_error("no such account");
        }
        archive << BOOST_SERIALIZATION_NVP(entries);
    }
    template <class Archive> void load(Archive& archive, unsigned version)
    {
        if (version == 0) {
            archive >> boost::serialization::make_nvp("cash", entries["cash"]);
        } else {
            archive >> BOOST_SERIALIZATION_NVP(entries);
        }
        if (entries.contains("unloadable")) {
            throw std::runtime_error("no such account");
        }
        for (auto const& [account, amounts] : entries) {
            for (std::int64_t const amount : amounts) {
                total += amount;
            }
        }
    }
    BOOST_SERIALIZATION_SPLIT_MEMBER()
};

inline void book(Ledger& ledger, janus::String const& account, std::int64_t amount)
{
    ledger.entries[account.to_std()].push_back(amount);
    ledger.total += amount;
}

} // namespace legacy

BOOST_CLASS_VERSION(legacy::Ledger, 1)
