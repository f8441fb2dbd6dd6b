// Compares the encoding of every frame and record of the runtime with a saved one. JANUS_BLESS=1
// saves them again; docs/internals/formats.md says when that is allowed.

#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <functional>
#include <map>
#include <set>

#include <catch2.hpp>
#include <fmt/format.h>

#include "../wire/wire/sample_messages.hpp"
#include "../wire/wire/two_nodes.hpp"
#include "activation/row_reading.hpp"
#include "admin/inspector.hpp"
#include "api/part/requests.hpp"
#include "client/client_frames.hpp"
#include "codec/change_log.hpp"
#include "commit/grain_session.hpp"
#include "group/group_frames.hpp"
#include "membership/membership_view.hpp"
#include "newer_fields.hpp"
#include "parts/keys/keyed_ask.hpp"
#include "parts/reminders/reminders.hpp"
#include "peer/actors/actor_frames.hpp"
#include "peer/deadlock_check.hpp"
#include "placement/drain.hpp"
#include "posts/post_messages.hpp"
#include "quarantine/attempt_ledger.hpp"
#include "rebalancing/load_balancer.hpp"
#include "session/sessions.hpp"
#include "store/runtime_rows.hpp"
#include "transactions/transaction_messages.hpp"
#include "wire/value_codec.hpp"
#include "workflows/stored_workflow.hpp"
#include "workflows/workflows.hpp"

namespace frozen_formats_test {

namespace {

using namespace janus::detail;
namespace fs = std::filesystem;
using newer_fields_test::counted_field;
using newer_fields_test::newer_field;

// -- the names of types and of enumerators, which both compilers put at the end of a signature

template <class T> char const* signature_with_type()
{
    return __PRETTY_FUNCTION__;
}

template <auto value> char const* signature_with_value()
{
    return __PRETTY_FUNCTION__;
}

std::string text_after(std::string_view signature, std::string_view start)
{
    signature.remove_suffix(1);
    return std::string(signature.substr(signature.rfind(start) + start.size()));
}

template <class T> std::string name_of_type()
{
    std::string const name = text_after(signature_with_type<T>(), "= janus::");
    return name.starts_with("detail::") ? name.substr(name.find("::") + 2) : name;
}

// Returns the name of each enumerator below 64.
template <class E> std::map<int, std::string> enumerators()
{
    std::map<int, std::string> names;
    [&]<int... numbers>(std::integer_sequence<int, numbers...>) {
        ((names[numbers] = text_after(signature_with_value<static_cast<E>(numbers)>(), "::")), ...);
    }(std::make_integer_sequence<int, 64>());
    // A value without a name is written as a cast.
    std::erase_if(names,
                  [](auto const& entry) { return entry.second.find(')') != std::string::npos; });
    return names;
}

std::string to_hex(std::string_view bytes)
{
    std::string text;
    for (char const byte : bytes) {
        text += fmt::format("{:02x}", static_cast<unsigned char>(byte));
    }
    return text;
}

std::string from_hex(std::string const& text)
{
    std::string bytes;
    for (std::size_t i = 0; i < text.size(); i += 2) {
        bytes += static_cast<char>(std::stoi(text.substr(i, 2), nullptr, 16));
    }
    return bytes;
}

// -- samples

// Decodes the bytes and encodes the value again. Returns an empty string if they are refused.
using Rewrite = std::function<std::string(std::string const& bytes)>;

template <class T> std::string rewrite_record(std::string const& bytes)
{
    janus::Option<T> const value = decode_record<T>(bytes);
    return value ? *janus::encode(*value) : "";
}

template <class F> std::string rewrite_frame(std::string const& bytes)
{
    FrameReader reader;
    reader.allow(FrameReader::max_member_frame);
    reader.add(bytes);
    std::optional<Frame> const frame = reader.next();
    janus::Option<F> const value = frame ? frame->as<F>() : janus::Option<F>();
    return value ? to_frame(*value) : "";
}

template <class T> std::string write_for_wire(T const& value)
{
    two_nodes::Node node(1);
    ValueWriter writer(node);
    writer.write(wire_field::content, value);
    writer.finish();
    return writer.take_bytes();
}

template <class T> std::string rewrite_for_wire(std::string const& bytes)
{
    two_nodes::Node node(1);
    ValueReader reader(bytes, node);
    reader.read_calls();
    T value{};
    reader.read(wire_field::content, value);
    return reader.failed() ? "" : write_for_wire(value);
}

std::string rewrite_membership(std::string const& bytes)
{
    std::optional<MembershipView> const view = MembershipView::read(bytes);
    return view ? view->document() : "";
}

std::string with_newer_field(std::string_view encoded)
{
    return counted_field(1, std::string(*find_encoded_field(encoded, 1).content) + newer_field());
}

class Samples {
public:
    std::map<std::string, std::string> lines; // bytes in hexadecimal, or the number of a case
    std::map<std::string, Rewrite> readers;   // by the name of the line
    std::set<std::string> types;              // the records and enums that the lines cover
    std::set<FrameKind> kinds;

