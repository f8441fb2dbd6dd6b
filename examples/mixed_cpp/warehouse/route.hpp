#pragma once
// The C++ code that stock.jan uses. `Route` is written for Boost.Serialization, not for Janus.

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include <boost/serialization/split_member.hpp>
#include <boost/serialization/version.hpp>

#include <janus/string.hpp>
#include <janus/task.hpp>

namespace warehouse {

class Route {
public:
    void add(std::string town, std::int64_t km)
    {
        towns_.push_back(std::move(town));
        km_ += km;
    }
    std::vector<std::string> const& towns() const { return towns_; }
    std::int64_t km() const { return km_; }

private:
    friend class boost::serialization::access;

    template <class Archive> void save(Archive& archive, unsigned) const
    {
        archive << towns_ << km_;
    }
    template <class Archive> void load(Archive& archive, unsigned version)
    {
        archive >> towns_;
        if (version >= 1) { // Version 0 did not record the length.
            archive >> km_;
        }
    }
    BOOST_SERIALIZATION_SPLIT_MEMBER()

    std::vector<std::string> towns_;
    std::int64_t km_ = 0;
};

inline void add_stop(Route& route, janus::String const& town, std::int64_t km)
{
    route.add(town.to_std(), km);
}

/// Returns the distance in kilometres. It is defined in main.cpp, beside the Asio context.
janus::Task<std::int64_t> distance_to(janus::String town);

} // namespace warehouse

BOOST_CLASS_VERSION(warehouse::Route, 1)
