// `janusc call` asks a node for the description of a grain type, sends one message to a grain of
// that type, and prints the reply.

#include <algorithm>
#include <array>
#include <functional>
#include <future>
#include <iostream>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include <CLI/CLI.hpp>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <janus/list.hpp>
#include <janus/options.hpp>
#include <janus/values/errors/ask_error.hpp>
#include <janus/values/text/text.hpp>
#include <janus/values/time_values.hpp>

#include "admin/state_json.hpp"
#include "client/client_frames.hpp"
#include "client/node_connection.hpp"
#include "codec/encoded_fields.hpp"
#include "commands.hpp"
#include "open_store.hpp"
#include "peer/frames.hpp"
#include "peer/link/link.hpp"
#include "program/command_line.hpp"
#include "program/declared_options.hpp"
#include "roles/cluster_network.hpp"
#include "seams/real_world.hpp"
#include "transport/tcp_net.hpp"
#include "values/error_text.hpp"
#include "wire/value_codec.hpp"

namespace janus::tool {

// -- the connection to a node

namespace {

using detail::Frame;
using detail::FrameKind;
using detail::PolledTask;

// NodeSession is the link of `janusc call` to one node. Unlike a client's link, it carries frames
// that the caller has encoded, and it does not reconnect. Its functions block, and must be called
// on one thread.
class NodeSession {
public:
    // Connects to the first node in `options.cluster.connect` that can take messages. The options
    // must outlive the session. Throws ClusterError with the reason for each address.
    explicit NodeSession(Options const& options)
        : options_(options),
          network_(options, nullptr, [](std::string const& line) { std::cerr << line << '\n'; })
    {
        network_.net().after(0, [this] { send_heartbeats(); });
        std::string failures;
        for (String const& address : options.cluster.connect) {
            std::string failure;
            run([&] { return connect(address.to_std(), failure); });
            if (failure.empty()) {
                return;
            }
            run([this] { return close(); });
            failures += fmt::format("\n  {}: {}", address.view(), failure);
        }
        network_.net().stop();
        throw ClusterError("cannot connect to a node" + failures);
    }

    // Tells the node that the client has ended.
    ~NodeSession()
    {
        run([this] { return close(); });
        network_.net().stop();
    }

    NodeSession(NodeSession const&) = delete;
    NodeSession& operator=(NodeSession const&) = delete;

    // Sends a frame, and returns the next frame of type `F`. Fails with `Timeout` or `NodeLost`.
    template <class F> Result<F> exchange(std::string const& frame, Duration timeout)
    {
        std::optional<std::string> content;
        bool has_timed_out = false;
        run([&] { return send_and_receive(frame, F::kind, timeout, content, has_timed_out); });
        if (Option<F> decoded = content ? detail::decode_record<F>(*content) : Option<F>()) {
            return *std::move(decoded);
        }
        return has_timed_out ? AskError{AskError::Timeout{}} : AskError{AskError::NodeLost{}};
    }

private:
    // Runs a task on the network thread, and waits for its end.
    void run(std::function<PolledTask<>()> const& start)
    {
        auto const done = std::make_shared<std::promise<void>>();
        std::future<void> const finished = done->get_future();
        network_.net().after(0, [this, &start, done] {
            task_ = start();
            task_done_ = done;
            poll();
        });
        finished.wait();
    }

    void poll()
    {
        if (task_ && task_->poll()) {
            task_.reset();
            std::exchange(task_done_, nullptr)->set_value();
        }
    }

    void send_heartbeats()
    {
        if (received_bytes_) {
            connection_->stream().write(to_frame(detail::Received{*received_bytes_}));
        }
        network_.net().after(detail::Link::heartbeat_interval.millis(),
                             [this] { send_heartbeats(); });
    }

    PolledTask<> connect(std::string address, std::string& failure)
    {
        connection_.emplace(network_.net(),
                            [this] { network_.net().after(0, [this] { poll(); }); });
        detail::RealRandom random;
        detail::Hello const hello{.cluster = String(options_.cluster.name),
                                  .node = detail::new_client_id(random),
                                  .link = 1};
        auto opening = connection_->open(address, hello);
        auto const outcome = co_await opening;
        if (auto const* const refusal = std::get_if<detail::ConnectFailure>(&outcome)) {
            failure = refusal->reason;
            co_return;
        }
        received_bytes_ = 0;
        auto receiving = receive(FrameKind::client_status);
        std::optional<std::string> const content = co_await receiving;
        Option<detail::StatusFrame> const status =
            detail::decode_record<detail::StatusFrame>(content.value_or(""));
        if (status.is_none() || !status->is_serving || status->is_draining) {
            failure = "the node is starting, draining, or cut off from its cluster";
        }
    }