    // Returns a value in which no field has its default. Each is derived from the field's name, so
    // that a new field does not change the others.
    template <class T> T filled(std::string_view name = "value")
    {
        T value{};
        fill(value, name);
        return value;
    }

    void add(std::string const& name, std::string const& bytes, Rewrite rewrite = nullptr)
    {
        REQUIRE(lines.emplace(name, to_hex(bytes)).second);
        if (rewrite) {
            readers[name] = std::move(rewrite);
        }
    }

    // The defaults are a part of the format, because they stand for absent fields.
    template <class... Frames> void add_frames()
    {
        (add_frame(filled<Frames>(), "frame/"), ...);
        (add_frame(Frames{}, "default-frame/"), ...);
    }
    template <class... Records> void add_records()
    {
        (add_record(filled<Records>(), "record/" + name_of_type<Records>()), ...);
        (add_record(Records{}, "default-record/" + name_of_type<Records>()), ...);
    }
    // Adds requests and replies of the runtime, which use the codec for messages.
    template <class... Requests> void add_requests() { (add_request<Requests>(), ...); }
    template <class... Sums> void add_sums() { (add_cases<Sums>(Sums{}.value), ...); }
    template <class... Enums> void add_enums() { (add_enum<Enums>(), ...); }

private:
    template <class F> void add_frame(F const& frame, std::string const& prefix)
    {
        kinds.insert(F::kind);
        add(prefix + name_of_type<F>(), to_frame(frame), rewrite_frame<F>);
        CHECK(rewrite_frame<F>(framed(F::kind, with_newer_field(*janus::encode(frame)))) ==
              to_frame(frame));
    }

    template <class T> void add_record(T const& record, std::string const& name)
    {
        add(name, *janus::encode(record), rewrite_record<T>);
        CHECK(rewrite_record<T>(with_newer_field(*janus::encode(record))) != "");
    }

    template <class T> void add_request()
    {
        std::string const bytes = write_for_wire(filled<T>());
        add("request/" + name_of_type<T>(), bytes, rewrite_for_wire<T>);
        CHECK(rewrite_for_wire<T>(with_newer_field(bytes)) == bytes);
    }

    template <class Sum, template <class...> class V, class... Cases>
    void add_cases(V<Cases...> const&)
    {
        (add_record(Sum{filled<Cases>()}, "case/" + name_of_type<Cases>()), ...);
    }

    template <class E> void add_enum()
    {
        types.insert(name_of_type<E>());
        for (auto const& [number, name] : enumerators<E>()) {
            lines["enum/" + name_of_type<E>() + "::" + name] = std::to_string(number);
        }
    }

