#include "parts/workflows/run_name.hpp"

#include <boost/uuid/name_generator_sha1.hpp>
#include <boost/uuid/nil_generator.hpp>
#include <boost/uuid/uuid_io.hpp>

namespace janus::detail {

// Two runs of a key start at least one expiry apart, and so in different periods. Half of the
// expiry is left for the difference between the clocks of two nodes, which a short one would not
// cover.
String name_of_run(GrainType const& type, std::string_view key, Bytes const& input, Duration now)
{
    constexpr Duration min_expiry = hours(1);
    bool const expires = type.expiry != Duration();
    if (!workflow_type_of(type)->derives_step_ids || (expires && type.expiry < min_expiry)) {
        return {};
    }
    std::int64_t const period = type.expiry.millis() / 2;
    std::string name;
    append_counted(name, type.name);
    append_counted(name, key);
    append_counted(name, input.view());
    append_varint(name, static_cast<std::uint64_t>(expires ? now.millis() / period * period : 0));
    boost::uuids::name_generator_sha1 const generate(boost::uuids::nil_uuid());
    return String(boost::uuids::to_string(generate(name.data(), name.size())));
}

} // namespace janus::detail
