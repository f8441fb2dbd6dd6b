#include "semantics/program/sendable.hpp"

#include "diagnostics/quoted.hpp"
#include "semantics/program/value_parts.hpp"

#include <algorithm>
#include <vector>

namespace janus::semantics {

using diagnostics::quoted;

namespace {

using Reason = std::optional<std::string>;

class Check {
public:
    explicit Check(bool storable) : storable_(storable) {}

    Reason of(TypeRef type);

private:
    Reason of_arguments(TypeRef type);
    Reason of_structure(TypeRef type);
    Reason of_variants(TypeRef type);
    template <class Fields> Reason of_fields(Fields const& fields, std::string const& owner);

    /// A type that contains itself is asked about once.
    bool enter(void const* entity);

    bool storable_;
    std::vector<void const*> entered_;
};

bool Check::enter(void const* entity)
{
    if (std::find(entered_.begin(), entered_.end(), entity) != entered_.end())
        return false;
    entered_.push_back(entity);
    return true;
}

Reason Check::of(TypeRef type)
{
    std::string name = quoted(to_string(type));
    switch (type->kind) {
    case TypeKind::structure:
        return of_structure(type);
    case TypeKind::variants:
        return of_variants(type);
    case TypeKind::function: // what it shares with others is seen where it is sent
        return storable_ ? Reason(name + " is a function") : of_arguments(type);
    case TypeKind::one_of:
        return storable_ ? Reason(name + " is a message of one of several protocols")
                         : of_arguments(type);
    case TypeKind::range:
        return storable_ ? Reason(name + " is a range; store its two ends instead") : std::nullopt;
    case TypeKind::reference:
        return name + " is a reference to somebody else's value";
    case TypeKind::slice:
        return name + " is a view of somebody else's elements";
    case TypeKind::dyn:
        return name + " is a reference to a value of unknown type";
    case TypeKind::extern_type:
        if (type->extern_type->serializable)
            return std::nullopt;
        return name + " is a C++ type that is not declared `@serializable`";
    case TypeKind::supervisor_ref:
        return name + " is a supervisor; send its children instead";
    default:
        return of_arguments(type);
    }
}

Reason Check::of_arguments(TypeRef type)
{
    for (TypeRef argument : type->arguments) {
        if (Reason reason = of(argument))
            return reason;
    }
    return std::nullopt;
}

template <class Fields> Reason Check::of_fields(Fields const& fields, std::string const& owner)
{
    for (Field const& field : fields) {
        if (field.transient || !field.type)
            continue;
        if (Reason reason = of(field.type)) {
            bool positional = field.name.empty() || (field.name[0] >= '0' && field.name[0] <= '9');
            if (positional)
                return "in " + quoted(owner) + ": " + *reason;
            return "field " + quoted(field.name) + " of " + quoted(owner) + ": " + *reason;
        }
    }
    return std::nullopt;
}

Reason Check::of_structure(TypeRef type)
{
    Struct const& structure = *type->structure;
    if (structure.builtin) {
        if (structure.name == "Task")
            return quoted(to_string(type)) + " is a running task";
        if (structure.name == "Iter")
            return quoted(to_string(type)) + " goes through elements that somebody else holds";
        if (structure.name == "ActorRef") // its protocol is checked where it is declared
            return storable_ ? Reason(quoted(to_string(type)) + " may name an actor that ends with "
                                                                "the process")
                             : std::nullopt;
        if (storable_ && (is_handle(type) || structure.name == "Pid"))
            return quoted(to_string(type)) + " ends with the process";
    }
    if (Reason reason = of_arguments(type))
        return reason;
    return enter(&structure) ? of_fields(structure.fields, std::string{structure.name})
                             : std::nullopt;
}

Reason Check::of_variants(TypeRef type)
{
    if (Reason reason = of_arguments(type))
        return reason;
    Variants const& variants = *type->variants;
    if (!enter(&variants))
        return std::nullopt;
    for (Case const& case_ : variants.cases) {
        std::string owner = std::string{variants.name} + "." + std::string{case_.name};
        if (Reason reason = of_fields(case_.fields, owner))
            return reason;
    }
    return std::nullopt;
}

} // namespace

bool is_local_object(TypeRef type)
{
    return type->kind == TypeKind::function ||
           (type->kind == TypeKind::extern_type && !type->extern_type->serializable);
}

std::optional<std::string> why_not_sendable(TypeRef type)
{
    return Check{false}.of(type);
}

std::optional<std::string> why_not_storable(TypeRef type)
{
    return Check{true}.of(type);
}

std::optional<std::string> why_not_grain_key(TypeTable& types, TypeRef type)
{
    return find_rejected_part(types, type, [](ValuePart part) -> PartVerdict {
        if (part.type->kind != TypeKind::extern_type)
            return InspectPart{};
        return RejectPart{quoted(to_string(part.type)) +
                          " is a C++ type, whose encoding changes with its class version"};
    });
}

} // namespace janus::semantics