    template <class T> void fill(T& value, std::string_view name)
    {
        std::int64_t const number = 2 + field_tag(name) % 100; // fits every integer type
        if constexpr (std::is_enum_v<T> || std::is_same_v<T, bool>) {
            value = static_cast<T>(1);
        } else if constexpr (std::is_arithmetic_v<T>) {
            value = static_cast<T>(number);
        } else if constexpr (TextShape<T>) {
            value = T(name);
        } else if constexpr (std::is_same_v<T, janus::Duration>) {
            value = janus::seconds(number);
        } else if constexpr (std::is_same_v<T, janus::Timestamp>) {
            value = janus::Timestamp::from_milliseconds(number);
        } else if constexpr (std::is_same_v<T, janus::Error>) {
            value = janus::Error("Declined");
        } else if constexpr (OptionShape<T>) {
            value = T(filled<typename T::value_type>(name));
        } else if constexpr (ListShape<T>) {
            value.push(filled<typename T::value_type>(name));
        } else if constexpr (SetShape<T>) {
            value = T{filled<typename T::value_type>(name)};
        } else if constexpr (MapShape<T>) {
            auto const entry = filled<typename T::value_type>(name);
            value.set(std::get<0>(entry), std::get<1>(entry));
        } else if constexpr (TupleShape<T>) {
            std::apply([&](auto&... parts) { (this->fill(parts, name), ...); }, value);
        } else if constexpr (!janus::Sum<T> && !is_instance<janus::Reply, T>) {
            static_assert(Record<T>);
            types.insert(name_of_type<T>());
            for_each_field(
                value, [&](std::string_view field, auto& member) { this->fill(member, field); });
        }
    }
};

void add_messages(Samples& samples)
{
    using wire_sample::PortMsg;
    two_nodes::Pair nodes;
    two_nodes::Caller<std::int64_t> caller;
    caller.slot().deadline = 5'000;
    std::string const request =
        nodes.a.send(make_envelope<PortMsg>(PortMsg::Count{4, caller.reply()}));
    std::string frames;
    append_message(frames, *janus::encode(samples.filled<MessageHead>()), request);
    append_message(frames, {}, request);
    samples.add("frame/message", frames);
    samples.add("frame/piece", framed(FrameKind::piece, frames.substr(0, 8)));
    samples.kinds.insert({FrameKind::message, FrameKind::piece, FrameKind::ack_request});
    samples.add("message/all-types", write_for_wire(wire_sample::Cargo{}),
                rewrite_for_wire<wire_sample::Cargo>);

    using namespace wire_field;
    samples.lines["message/fields"] = fmt::format(
        "{}{}{}{}{}{}{}{}{}{}{}", content, error, calls, wire_field::request, acknowledged,
        wire_field::time_left, padding, span, layout, error_hint, wire_field::unused);
}

void add_other_documents(Samples& samples)
{
    MembershipView view{7, samples.filled<ClusterSettings>(), {samples.filled<Member>()}};
    view.members[0].program = samples.filled<MemberProgram>();
    samples.add("membership", view.document(), rewrite_membership);

    Reminder const scheduled{"year", 1, 0, CronRule{"@yearly", "UTC"}, 2};
    samples.add("record/scheduled-reminder", *janus::encode(scheduled));

    std::array<std::uint32_t, 2> const path{1, 2};
    std::string operations;
    append_replace(operations, path, counted_field(2, "field"));
    std::array const steps{field_step(1), field_step(2)};
    append_operation(operations, steps, ChangeOperation::put, 3, "element");
    append_operation(operations, steps, ChangeOperation::remove, 4);
    samples.add("change", change_of(operations, false) + change_of(operations, true));
    std::array const edit_steps{field_step(1), element_step(-2), field_step(3, true)};
    std::string edits;
    append_operation(edits, steps, ChangeOperation::open_gap, 5);
    append_operation(edits, steps, ChangeOperation::close_gap, 6);
    append_operation(edits, edit_steps, ChangeOperation::append, 0, "text");
    samples.add("change-with-edits", change_of(edits, false));
    samples.add("layout-trailer", layout_trailer("layout"));
}

Samples all_samples()
{
    Samples samples;
    samples.add_frames<
        Hello, Received, ProbeFrame, ReplyFrame, SignalFrame, ControlFrame, MailboxFrame,
        TypesFrame, CancelFrame, WatchFrame, EndedFrame, ExchangeFrame, GroupCandidates,
        GroupMembers, GroupPublish, GroupQuery, GroupAck, GroupMessage, GroupKeys, GroupList,
        StartActorFrame, ChildCommandFrame, ActorReportFrame, SessionFrame, InspectionFrame,
        StatusFrame, LocateFrame, ReleaseFrame, DescribeFrame, DescriptionFrame, RevokeCachedFrame,
        ReleaseCachedFrame, FindFrame, FoundFrame, WithdrawalFrame, CallCheckFrame, ArrivalFrame>();
    samples.add_records<MessageHead, NodeReport, StoredPosts, StoredReplies, StoredWorkflow,
                        PastStep, JoinNotice, Reminder, CopyLocation, PreparedSession, LedgerEntry,
                        Member, ClusterSettings, ApiInput, StoredViewers>();
    samples.add_requests<PostDelivery, PostReceipt, OutboxQuery, OutboxReport, DeadLetterCommand,
                         WorkflowCommand, KeyedCall, ApiCall, ApiReply, ApiPoll, PollReply,
                         ApiInputs, TransactionRequest, HandedWrites, TransactionVerdict>();
    samples.add_sums<TurnOutcome, janus::ExitReason, janus::AskError>();
    samples.add_enums<FrameKind, SignalFrame::What, MailboxFrame::State, GrainControl::Kind,
                      ExchangeFrame::Step, SessionFrame::Operation, ChildCommandFrame::What,
                      ActorReportFrame::What, InspectionFrame::Step, GrainPresence, Member::Status,
                      Member::Reason, PostKind, PostReceipt::Kind, WorkflowCommand::Action,
                      janus::StepKind, StepPhase, StuckCause, WorkKind, LedgerEntry::State,
                      ApiOutcome, TransactionVerdict::Kind>();
    add_messages(samples);
    add_other_documents(samples);
    return samples;
}

// -- the sources of the runtime

struct Declarations {
    std::set<std::string> types; // records with `serialize`, and the enums in the same files
    std::set<std::string> names; // such as "@posts": hidden fields, types of rows, and requests
};

std::string word_at(std::string const& line, std::size_t start)
{
    return line.substr(start, line.find_first_of(" ;\"", start) - start);
}

// The lines of record_fields.hpp, which defines the macros, do not count.
bool declares_fields(std::string const& line)
{
    bool const defines_macro = line.ends_with('\\') || line.find("__VA_ARGS__") != line.npos;
    return !defines_macro &&
           (line.find("void serialize(") != line.npos || line.starts_with("JANUS_FRAME(") ||
            line.starts_with("JANUS_FIELDS(") || line.starts_with("JANUS_NUMBERED_FIELDS"));
}

// Relies on the formatting of the sources, in which each level of nesting has four spaces.
void scan_source(fs::path const& path, Declarations& found)
{
    std::vector<std::string> outer; // the qualified name of the latest struct at each level
    std::set<std::string> enums;
    bool has_records = false;
    std::ifstream file(path);
    for (std::string line; std::getline(file, line);) {
        std::size_t const indent = std::min(line.find_first_not_of(' '), line.size());
        std::size_t const level = indent / 4;
        line.erase(0, indent);
        outer.resize(std::max(outer.size(), level + 1));
        std::string const prefix = level == 0 ? "" : outer[level - 1] + "::";
        if (line.starts_with("struct ") || line.starts_with("class ")) {
            outer[level] = prefix + word_at(line, line.find(' ') + 1);
        } else if (line.starts_with("enum ") && !line.starts_with("enum class Case ")) {
            enums.insert(prefix + word_at(line, line.starts_with("enum class ") ? 11 : 5));
        } else if (level > 0 && declares_fields(line)) {
            found.types.insert(outer[level - 1]);
            has_records = true;
        } else if (std::size_t const at = line.find("\"@");
                   at != line.npos && !line.starts_with("//")) {
            // A name with a backslash is a part of a longer text.
            if (std::string const name = word_at(line, at + 1); !name.ends_with('\\')) {
                found.names.insert(name);
            }
        }
    }
    if (has_records) {
        found.types.merge(enums);
    }
}

Declarations scan_runtime()
{
    Declarations found;
    for (char const* const folder :
         {"wire/src", "grains/src", "cluster/src", "libs/api/src", "libs/clients/src",
          "libs/groups/src", "libs/interop/src", "libs/posts/src", "libs/queries/src",
          "libs/transactions/src", "libs/workflows/src", "tools/admin/src"}) {
        fs::path const path = fs::path(JANUS_SOURCE_DIR) / "runtime-lib" / folder;
        for (fs::directory_entry const& entry : fs::recursive_directory_iterator(path)) {
            if (entry.is_regular_file()) {
                scan_source(entry.path(), found);
            }
        }
    }
    return found;
}

// -- the saved files

// Returns the files of all releases. The latest is last.
std::vector<fs::path> saved_files()
{
    fs::path const root = fs::path(JANUS_SOURCE_DIR) / "tests/system/versions/fixtures";
    std::vector<fs::path> files;
    for (int number = 0; fs::exists(root / std::to_string(number)); ++number) {
        files.push_back(root / std::to_string(number) / "records.txt");
    }
    return files;
}

std::map<std::string, std::string> read_lines(fs::path const& path)
{
    std::map<std::string, std::string> lines;
    std::ifstream file(path);
    for (std::string name, value; file >> name >> value;) {
        if (name.ends_with('\\')) {
            continue; // This is a part of an error message, and no stored name.
        }
        // This enumerator has changed its name, but not its number.
        lines[name == "enum/ApiOutcome::too_large" ? "enum/ApiOutcome::view_too_large" : name] =
            value;
    }
    return lines;
}

} // namespace

TEST_CASE("frozen_formats: frames and records have their saved bytes", "[formats]")
{
    Samples samples = all_samples();
    for (std::string const& name : scan_runtime().names) {
        samples.lines["name/" + name] = std::to_string(field_tag(name));
    }
    std::vector<fs::path> const files = saved_files();
    REQUIRE(!files.empty());
    if (std::getenv("JANUS_BLESS") != nullptr) {
        std::ofstream file(files.back());
        for (auto const& [name, value] : samples.lines) {
            file << name << ' ' << value << '\n';
        }
    }
    INFO("If the format was changed on purpose, see docs/internals/formats.md.");
    std::map<std::string, std::string> latest = read_lines(files.back());
    for (auto const& [name, value] : samples.lines) {
        CAPTURE(name);
        CHECK(value == latest[name]);
    }
    for (fs::path const& file : files) {
        for (auto const& [name, saved] : read_lines(file)) {
            CAPTURE(file, name);
            REQUIRE(samples.lines.contains(name));
            // All nodes stop for the migration from store format 7, so none sends its requests.
            if (file == files.front() && name.starts_with("request/")) {
                continue;
            }
            if (samples.readers.contains(name)) {
                std::string const rewritten = to_hex(samples.readers.at(name)(from_hex(saved)));
                // A later release may have added fields, but has removed none.
                CHECK(
                    (file == files.back() ? rewritten == saved : rewritten.size() >= saved.size()));
            } else if (name.starts_with("enum/")) {
                CHECK(samples.lines.at(name) == saved);
            }
        }
    }
}

TEST_CASE("frozen_formats: every frame, record and enum has a sample", "[formats]")
{
    Samples samples = all_samples();
    for (auto const& [number, name] : enumerators<FrameKind>()) {
        CAPTURE(name);
        CHECK(samples.kinds.contains(static_cast<FrameKind>(number)));
    }
    // These are private to their files. The first two make up the membership document, the saved
    // stores have the third, and the fourth has no fields.
    samples.types.insert({"ViewDocument", "ListedMember", "StoredLedger", "QueryError::Refused"});
    samples.types.insert({"Proof", "SessionService::Rank"}); // are never encoded
    samples.types.insert("PostNumber");                      // is a number
    Declarations const declared = scan_runtime();
    REQUIRE(declared.types.contains("StoredTombstones::Bucket"));
    REQUIRE(declared.types.contains("SignalFrame::What"));
    for (std::string const& name : declared.types) {
        CAPTURE(name);
        CHECK(samples.types.contains(name));
    }
}

} // namespace frozen_formats_test
