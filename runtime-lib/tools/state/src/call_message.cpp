#include "call_message.hpp"

#include <algorithm>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <janus/values/text.hpp>

#include "codec/encoded_fields.hpp"
#include "peer/frames.hpp"
#include "schema/state_json.hpp"
#include "type_names.hpp"
#include "values/error_text.hpp"
#include "wire/value_codec.hpp"

namespace janus::tool {

using namespace schema;

namespace {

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

// Encodes a field whose type is written as in a schema.
std::string plain_field(std::uint32_t tag, char const* type, json::value const& value)
{
    return field_of_json(tag, layout_of(parse(type)), value);
}

std::string counted_field(std::string_view name, std::string_view bytes)
{
    std::string field;
    detail::append_counted_field(field, detail::field_tag(name), bytes);
    return field;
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
        bytes += plain_field(field.tag, R"("u64")", call.reply ? 0 : 1);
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

} // namespace

std::string find_grain_type(List<String> const& types, std::string const& name)
{
    Names names;
    for (String const& type : types) {
        names.push_back(type.to_std());
    }
    std::ranges::sort(names);
    return names[find_name(names, name, "the node has no grain type", names)];
}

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
    std::string content = counted_field(field::content, encode_case(message, arguments, call));
    content += plain_field(detail::field_tag(field::request), R"("u64")", 1);
    content += plain_field(detail::field_tag(field::acknowledged), R"("bool")", !call.reply);
    content += plain_field(detail::field_tag(field::time_left), R"("i64")", timeout.millis());
    content +=
        plain_field(detail::field_tag(field::calls), R"(["list", "u64"])", json::array(1, 1));

    detail::MessageHead head;
    head.to.type = String(grain.name());
    head.to.key = Bytes(key_of(grain, words.first(case_at)).key);
    head.type = String(message.protocol);
    head.revision = message.revision;
    detail::append_message(call.frame, encode(head).unwrap(), content);
    return call;
}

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

CallProblem problem_of(AskError const& error)
{
    if (which(error) == AskError::Case::Failed) {
        return {CallExit::handler_failed, fmt::format("the handler replied with an error: {}",
                                                      detail::error_with_details(error))};
    }
    if (which(error) == AskError::Case::ActorCrashed) {
        return {CallExit::handler_failed,
                "the handler crashed; the log of the grain's node has the reason"};
    }
    return {CallExit::ask_failed,
            fmt::format("the ask failed with {}; the message {}", error.name().view(),
                        error.maybe_executed() ? "may have had an effect" : "has had no effect")};
}

} // namespace janus::tool