    PolledTask<> send_and_receive(std::string const& frame, FrameKind kind, Duration timeout,
                                  std::optional<std::string>& content, bool& has_timed_out)
    {
        connection_->set_timeout(timeout);
        connection_->stream().write(frame);
        auto receiving = receive(kind);
        content = co_await receiving;
        has_timed_out = connection_->has_timed_out();
    }

    // Yields the content of the next frame of this kind, and skips all other frames.
    PolledTask<std::optional<std::string>> receive(FrameKind kind)
    {
        detail::FrameReader pieces;
        pieces.allow(detail::FrameReader::max_member_frame);
        for (;;) {
            auto reading = connection_->next_frame();
            std::optional<Frame> frame = co_await reading;
            if (!frame) {
                co_return std::nullopt;
            }
            if (is_counted(frame->kind)) {
                *received_bytes_ += frame->size();
                connection_->stream().write(to_frame(detail::Received{*received_bytes_}));
            }
            if (frame->kind == FrameKind::piece) {
                pieces.add(frame->content);
                frame = pieces.next();
            }
            if (frame && frame->kind == kind) {
                co_return std::string(frame->content);
            }
        }
    }

    // The node ends the connection, which shows that it has freed this client.
    PolledTask<> close()
    {
        if (received_bytes_) {
            connection_->set_timeout(seconds(1));
            connection_->stream().write(to_frame(detail::ReleaseFrame{.closes = true}));
            auto waiting = receive(FrameKind::hello);
            co_await waiting;
        }
        received_bytes_.reset();
        connection_.reset();
    }

    Options const& options_;
    detail::ClusterNetwork network_;
    // Only the network thread uses the remaining members.
    std::optional<detail::NodeConnection> connection_;
    std::optional<std::uint64_t> received_bytes_; // set once the node has accepted the connection
    std::optional<PolledTask<>> task_;
    std::shared_ptr<std::promise<void>> task_done_;
};

// -- from the arguments to a message, and from its reply to JSON

// The exit codes of `janusc call`, apart from 0 and the 2 of any other Problem.
enum class CallExit : int { handler_failed = 1, unknown_name = 3, no_node = 4, ask_failed = 5 };

struct CallProblem : Problem {
    CallProblem(CallExit its_code, std::string const& text) : Problem(text), code(its_code) {}

