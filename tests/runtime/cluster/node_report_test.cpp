// Tests the encodings of the reports and the views in the membership table.

#include <catch2.hpp>

#include <janus/codec.hpp>

#include "membership/membership_view.hpp"

namespace node_report_test {

using janus::detail::Member;
using janus::detail::MembershipView;
using janus::detail::NodeReport;

TEST_CASE("a report has its warnings and its requested changes", "[cluster]")
{
    NodeReport report;
    report.grains.push({janus::String("warning: main.Cart"), 3});
    report.warnings.push(janus::String("a certificate expires"));
    report.requested = {janus::detail::Ballot{7, UINT64_MAX, {0, 3, 255}}, true, Member::shutdown};
    NodeReport const read = NodeReport::read(report.bytes());
    CHECK((read.grains == report.grains));
    CHECK((read.warnings == report.warnings));
    CHECK((read.requested == report.requested));
}

TEST_CASE("a view of another format is refused", "[cluster]")
{
    for (std::uint32_t const format : {3U, 4U, 5U, 6U}) {
        CHECK(MembershipView::read(*janus::encode(std::tuple{format})).has_value() ==
              (format == 5));
    }
}

TEST_CASE("a view lists each program once, and forgets former members", "[cluster]")
{
    MembershipView view;
    auto const add = [&view](std::uint32_t id) {
        Member member;
        member.id = id;
        member.program.types.push({janus::String(std::string(1'000, 'T')), 1 + id % 2});
        view.add(member);
    };
    for (std::uint32_t id = 1; id <= 64; ++id) {
        add(id);
    }
    CHECK((MembershipView::read(view.document()) == view));
    CHECK(view.document().size() < 10'000);

    for (std::uint32_t id = 66; id < 2'000; ++id) {
        add(id);
        view.remove(id, id % 3 == 0 ? Member::dead : Member::left, Member::shutdown, id);
    }
    CHECK(view.members.size() <= 3 * 65);
}

} // namespace node_report_test
