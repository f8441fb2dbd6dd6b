// `janusc call` asks a node for the description of a grain type, sends one message to a grain of
// that type, and prints the reply.

#include <iostream>
#include <vector>

#include <CLI/CLI.hpp>
#include <fmt/format.h>

#include "call_message.hpp"
#include "client/client_frames.hpp"
#include "commands.hpp"
#include "node_session.hpp"
#include "program/command_line.hpp"
#include "program/duration_option.hpp"
#include "transport/tcp_net.hpp"

namespace janus::tool {

namespace {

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