    CallExit code;
};

struct CallMessage {
    std::string frame;
    std::optional<Layout> reply; // empty if the case has no `Reply` field
    SchemaLookup lookup;         // describes the grains that the reply refers to
};

using Names = std::vector<std::string>;

// A case of one of the grain's protocols.
struct MessageCase {
    std::string protocol;
    std::uint32_t revision;
    std::string name;
    std::uint32_t tag;
    Type fields;
};

// Returns the index of the one full name that is `name` or ends with `.name`.
std::size_t find_name(Names const& full_names, std::string const& name, std::string const& unknown,
                      Names const& shown)
{
    FullNames const matches = names_matching({full_names.begin(), full_names.end()}, name);
    if (matches.size() == 1) {
        return static_cast<std::size_t>(std::ranges::find(full_names, *matches.begin()) -
                                        full_names.begin());
    }
    throw CallProblem(
        CallExit::unknown_name,
        matches.empty()
            ? fmt::format("{} '{}'; it has {}", unknown, name,
                          shown.empty() ? "none" : fmt::format("{}", fmt::join(shown, ", ")))
            : ambiguity_text(name, matches));
}

// Returns the one full name in `types` that is `name` or ends with `.name`. Throws CallProblem.
std::string find_grain_type(List<String> const& types, std::string const& name)
{
    Names names;
    for (String const& type : types) {
        names.push_back(type.to_std());
    }
    std::ranges::sort(names);
    return names[find_name(names, name, "the node has no grain type", names)];
}

std::vector<Member> fields_to_give(MessageCase const& message)
{
    std::vector<Member> fields;
    std::ranges::copy_if(
        message.fields.members(), std::back_inserter(fields),
        [&](Member const& field) { return message.fields.type_of(field).form() != Form::reply; });
    return fields;
}

// Fields without names are called 0, 1 and so on.
bool has_positional_fields(MessageCase const& message)
{
    std::vector<Member> const fields = fields_to_give(message);
    return !fields.empty() && std::isdigit(fields[0].name[0]) != 0;
}

// Returns, for example, `Deposit { amount: i64 }` or `Promote(enum { Basic, Gold })`.
std::string signature_of(MessageCase const& message)
{
    bool const is_positional = has_positional_fields(message);
    Names fields;
    for (Member const& field : fields_to_give(message)) {
        fields.push_back((is_positional ? "" : field.name + ": ") +
                         std::string(message.fields.type_of(field).outline()));
    }
    return fields.empty()  ? message.name
           : is_positional ? fmt::format("{}({})", message.name, fmt::join(fields, ", "))
                           : fmt::format("{} {{ {} }}", message.name, fmt::join(fields, ", "));
}

// `messages` is the layout of the grain's messages, and must outlive the result.
std::vector<MessageCase> cases_of(Schema const& grain, Type messages)
{
    std::vector<MessageCase> cases;
    std::size_t index = 0;
    for (Member const& protocol : messages.members()) {
        auto const revision = grain.facts.at("revisions").at(index++).to_number<std::uint32_t>();
        if (Type const type = messages.type_of(protocol); type.has_cases()) {
            for (Member const& one : type.members()) {
                cases.push_back({protocol.name, revision, one.name, one.tag, type.type_of(one)});
            }
        }
    }
    return cases;
}

Names signatures_of(std::vector<MessageCase> const& cases)
{
    Names signatures;
    for (MessageCase const& one : cases) {
        signatures.push_back(signature_of(one));
    }
    return signatures;
}

MessageCase find_case(Schema const& grain, std::vector<MessageCase> const& cases,
                      std::string const& name)
{
    Names names;
    for (MessageCase const& one : cases) {
        names.push_back(one.protocol + '.' + one.name);
    }
    return cases[find_name(names, name, grain.name() + " has no message", signatures_of(cases))];
}

// One field without a name is given as its value, and several as an array.
json::object arguments_by_name(MessageCase const& message, json::value const& given)
{
    std::vector<Member> const fields = fields_to_give(message);
    bool const is_positional = has_positional_fields(message);
    if (!is_positional && given.is_object()) {
        return given.as_object();
    }
    json::array const values = fields.size() == 1 ? json::array(1, given)
                               : given.is_array() ? given.as_array()
                                                  : json::array();
    if (!is_positional || values.size() != fields.size()) {
        throw Problem(
            fmt::format("the JSON for {} must be {}", signature_of(message),
                        is_positional ? "an array with a value for each field" : "an object"));
    }
    json::object named;
    for (std::size_t i = 0; i < fields.size(); ++i) {
        named[fields[i].name] = values[i];
    }
    return named;
}

std::string encode_argument(MessageCase const& message, Member const& field,
                            json::value const* given, SchemaLookup const& lookup)
{
    if (given == nullptr) {
        if (std::optional<std::string> const omitted = omitted_field(message.fields, field)) {
            return *omitted;
        }
        throw Problem(fmt::format("the field '{}' is missing; the message is {}", field.name,
                                  signature_of(message)));
    }
    try {
        return member_of_json(message.fields, field, *given,
                              {lookup, Required::fields_without_default});
    } catch (Problem const& problem) {
        throw Problem(
            fmt::format("the field '{}' of {}: {}", field.name, message.name, problem.what()));
    }
}

// The first `Reply` field becomes the message's only call, and any further ones have no caller.
std::string encode_case(MessageCase const& message, json::object const& arguments,
                        CallMessage& call)
{
    std::vector<Member> const expected = fields_to_give(message);
    for (auto const& argument : arguments) {
        if (std::ranges::count(expected, std::string(argument.key()), &Member::name) == 0) {
            throw CallProblem(CallExit::unknown_name,
                              fmt::format("there is no field '{}'; the message is {}",
                                          std::string(argument.key()), signature_of(message)));
        }
    }
    std::string bytes;
    detail::append_varint(bytes, static_cast<u128>(message.tag));
    for (Member const& field : message.fields.members()) {
        if (message.fields.type_of(field).form() != Form::reply) {
            bytes +=
                encode_argument(message, field, arguments.if_contains(field.name), call.lookup);
            continue;
        }
        StateWriter writer;
        writer.write_field(field.tag, call.reply ? 0U : 1U);
        bytes += writer.bytes();
        if (!call.reply) {
            call.reply = *message.fields.layout;
            call.reply->root = field.type;
        }
    }
    return bytes;
}

// The value of a `Reply[void]` is an empty tuple.
json::value shown_value(Type type, json::value value)
{
    return type.form() == Form::tuple && type.members().empty() ? json::value() : std::move(value);
}

// Encodes the arguments TYPE KEY... CASE [JSON] as a request. `grain` is the node's description of
// the type. Throws Problem.
CallMessage encode_call(Schema const& grain, std::span<std::string const> words, Duration timeout)
{
    namespace field = detail::wire_field;
    Layout const key = grain.key();
    Layout const messages = grain.messages();
    std::vector<MessageCase> const cases = cases_of(grain, messages);
    std::size_t const case_at = 1 + Type(key).members().size();
    if (words.size() <= case_at || words.size() > case_at + 2) {
        throw Problem(fmt::format(
            "the key of {} is {}; pass one argument for each part, then the message, and then its "
            "fields as one argument of JSON. The messages are {}",
            grain.name(), Type(key).outline(), fmt::join(signatures_of(cases), ", ")));
    }
    MessageCase const message = find_case(grain, cases, words[case_at]);
    json::object const arguments = words.size() > case_at + 1
                                       ? arguments_by_name(message, parse(words.back()))
                                       : json::object();
    CallMessage call;
    call.lookup = grain.lookup;
    StateWriter content;
    content.write_field(detail::field_tag(field::content),
                        Bytes(encode_case(message, arguments, call)));
    content.write_field(detail::field_tag(field::request), 1U);
    content.write_field(detail::field_tag(field::acknowledged), !call.reply);
    content.write_field(detail::field_tag(field::time_left), timeout.millis());
    content.write_field(detail::field_tag(field::calls), std::array{1U});

    detail::MessageHead head;
    head.to.type = String(grain.name());
    head.to.key = Bytes(key_of(grain, words.first(case_at)).key);
    head.type = String(message.protocol);
    head.revision = message.revision;
    detail::append_message(call.frame, encode(head).unwrap(), content.bytes());
    return call;
}

// Returns the problem of an ask that has failed with `error`.
CallProblem problem_of(AskError const& error)
{
    if (which(error) == AskError::Case::Failed) {
        return {CallExit::handler_failed,
                fmt::format("the handler replied with an error: {}",
                            detail::escape_controls(detail::error_with_details(error)))};
    }
    if (which(error) == AskError::Case::ActorCrashed) {
        return {CallExit::handler_failed,
                "the handler crashed; the log of the grain's node has the reason"};
    }
    return {CallExit::ask_failed,
            fmt::format("the ask failed with {}; the message {}", error.name().view(),
                        error.maybe_executed() ? "may have had an effect" : "has had no effect")};
}

// Returns the value in the content of a ReplyFrame, or throws CallProblem if it is an error.
json::value decode_reply(CallMessage const& message, std::string_view content, Secrets secrets)
{
    Option<AskError> refusal;
    StateReader reader(content, Unknown::skip);
    reader.read_field(detail::field_tag(detail::wire_field::error), refusal);
    if (refusal.is_some()) {
        throw problem_of(reader.failed() ? AskError{AskError::NoReply{}} : *refusal);
    }
    if (!message.reply) {
        return nullptr;
    }
    Type const whole = Type(*message.reply).element();
    Type const type = whole.member(1);
    json::value value = json_of_record(whole, content, message.lookup, secrets).at(0);
    Member const* const ok = type.form() == Form::sum ? type.find(1) : nullptr;
    if (ok == nullptr || ok->name != "Ok") {
        return shown_value(type, std::move(value));
    }
    if (json::value const* const error = value.as_object().if_contains("Err")) {
        throw CallProblem(CallExit::handler_failed,
                          "the handler replied with an error: " + text_of(error->at("value")));
    }
    return shown_value(type.type_of(*ok).member(1), value.at("Ok").at("value"));
}

// -- the command

// Returns the address of the node that runs with these options, or nothing if they do not fix it.
std::optional<std::string> address_of_node(ClusterOptions const& node)
{
    auto const [host, port] = detail::split_address(node.listen);
    if (port.empty() || port == "0") {
        return std::nullopt;
    }
    return host == "0.0.0.0" || host == "::" ? detail::joined_address("127.0.0.1", port)
                                             : node.listen;
}

// The command often runs with the environment or the janus.toml of a node.
void ignore_serve(CLI::App& app)
{
    app.get_option("--serve")->transform([](std::string const&) { return std::string("false"); });
}

Options read_call_options(std::span<std::string const> words)
{
    std::vector<char const*> arguments{"janusc"};
    for (std::string const& word : words) {
        arguments.push_back(word.c_str());
    }
    // A project's janus.toml may have settings, which only its program knows.
    detail::SettingOptions settings(detail::SettingOptions::Use::part_of_program);
    Options options =
        detail::read_command_line(static_cast<int>(arguments.size()), arguments.data(),
                                  "janusc call", settings, &ignore_serve);
    if (options.arguments.is_empty()) {
        throw Problem("usage: janusc call TYPE KEY... CASE [JSON]");
    }
    if (options.cluster.connect.is_empty()) {
        std::optional<std::string> const address = address_of_node(options.cluster);
        if (!address) {
            throw Problem("the address of a node is missing; pass --connect HOST:PORT, or set "
                          "JANUS_CONNECT");
        }
        options.cluster.connect.push(String(*address));
    }
    return options;
}

detail::DescriptionFrame describe(NodeSession& session, std::string const& type)
{
    constexpr Duration describe_timeout = seconds(5); // the node runs no code of the program
    Result<detail::DescriptionFrame> description = session.exchange<detail::DescriptionFrame>(
        to_frame(detail::DescribeFrame{String(type)}), describe_timeout);
    if (description.is_error()) {
        throw ClusterError("the node has stopped responding; no message was sent");
    }
    return *std::move(description);
}

// Returns the schema for the key in a `GrainRef`. The key counts as secret unless the node denies
// that. A node that has gone must not hide its reply.
Schema describe_target(NodeSession& session, std::string const& type)
try {
    String const description = describe(session, type).schema;
    if (description.is_empty()) {
        return Schema::with_secret_key();
    }
    Schema target{parse(description.view())};
    if (json::object& facts = target.facts.as_object(); facts["has_secret_key"] != false) {
        facts["secret_key"] = json::array(1, 0);
    }
    return target;
} catch (ClusterError const&) {
    return Schema::with_secret_key();
}

void call_once(Options const& options, Duration timeout, Secrets secrets)
{
    std::vector<std::string> words;
    for (String const& word : options.arguments) {
        words.push_back(word.to_std());
    }
    NodeSession session(options);
    words[0] = find_grain_type(describe(session, "").types, words[0]);
    String const description = describe(session, words[0]).schema;
    if (description.is_empty()) {
        throw Problem(fmt::format(
            "the node cannot describe {}, because the default value of a field panics", words[0]));
    }
    Schema const grain{parse(description.view()),
                       [&](std::string const& type) { return describe_target(session, type); }};
    CallMessage const message = encode_call(grain, words, timeout);
    auto const reply = session.exchange<detail::ReplyFrame>(message.frame, timeout);
    if (reply.is_error()) {
        throw problem_of(reply.error());
    }
    std::cout << text_of(decode_reply(message, reply->content.view(), secrets)) << '\n';
}

int report_call_failure(CallExit code, char const* text)
{
    std::cerr << "janusc: error: " << text << '\n';
    return static_cast<int>(code);
}

} // namespace

int call_grain(std::span<std::string const> words, Secrets secrets)
try {
    std::optional<Duration> const timeout = detail::read_duration(words[0]);
    if (!timeout || *timeout == Duration()) {
        throw Problem(fmt::format(
            "--timeout: '{}' is not a valid duration; write, for example, 500ms or 30s", words[0]));
    }
    call_once(read_call_options(words.subspan(1)), *timeout, secrets);
    return 0;
} catch (CallProblem const& problem) {
    return report_call_failure(problem.code, problem.what());
} catch (ClusterError const& error) {
    return report_call_failure(CallExit::no_node, error.what());
}

} // namespace janus::tool
