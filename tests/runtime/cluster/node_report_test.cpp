// Tests that nodes of an older Janus can read the reports of this version.

#include <catch2.hpp>

#include <janus/codec.hpp>

#include "membership/membership_view.hpp"

namespace node_report_test {

using janus::detail::NodeReport;

struct FormerReport {
    janus::List<std::tuple<janus::String, std::int64_t>> grains;
    janus::List<std::uint64_t> unreachable;
    janus::List<std::uint64_t> disconnected;
    std::uint64_t timeline = 0;

    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& boost::serialization::make_nvp("grains", grains);
        archive& boost::serialization::make_nvp("unreachable", unreachable);
        archive& boost::serialization::make_nvp("disconnected", disconnected);
        archive& boost::serialization::make_nvp("timeline", timeline);
    }
};

TEST_CASE("an older node can read a report with warnings", "[cluster]")
{
    NodeReport report;
    report.grains.push({janus::String("main.Cart"), 3});
    report.warnings.push(janus::String("a certificate expires"));
    report.timeline = 2;
    std::string const bytes = report.bytes();
    CHECK(janus::decode<FormerReport>(bytes).unwrap_or(FormerReport()).timeline == 2);
    CHECK((NodeReport::read(bytes).grains == report.grains));
    CHECK((NodeReport::read(bytes).warnings == report.warnings));
}

} // namespace node_report_test
