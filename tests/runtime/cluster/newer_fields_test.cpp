// Tests that the runtime's frames and records can gain fields; see docs/internals/formats.md.

#include <set>

#include <catch2.hpp>

#include "../libs/groups/group_workload.hpp"
#include "delivery/stored_posts.hpp"
#include "message/runtime.hpp"
#include "newer_fields.hpp"
#include "parts/reminders/reminders.hpp"
#include "quarantine/attempt_ledger.hpp"
#include "remote_workers.hpp"
#include "sample_grains.hpp"
#include "session/sessions.hpp"
#include "session_workload.hpp"
#include "store/hashes.hpp"
#include "workflows/stored_workflow.hpp"

namespace newer_fields_test {

// Counts its messages. For each except 0, it posts 0 to the grain with that key.
struct Strict {
    explicit Strict(std::int64_t) {}
    janus::Behaviour run(janus::Mailbox<std::int64_t>& inbox);
    void on_reminder() { ++firings; }
    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& boost::serialization::make_nvp("count", count);
        archive& boost::serialization::make_nvp("firings", firings);
        archive& boost::serialization::make_nvp("padding", padding);
    }

    std::int64_t count = 0;
    std::int64_t firings = 0;
    janus::String padding;
};

} // namespace newer_fields_test

template <> struct janus::actor_traits<newer_fields_test::Strict> {
    using message = std::int64_t;
    using key = std::tuple<std::int64_t>;
    static constexpr std::string_view name = "newer.Strict";
    static constexpr bool posts = true;
    static constexpr Unknown evolve = Unknown::refuse;
};

namespace newer_fields_test {

namespace {

using janus::AskError;
using janus::List;

janus::StoreKey row_key(std::int64_t key)
{
    return {"newer.Strict", *encode_key(std::tuple{key})};
}

GrainId strict_id(std::int64_t key)
{
    return {janus::String(row_key(key).type), janus::Bytes(row_key(key).key)};
}

janus::ActorRef<std::int64_t> strict_at(std::int64_t key)
{
    return janus::ActorRef<std::int64_t>(
        find_grain(current_runtime(), grain_type_of<Strict>, row_key(key).key));
}

janus::Task<bool> ask_to_post()
{
    auto asking = strict_at(1).ask(std::int64_t{2});
    janus::Result<void> const result = co_await asking;
    co_return result.is_ok();
}

// While it exists, every frame has unknown fields before and after its own, and beside its record.
struct NewerFrames {
    NewerFrames() { rewrite_sent_record = &rewrite; }
    ~NewerFrames() { rewrite_sent_record = nullptr; }

    static std::string rewrite(FrameKind kind, std::string_view encoded)
    {
        kinds.insert(kind);
        if (kind == FrameKind::message) {
            return FieldAdder().field(1, *decode_record<MessageHead>(encoded));
        }
        std::string const fields(*find_encoded_field(encoded, 1).content);
        return counted_field(1, counted_field(999, "first") + fields + newer_field()) +
               newer_field();
    }

