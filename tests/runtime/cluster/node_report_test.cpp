// Tests that nodes of an older Janus can read the reports and the views of this version.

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

TEST_CASE("an older node can read a report with requested changes", "[cluster]")
{
    NodeReport report;
    report.timeline = 2;
    report.requested = {janus::detail::Ballot{7, UINT64_MAX, {true, false, false, true}}, true,
                        janus::String("shutdown")};
    FormerReport const former = janus::decode<FormerReport>(report.bytes()).unwrap();
    for (auto const& [name, count] : former.grains) {
        CHECK(count == 0);
    }
    CHECK((NodeReport::read(report.bytes()).requested == report.requested));
    CHECK(NodeReport::read(report.bytes()).grains.is_empty());
    for (char const* const text : {"ballot: ", "ballot: 1", "ballot: 1 x a", "ballot: 1 2 az"}) {
        FormerReport damaged;
        damaged.grains.push({janus::String(text), 0});
        CHECK(!NodeReport::read(janus::encode(damaged).unwrap()).requested.ballot);
    }
}

TEST_CASE("an older node can read the view of up to 64 members", "[cluster]")
{
    using janus::detail::Member;
    using janus::detail::MembershipView;
    using FormerDocument = std::tuple<std::uint32_t, std::uint64_t, janus::detail::ClusterSettings,
                                      janus::List<Member>>;
    auto const is_readable = [](MembershipView const& view) {
        CHECK((MembershipView::read(view.document()) == view));
        auto const found = janus::decode<FormerDocument>(view.document());
        return found.is_some() && std::get<0>(*found) == 2;
    };
    MembershipView view;
    auto const add = [&view](std::uint32_t id) {
        Member member;
        member.id = id;
        member.types.push({janus::String(std::string(1'000, 'T')), 1 + id % 2});
        member.supports_large_cluster = true;
        view.add(member);
    };
    for (std::uint32_t id = 1; id <= 64; ++id) {
        add(id);
    }
    CHECK(is_readable(view));
    std::size_t const former_size = view.document().size();
    add(65);
    CHECK(!is_readable(view));
    CHECK(view.document().size() < former_size / 5); // it lists the two programs once
    view.remove(1, Member::left, "shutdown", 0);
    CHECK(is_readable(view));

    for (std::uint32_t id = 66; id < 2'000; ++id) {
        add(id);
        view.remove(id, id % 3 == 0 ? Member::dead : Member::left, "test", id);
    }
    CHECK(view.members.size() <= 3 * 65);
}

} // namespace node_report_test
