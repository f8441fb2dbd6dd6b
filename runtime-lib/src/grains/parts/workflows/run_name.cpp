#include "parts/workflows/run_name.hpp"

#include <boost/uuid/name_generator_sha1.hpp>
#include <boost/uuid/nil_generator.hpp>
#include <boost/uuid/uuid_io.hpp>

#include "activation/incarnation.hpp"
#include "activation/types/type_names.hpp"
#include "delivery/fingerprint.hpp"

namespace janus::detail {

// Two runs of a key start at least one expiry apart, and so in different periods. Half of the
// expiry is left for the difference between the clocks of two nodes, which a short one would not
// cover.
String name_of_run(GrainActivation const& grain, void const* input, Duration now)
{
    constexpr Duration min_expiry = hours(1);
    GrainType const& type = grain.type();
    WorkflowType const& workflow = *workflow_type_of(type);
    bool const expires = type.expiry != Duration();
    if (!workflow.derives_step_ids || (expires && type.expiry < min_expiry)) {
        return {};
    }
    std::int64_t const period = type.expiry.millis() / 2;
    std::string name;
    append_counted(name, stored_names_of(grain.host(), type.name).back());
    append_counted(name, grain.key());
    append_counted(name, hashes_of_value(grain.host(), input, workflow.input));
    append_varint(name, static_cast<std::uint64_t>(expires ? now.millis() / period * period : 0));
    boost::uuids::name_generator_sha1 const generate(boost::uuids::nil_uuid());
    return String(boost::uuids::to_string(generate(name.data(), name.size())));
}

} // namespace janus::detail
