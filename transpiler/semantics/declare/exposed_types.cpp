#include "semantics/declare/exposed_types.hpp"

#include "semantics/program/json_support.hpp"
#include "semantics/program/sendable.hpp"
#include "semantics/program/substitute.hpp"
#include "semantics/program/value_parts.hpp"

#include <fmt/format.h>

namespace janus::semantics {

namespace {

enum class Direction : std::uint8_t { from_client, to_client };

struct Refusal {
    std::string reason;
    std::string help;
};

bool is_exposable_library_type(TypeRef type)
{
    return is_library_type(type, {"Bytes", "Caller", "Deque", "Duration", "HashMap", "JsonValue",
                                  "List", "Set", "SortedMap", "String", "Timestamp"});
}

/// Applies the rules that go beyond those of JSON.
std::optional<Refusal> refuse_part(ValuePart part, Direction direction)
{
    TypeRef const type = part.type;
    auto const because = [&](std::string_view reason, std::string help) {
        return Refusal{fmt::format("`{}` {}", to_string(type), reason), std::move(help)};
    };
    if (direction == Direction::to_client && part.field && part.field->is_secret) {
        return Refusal{"it is `@secret`, and JSON does not mask it",
                       "reply with a struct that lacks this field"};
    }
    if (is_library_type(type, {"ActorRef", "GrainRef"})) {
        return because("refers to an actor or a grain, and would bypass `on_authorize`",
                       "pass the key of a grain instead, such as `room: String`");
    }
    if (type->kind == TypeKind::result) {
        return because("is a result, which has no form in JSON",
                       "declare `Reply[T]`, and pass an error to `reply.send`");
    }
    if (direction == Direction::from_client && is_caller(type)) {
        return because("would come from the client, which could then pose as any caller",
                       "make the `Caller` a field of the case itself, as in `Add { by: Caller }`, "
                       "where the server fills it in");
    }
    bool const is_from_library =
        (type->structure && type->structure->builtin && !is_exposable_library_type(type)) ||
        (type->variants && type->variants->builtin && !type->variants->payload_free);
    if (is_from_library || is_local_object(type) || type->kind == TypeKind::never) {
        return because("has no form that a client could use",
                       "copy what the client needs into a struct of your own");
    }
    return std::nullopt;
}

std::optional<Refusal> refuse_type(TypeTable& types, TypeRef whole, Direction direction)
{
    std::string help;
    auto reason = find_rejected_part(types, whole, [&](ValuePart part) -> PartVerdict {
        std::optional<Refusal> refusal = refuse_part(part, direction);
        if (!refusal) {
            return InspectPart{};
        }
        help = std::move(refusal->help);
        return RejectPart{std::move(refusal->reason)};
    });
    if (reason) {
        return Refusal{*std::move(reason), std::move(help)};
    }
    // A client must be able to tell all values apart, just as a decoder must.
    if ((reason = why_not_json_decodable(types, whole))) {
        return Refusal{*std::move(reason),
                       "use numbers, strings, collections, and structs or enums of these"};
    }
    return std::nullopt;
}

} // namespace

void check_exposed_types(Environment& environment, ExposedCase const& exposed)
{
    Case const& message = *exposed.message;
    Substitution arguments;
    for (std::size_t at = 0; at < exposed.protocol->arguments.size(); ++at) {
        arguments[exposed.protocol->variants->generics[at].type->number] =
            exposed.protocol->arguments[at];
    }
    for (Field const& field : message.fields) {
        // The server fills in only a field that is declared as a `Caller`.
        if (!field.type || is_caller(field.type)) {
            continue;
        }
        TypeRef const type = substitute(environment.types, field.type, arguments);
        bool const is_reply = &field - message.fields.data() == message.reply_field;
        auto const refusal = refuse_type(environment.types, is_reply ? type->arguments[0] : type,
                                         is_reply ? Direction::to_client : Direction::from_client);
        if (!refusal) {
            continue;
        }
        Diagnostic problem{
            Code::S8002, exposed.span,
            is_reply ? fmt::format("the reply of `{}` cannot be sent to a client", message.name)
                     : fmt::format("a client cannot send the field `{}` of `{}`", field.name,
                                   message.name)};
        if (exposed.protocol->variants->module) {
            problem.at(field.span, "declared here");
        }
        environment.report(problem.note(refusal->reason).suggest(refusal->help));
    }
}

void check_exposed_key(Environment& environment, Actor const& grain)
{
    for (Local const* const part : grain.parameters) {
        if (auto const refusal =
                refuse_type(environment.types, part->type, Direction::from_client)) {
            environment.report(
                Diagnostic{Code::S8002, part->span,
                           fmt::format("a client cannot send `{}`, which is in the key of `{}`",
                                       part->name, grain.name)}
                    .note(refusal->reason)
                    .suggest("use a string or a number as the key"));
        }
    }
}

} // namespace janus::semantics
