// Finds the part of a type that keeps it from being sent, stored or encoded.

#include "semantics/program/sendable.hpp"

#include "semantics/program/value_parts.hpp"

#include <fmt/format.h>
#include <utility>

namespace janus::semantics {

// -- messages and state

namespace {

using Reason = std::optional<std::string>;

/// Returns the reason for rejecting a type, such as "`fn()` is a function".
std::string rejection(TypeRef type, std::string_view reason)
{
    return fmt::format("`{}` {}", to_string(type), reason);
}

class SendabilityCheck {
public:
    explicit SendabilityCheck(bool storable) : storable_(storable) {}

    Reason of(TypeRef type)
    {
        switch (type->kind) {
        case TypeKind::structure:
            return of_structure(type);
        case TypeKind::variants:
            return of_variants(type);
        case TypeKind::function: // A closure's captures are checked where it is sent.
            return storable_ ? rejection(type, "is a function") : of_arguments(type);
        case TypeKind::one_of:
            return storable_ ? rejection(type, "is a message of one of several protocols")
                             : of_arguments(type);
        case TypeKind::range:
            return storable_ ? Reason(rejection(type, "is a range; store its two ends instead"))
                             : std::nullopt;
        case TypeKind::reference:
            return rejection(type, "is a reference to a value that it does not own");
        case TypeKind::slice:
            return rejection(type, "is a slice of elements that it does not own");
        case TypeKind::dyn:
            return rejection(type, "is a reference to a value of unknown type");
        case TypeKind::extern_type:
            if (type->extern_type->serializable) {
                return std::nullopt;
            }
            return rejection(type,
                             type->extern_type->is_handle()
                                 ? "is a handle of a C object, which exists only in this process"
                                 : "is a C++ type that is not declared `@serializable`");
        case TypeKind::supervisor_ref:
            return rejection(type, "is a supervisor; send its children instead");
        default:
            return of_arguments(type);
        }
    }

private:
    Reason of_arguments(TypeRef type)
    {
        for (TypeRef argument : type->arguments) {
            if (Reason reason = of(argument)) {
                return reason;
            }
        }
        return std::nullopt;
    }

    Reason of_structure(TypeRef type)
    {
        Struct const& structure = *type->structure;
        if (structure.builtin) {
            if (structure.name == "Task") {
                return rejection(type, "is a running task");
            }
            if (structure.name == "Iter") {
                return rejection(type, "iterates over elements that it does not own");
            }
            if (structure.name == "ActorRef") { // its protocol is checked where it is declared
                return storable_
                           ? Reason(rejection(
                                 type, "may refer to an actor that does not outlive the process"))
                           : std::nullopt;
            }
            if (structure.name == "GrainRef") {
                return std::nullopt;
            }
            if (storable_ && structure.name == "ClusterGroup") {
                return rejection(type, "is a group; store its name instead");
            }
            if (storable_ && (is_handle(type) || structure.name == "Pid")) {
                return rejection(type, "does not outlive the process");
            }
        }
        if (Reason reason = of_arguments(type)) {
            return reason;
        }
        return enter(&structure) ? of_fields(structure.fields, std::string{structure.name})
                                 : std::nullopt;
    }

    Reason of_variants(TypeRef type)
    {
        if (Reason reason = of_arguments(type)) {
            return reason;
        }
        Variants const& variants = *type->variants;
        if (!enter(&variants)) {
            return std::nullopt;
        }
        for (Case const& case_ : variants.cases) {
            std::string const owner = fmt::format("{}.{}", variants.name, case_.name);
            if (Reason reason = of_fields(case_.fields, owner)) {
                return reason;
            }
        }
        return std::nullopt;
    }

    template <class Fields> Reason of_fields(Fields const& fields, std::string const& owner)
    {
        for (Field const& field : fields) {
            if (field.transient || !field.type) {
                continue;
            }
            if (Reason reason = of(field.type)) {
                bool positional =
                    field.name.empty() || (field.name[0] >= '0' && field.name[0] <= '9');
                if (positional) {
                    return fmt::format("in `{}`: {}", owner, *reason);
                }
                return fmt::format("field `{}` of `{}`: {}", field.name, owner, *reason);
            }
        }
        return std::nullopt;
    }

    /// Returns false if the entity was visited before, which ends the search in a recursive type.
    bool enter(void const* entity)
    {
        if (std::ranges::find(entered_, entity) != entered_.end()) {
            return false;
        }
        entered_.push_back(entity);
        return true;
    }