    static inline std::set<FrameKind> kinds;
};

// The post in the outbox has been returned, and becomes a dead letter when its sender runs.
StoredPosts sample_posts()
{
    using janus::detail::PostNumber;
    auto const refused = TurnOutcome::refused(AskError{AskError::Unhandled{}});
    StoredPosts posts;
    posts.clock = PostNumber{9};
    posts.recover_at = 9;
    posts.outbox.set(PostNumber{9}, {.receiver = strict_id(3), .message = {}, .outcome = refused});
    posts.marks.set(strict_id(3), {PostNumber{1}});
    posts.marks.set(strict_id(4), {PostNumber{2}, TurnOutcome::replied({})});
    posts.marks.set(strict_id(5), {PostNumber{3}, refused});
    return posts;
}

StoredReplies sample_replies(std::int64_t now)
{
    auto const expiry = janus::Timestamp::from_milliseconds(now) + janus::hours(1);
    StoredReplies replies;
    replies.by_key.set(CallKey{"key"}, StoredReply{{}, 0, expiry, TurnOutcome::replied({})});
    replies.tombstones = {.buckets_per_kind = 1, .expires_at = expiry};
    replies.tombstones.buckets.set(0, {});
    return replies;
}

StoredWorkflow sample_workflow()
{
    StoredWorkflow workflow;
    workflow.started_at = workflow.ended_at = 1;
    workflow.step.request = StoredPost{strict_id(3), {}};
    workflow.stuck = StoredFailure{};
    workflow.error = janus::Error("Declined");
    return workflow;
}

janus::StoreRow sample_row(std::size_t padding, std::int64_t now)
{
    FieldAdder const newer;
    janus::StoreRow row{
        .has_state = true, .bytes = {}, .etag = 1, .stored_at = janus::RowTime(now), .revision = 1};
    row.bytes = counted_field(field_tag("padding"), std::string(padding, 'x'));
    row.bytes += newer.field(StoredPosts::tag, sample_posts());
    row.bytes += newer.field(StoredReplies::tag, sample_replies(now));
    row.bytes += newer.field(StoredWorkflow::tag, sample_workflow());
    row.bytes +=
        newer.field(field_tag("@reminders"), List<Reminder>{Reminder{"tick", now, 600'000}});
    Reminder const yearly{"year", now, 0, CronRule{"@yearly", "UTC"}, now / 1'000};
    row.bytes += newer.field(field_tag("@schedules"), List<Reminder>{yearly});
    return row;
}

template <class T> T read_from_newer_janus(T const& value)
{
    return decode_record<T>(FieldAdder().field(1, value)).unwrap();
}

template <class T> bool keeps_newer_fields(T const& value)
{
    return *janus::encode(read_from_newer_janus(value)) ==
           FieldAdder{.includes_closed_values = false}.field(1, value);
}

void add_newer_fields(MembershipView& view)
{
    view.newer.encoded = janus::Bytes(newer_field());
    view.settings = read_from_newer_janus(view.settings);
    for (Member& member : view.members) {
        MemberProgram const program = member.program;
        member = read_from_newer_janus(member);
        member.program = read_from_newer_janus(program);
    }
}

template <class T> std::string with_newer_fields(EncodedPart const& field)
{
    T value;
    janus::StateReader(field.bytes).read_hidden_field(field.tag, value);
    return FieldAdder().field(field.tag, value);
}

void add_newer_fields(janus::StoreRow& row)
{
    std::string grown;
    FieldCursor fields(row.bytes);
    while (auto const field = fields.next()) {
        switch (field->tag) {
        case StoredPosts::tag:
            grown += with_newer_fields<StoredPosts>(*field);
            break;
        case StoredReplies::tag:
            grown += with_newer_fields<StoredReplies>(*field);
            break;
        case StoredWorkflow::tag:
            grown += with_newer_fields<StoredWorkflow>(*field);
            break;
        case field_tag("@reminders"):
            grown += with_newer_fields<List<Reminder>>(*field);
            break;
        default:
            grown += field->bytes;
        }
    }
    row.bytes = grown;
    row.checksum = checksum_of(row.bytes);
}

// A cluster in which some nodes stand for a newer Janus. They add a field to each frame that they
// send, to each record in the rows that they write, and to the membership view when they join.
class MixedCluster {
    std::set<NodeId> newer_members_; // must outlive `sim`

public:
    MixedCluster() { rewrite_sent_record = &rewrite; }
    ~MixedCluster()
    {
        rewrite_sent_record = nullptr;
        newer_runtimes_.clear();
    }

    // Drains a node and starts its successor, whose number it returns.
    std::size_t replace(std::size_t node, bool is_newer)
    {
        newer_runtimes_.erase(&sim.world.node(node).runtime());
        sim.world.drain(node);
        std::size_t const successor = sim.world.start_another();
        if (is_newer) {
            newer_runtimes_.insert(&sim.world.node(successor).runtime());
        }
        REQUIRE(sim.world.run_until_stable());
        if (is_newer) {
            newer_members_.insert(sim.world.member(successor).member_id());
            MembershipView view = sim.world.store().membership();
            add_newer_fields(view);
            sim.world.store().set_membership(view);
        }
        return successor;
    }

    // Lets the node write the row of the grain 1, and returns the row. Another node asks for that.
    janus::StoreRow write_on(std::size_t host, std::size_t caller)
    {
        janus::String const name(World::name_of(host));
        auto& node = sim.world.node(caller);
        CHECK(node.run([&] { return janus::cluster::migrate(strict_at(1), name); }).is_ok());
        CHECK(node.run([] { return ask_to_post(); }));
        sim.world.run_for(janus::seconds(3));
        return sim.world.store().rows().at(row_key(1));
    }

    world_test::Cluster sim{1, settings()};

private:
    World::Settings settings()
    {
        static ProgramTypes const types{{&grain_type_of<Strict>}, {&number_message}};
        World::Settings made = world_test::Cluster::settings(3, "none");
        made.types = &types;
        made.replication = Replication::none;
        made.on_stored = [this](janus::StoreWrite const& write) {
            if (write.key.type == "newer.Strict") {
                janus::StoreRow& row = sim.world.store().rows().at(write.key);
                if (newer_members_.contains(row.owner)) {
                    add_newer_fields(row);
                }
            }
        };
        return made;
    }

    // The sender of a frame is unknown outside of a turn, and then counts as newer if any node is.
    static std::string rewrite(FrameKind kind, std::string_view encoded)
    {
        Cell const* const cell = current().cell;
        bool const is_newer =
            cell != nullptr ? newer_runtimes_.contains(cell->runtime) : !newer_runtimes_.empty();
        return is_newer ? NewerFrames::rewrite(kind, encoded) : std::string(encoded);
    }

    static inline std::set<Runtime const*> newer_runtimes_;
};

// Posts come and go, so of their records only the dead letter and the outermost one are counted.
std::size_t count_lasting_fields(janus::StoreRow row)
{
    std::size_t const others =
        count_kept_fields(row.bytes) -
        count_kept_fields(find_encoded_field(row.bytes, StoredPosts::tag).bytes);
    StoredPosts const posts = load_posts(row).unwrap();
    return others + count_kept_fields(posts.newer.encoded.view()) +
           count_kept_fields(*janus::encode(posts.dead_letters));
}

} // namespace

janus::Behaviour Strict::run(janus::Mailbox<std::int64_t>& inbox)
{
    for (;;) {
        std::int64_t const receiver = co_await inbox.next();
        ++count;
        if (receiver != 0) {
            janus::GrainRef<std::int64_t>(strict_at(receiver)).post(std::int64_t{0});
        }
    }
}

TEST_CASE("newer fields survive at every depth of a stored record", "[formats]")
{
    CHECK(keeps_newer_fields(sample_posts()));
    CHECK(keeps_newer_fields(sample_replies(0)));
    CHECK(keeps_newer_fields(sample_workflow()));
    CHECK(keeps_newer_fields(LedgerEntry{}));
    CHECK(keeps_newer_fields(CopyLocation{}));
    CHECK(keeps_newer_fields(OperatorRequest{1, MigrationRequest{}, {HandoverRequest{}}}));

    NodeReport report;
    report.requested.ballot = Ballot{1, 2, {3}};
    CHECK(NodeReport::read(FieldAdder().field(1, report)).bytes() == report.bytes());
}

TEST_CASE("newer fields in frames, rows and the view disturb no node, and are kept", "[formats]")
{
    static ProgramTypes const types{{&grain_type_of<Strict>}, {&number_message}};
    NewerFrames const frames;
    World::Settings settings = world_test::Cluster::settings(3, "none");
    settings.types = &types;
    world_test::Cluster sim(1, settings);
    World& world = sim.world;
    REQUIRE(world.run_until_stable());

    MembershipView view = world.store().membership();
    add_newer_fields(view);
    world.store().set_membership(view);
    // A large state is stored as changes.
    janus::StoreRow const original =
        sample_row(GENERATE(0U, 20'000U), sim.clock.wall_nanoseconds() / 1'000'000);
    world.store().rows()[row_key(1)] = original;

    for (char const* const host : {"node-2", "node-3"}) {
        CHECK(
            world.node(0).run([&] { return janus::cluster::migrate(strict_at(1), host); }).is_ok());
        CHECK(world.node(0).run([] { return ask_to_post(); }));
        world.run_for(janus::seconds(3));
    }
    world.drain(2);
    world.start_another();
    REQUIRE(world.run_until_stable());
    CHECK(world.node(0).run([] { return ask_to_post(); }));
    world.run_for(janus::seconds(3));

    for (std::int64_t const key : {1, 2}) {
        janus::StoreRow row = world.store().rows().at(row_key(key));
        CHECK(load_posts(row).unwrap().dead_letters.len() == (key == 1 ? 1 : 0));
        Strict state(key);
        janus::StateReader(std::string_view(row.bytes)).read_record(state);
        CHECK(state.count == 3);
        CHECK(state.firings == (key == 1 ? 2 : 0));
        CHECK(count_kept_fields(row.bytes) == (key == 1 ? count_kept_fields(original.bytes) : 0));
    }
    // The document, its settings, their request, one program and three members have a field.
    CHECK(world.store().membership().view > view.view);
    CHECK(count_kept_fields(world.store().membership().document()) == 7);
    CHECK(sim.finish() == "");
}

TEST_CASE("a cluster is upgraded to a Janus with more fields, and rolled back", "[formats]")
{
    NewerFrames::kinds.clear();
    MixedCluster cluster;
    World& world = cluster.sim.world;
    REQUIRE(world.run_until_stable());
    std::int64_t const now = cluster.sim.clock.wall_nanoseconds() / 1'000'000;
    janus::StateWriter writer;
    writer.write_field(StoredPosts::tag, sample_posts());
    writer.write_field(StoredReplies::tag, sample_replies(now));
    writer.write_field(StoredWorkflow::tag, sample_workflow());
    writer.write_field(field_tag("@reminders"), List<Reminder>{Reminder{"tick", now, 600'000}});
    janus::StoreRow& first = world.store().rows()[row_key(1)] = sample_row(0, now);
    first.bytes = writer.take();
    REQUIRE(count_lasting_fields(cluster.write_on(1, 0)) == 0);

    // The first node is never replaced, so the cluster is mixed until the rollback has ended.
    std::size_t expected = 0;
    for (std::size_t node = 1; node <= 4; ++node) {
        CAPTURE(node);
        std::size_t const successor = cluster.replace(node, node <= 2);
        std::size_t const count = count_lasting_fields(cluster.write_on(successor, 0));
        expected = node == 1 ? count : expected;
        CHECK(count == expected);
        CHECK(count_lasting_fields(cluster.write_on(0, successor)) == expected);
    }
    CHECK(expected >= 10);
    CHECK(NewerFrames::kinds.contains(FrameKind::message));
    CHECK(count_kept_fields(world.store().membership().newer.encoded.view()) == 1);
    for (std::int64_t const key : {1, 2}) {
        Strict state(key);
        janus::StoreRow const row = world.store().rows().at(row_key(key));
        janus::StateReader(std::string_view(row.bytes)).read_record(state);
        CHECK(state.count == 9);
    }
    CHECK(cluster.sim.finish() == "");
}

TEST_CASE("newer fields in frames disturb no protocol under faults", "[formats]")
{
    NewerFrames const frames;
    CHECK(world_test::run_groups(1) == "");
    CHECK(world_test::run_sessions(1) == "");
    CHECK(remote_test::run_remote_children(1) == "");
    world_test::Grains sim(1);
    std::size_t const client = sim.world.start_client({0});
    CHECK(sim.ask(1, 1, client) == "1");
    sim.world.crash(client);
    using enum FrameKind;
    for (FrameKind const kind : {hello, received, probe, message, reply, control, group_message,
                                 start_actor, session, client_status}) {
        CAPTURE(static_cast<int>(kind));
        CHECK(NewerFrames::kinds.contains(kind));
    }
}

} // namespace newer_fields_test