    bool storable_;
    std::vector<void const*> entered_;
};

} // namespace

bool is_single_threaded(TypeRef type)
{
    // The switch has no `default`, so that the compiler reports a new kind of type.
    switch (type->kind) {
    case TypeKind::slice:
    case TypeKind::reference:
        return true;
    case TypeKind::structure:
        return is_iterator(type);
    case TypeKind::extern_type: // The objects of C have a lock, and a `Serialized` is a value.
        return !type->extern_type->serializable && !type->extern_type->is_handle();
    case TypeKind::i8:
    case TypeKind::i16:
    case TypeKind::i32:
    case TypeKind::i64:
    case TypeKind::i128:
    case TypeKind::u8:
    case TypeKind::u16:
    case TypeKind::u32:
    case TypeKind::u64:
    case TypeKind::u128:
    case TypeKind::isize:
    case TypeKind::usize:
    case TypeKind::f32:
    case TypeKind::f64:
    case TypeKind::boolean:
    case TypeKind::character:
    case TypeKind::void_:
    case TypeKind::never:
    case TypeKind::variants:
    case TypeKind::unique:
    case TypeKind::supervisor_ref:
    case TypeKind::option:
    case TypeKind::result:
    case TypeKind::tuple:
    case TypeKind::array:
    case TypeKind::one_of:
    case TypeKind::range:
    case TypeKind::variable:
    case TypeKind::error:
    case TypeKind::open_error: // The fields of every error type are sendable.
    case TypeKind::function:   // A closure that captures such a value is confined to its strand.
    case TypeKind::dyn:        // The caller must ask about the types that these two stand for.
    case TypeKind::parameter:
        break;
    }
    return false;
}

bool is_local_object(TypeRef type)
{
    return type->kind == TypeKind::function ||
           (type->kind == TypeKind::extern_type && !type->extern_type->serializable);
}

std::optional<std::string> why_not_sendable(TypeRef type)
{
    return SendabilityCheck{/*storable=*/false}.of(type);
}

std::optional<std::string> why_not_storable(TypeRef type)
{
    return SendabilityCheck{/*storable=*/true}.of(type);
}

std::optional<std::string> why_not_encodable(TypeTable& types, TypeRef type)
{
    if (Reason reason = why_not_sendable(type)) {
        return reason;
    }
    return find_rejected_part(types, type, [](ValuePart part) -> PartVerdict {
        if ((part.field && part.field->transient) ||
            is_library_type(part.type, {"ActorRef", "ClusterGroup", "GrainRef"})) {
            return AcceptPart{};
        }
        if (part.type->kind == TypeKind::function) {
            return RejectPart{rejection(part.type, "is a function")};
        }
        if (part.type->kind == TypeKind::range) {
            return RejectPart{rejection(part.type, "is a range; pass its two ends instead")};
        }
        if (is_handle(part.type) && !is_library_type(part.type, {"Reply"})) {
            return RejectPart{rejection(part.type, "belongs to one node")};
        }
        return InspectPart{};
    });
}

std::optional<std::string> why_error_stays_local(Variants const& error)
{
    for (Case const& one : error.cases) {
        for (Field const& field : one.fields) {
            if (any_part(field.type, is_local_object)) {
                return fmt::format("field `{}` of `{}.{}` cannot be encoded", field.name,
                                   error.name, one.name);
            }
        }
    }
    return std::nullopt;
}

std::optional<std::string> why_not_grain_key(TypeTable& types, TypeRef type)
{
    return find_rejected_part(types, type, [](ValuePart part) -> PartVerdict {
        if (part.type->kind != TypeKind::extern_type) {
            return InspectPart{};
        }
        return RejectPart{
            rejection(part.type, "is a C++ type, whose encoding changes with its class version")};
    });
}

// -- JSON

static PartVerdict reject_for_json(TypeRef type, std::string_view reason)
{
    return RejectPart{rejection(type, reason)};
}

static bool is_named_field(Field const* field)
{
    return field && !(field->name[0] >= '0' && field->name[0] <= '9');
}

/// A named field that is declared as a function or a C++ object is left out of the JSON, as it is
/// left out of the text of its value.
static bool is_left_out_of_json(Field const* field)
{
    return is_named_field(field) && is_local_object(field->type);
}

static bool may_be_written_as_null(TypeRef type)
{
    if (type->kind == TypeKind::unique) {
        return may_be_written_as_null(type->arguments[0]);
    }
    return type->kind == TypeKind::option || type->kind == TypeKind::void_;
}

static PartVerdict json_encoding_rule(ValuePart part)
{
    TypeRef const type = part.type;
    if (is_left_out_of_json(part.field)) {
        return AcceptPart{};
    }
    if (type->kind == TypeKind::function) {
        return reject_for_json(type, "is a function");
    }
    if (type->kind == TypeKind::result) {
        return reject_for_json(type, "may be an error, which a reader would take for a value; "
                                     "handle the error first, with `?`, `catch` or `match`");
    }
    if (type->kind == TypeKind::dyn || type->kind == TypeKind::extern_type) {
        return reject_for_json(type, "is opaque, so its fields are unknown");
    }
    if (is_handle(type)) {
        return reject_for_json(type, "has a meaning only in the running program");
    }
    return InspectPart{};
}

static PartVerdict json_decoding_rule(ValuePart part)
{
    TypeRef const type = part.type;
    if (is_left_out_of_json(part.field) && !part.field->initial) {
        return reject_for_json(type, "is not part of the JSON, and the field has no default");
    }
    if (type->kind == TypeKind::result) {
        return reject_for_json(type, "is a result, which has no form in JSON");
    }
    // A named field of the type `??T` is missing from the JSON if its outer option is `null`.
    if (type->kind == TypeKind::option && may_be_written_as_null(type->arguments[0]) &&
        !(is_named_field(part.field) && type->arguments[0]->kind == TypeKind::option)) {
        return reject_for_json(type, "has two values that are both written as `null`");
    }
    if (type->kind == TypeKind::slice) {
        return reject_for_json(type, "is a slice, so it cannot own the decoded elements");
    }
    bool const is_text =
        type->kind == TypeKind::open_error || type->kind == TypeKind::range ||
        type->kind == TypeKind::one_of || is_library_type(type, {"Pid"}) ||
        (type->variants && type->variants->builtin && type->variants->name == "ExitReason");
    if (is_text) {
        return reject_for_json(type,
                               "is written as a string from which the value cannot be restored");
    }
    return json_encoding_rule(part);
}

std::optional<std::string> why_not_json_encodable(TypeTable& types, TypeRef type)
{
    return find_rejected_part(types, type, json_encoding_rule);
}

std::optional<std::string> why_not_json_decodable(TypeTable& types, TypeRef type)
{
    return find_rejected_part(types, type, json_decoding_rule);
}

// -- SQL

static bool fits_sql_column(TypeRef type, bool is_optional = false, bool is_element = false)
{
    if (type->kind == TypeKind::option) {
        return !is_optional &&
               fits_sql_column(type->arguments[0], /*is_optional=*/true, is_element);
    }
    if (type->kind == TypeKind::unique) {
        return fits_sql_column(type->arguments[0], is_optional, is_element);
    }
    if (is_library_type(type, {"List"})) {
        return !is_element &&
               fits_sql_column(type->arguments[0], /*is_optional=*/false, /*is_element=*/true);
    }
    if (type->kind == TypeKind::variants) {
        return type->variants->payload_free && type->variants->kind != VariantsKind::flags;
    }
    return (is_integer(type) && integer_bits(type) <= 64) || is_float(type) ||
           type->kind == TypeKind::boolean || type->kind == TypeKind::parameter ||
           type->kind == TypeKind::error ||
           is_library_type(type, {"Bytes", "JsonValue", "SqlValue", "String", "Timestamp"});
}

static std::string sql_column_problem(TypeRef type)
{
    return fmt::format("a column cannot hold `{}`; use a number, `bool`, `String`, `Bytes`, "
                       "`Timestamp`, `JsonValue` or an enum, or an option or a list of those",
                       to_string(type));
}

std::optional<std::string> why_not_sql_value(TypeRef type)
{
    TypeRef const present = without_option(type);
    TypeRef const column = is_library_type(present, {"List"}) ? present->arguments[0] : type;
    if (column->kind == TypeKind::result) {
        return "it may be an error; handle the error first, with `?`, `catch` or `match`";
    }
    return fits_sql_column(type) ? std::nullopt : std::optional(sql_column_problem(type));
}

std::optional<std::string> why_not_sql_row(TypeTable& types, TypeRef type)
{
    bool has_columns =
        type->kind == TypeKind::tuple || (type->structure && !type->structure->builtin);
    return find_rejected_part(types, type, [&](ValuePart part) -> PartVerdict {
        if (std::exchange(has_columns, false)) { // The first part is the row itself.
            return InspectPart{};
        }
        if (fits_sql_column(part.type)) {
            return AcceptPart{};
        }
        return RejectPart{sql_column_problem(part.type)};
    });
}

} // namespace janus::semantics
