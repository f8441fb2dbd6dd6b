// Finds the requirements of the definitions in a checked program. This is the one list of the
// constructs that need something of a type.

#include "semantics/generics/requirements.hpp"

#include "semantics/environment/lost_errors.hpp"
#include "semantics/program/text/dump.hpp"
#include "semantics/program/text/schema.hpp"

namespace janus::semantics {

namespace {

/// Returns what a library function requires of its first type argument beyond its declared bounds.
std::optional<Need> need_of_library(LibraryRole role)
{
    switch (role) {
    case LibraryRole::makes_zero_values:
        return need::ZeroValue{};
    case LibraryRole::decodes_json:
        return need::JsonDecodable{};
    case LibraryRole::encodes_json:
        return need::JsonEncodable{};
    case LibraryRole::converts_sql_value:
        return need::SqlValue{};
    case LibraryRole::converts_sql_rows:
        return need::SqlRow{};
    default:
        return std::nullopt;
    }
}

/// Collects the requirements of one definition.
class RequirementCollector final : public Visitor {
public:
    using DroppedTypes = std::unordered_map<Expr const*, TypeRef>;

    RequirementCollector(Environment& environment, DroppedTypes const& dropped,
                         Entity const& entity, std::vector<TypeRef> parameters)
        : environment_(environment), dropped_(dropped), made_{&entity, std::move(parameters), {}}
    {
        for (TypeRef const parameter : made_.parameters) {
            require_bounds(parameter, parameter->bounds);
        }
    }

    void add(Struct& structure)
    {
        for (Field& field : structure.fields) {
            add_field(field);
        }
    }

    void add(Variants& variants)
    {
        for (Case& one : variants.cases) {
            for (Field& field : one.fields) {
                // Every error converts to `Error`, which can be sent, and which hides its fields.
                if (bool const is_error = variants.kind == VariantsKind::error;
                    is_error || variants.kind == VariantsKind::message) {
                    require(need::Sendable{is_error}, {field.type}, field.span);
                }
                add_field(field);
            }
        }
    }

    void add(Function& function)
    {
        if (auto const found = environment_.function_syntax.find(&function);
            found != environment_.function_syntax.end()) {
            for (auto const& [parameter, bounds] : found->second.where) {
                require_bounds(parameter.type, bounds);
            }
        }
        if (function.kind == FunctionKind::builtin) {
            return;
        }
        if (function.blocking) {
            for (Local const* const parameter : function.parameters) {
                require(need::BlockingArgument{}, {parameter->type}, parameter->span);
            }
        }
        visit_function(function);
        mention(function.result, function.span);
    }

    void add(Actor& actor)
    {
        mention(actor.message, actor.span);
        for (Local* const parameter : actor.parameters) {
            require(need::Sendable{}, {parameter->type}, parameter->span);
            if (actor.grain) {
                require(need::Storable{.is_key = true}, {parameter->type}, parameter->span);
                require(need::CanonicalKey{}, {parameter->type}, parameter->span);
            }
            bind(*parameter);
        }
        for (Field const& field : actor.state) {
            if (is_table(field.type)) {
                require(need::TableKey{}, {field.type->arguments[0]}, field.span);
                require(need::Storable{}, {field.type->arguments[1]}, field.span);
            } else if (actor.grain && !field.transient) {
                require(need::Storable{.may_be_transient = true}, {field.type}, field.span);
            } else if (actor.grain && is_session_field(field)) {
                require(need::Storable{.is_session = true}, {field.type}, field.span);
            }
            // A `Reply` in a grain's state starts out disconnected, and needs no initial value.
            bool const is_reply =
                field.type && field.type->structure == environment_.builtins.reply;
            if (!field.initial && !(actor.grain && is_reply)) {
                require(need::ZeroValue{field.name}, {field.type}, field.span);
            }
            mention(field.type, field.span);
        }
        // The type arguments of a grain are part of the name that it is stored under.
        if (actor.grain) {
            for (TypeRef const parameter : made_.parameters) {
                require(need::Storable{.is_in_name = true}, {parameter}, actor.span);
            }
        }
        if (actor.cache_key) {
            require(need::Bound{"Caching"},
                    {actor.cache_key, environment_.types.dyn(environment_.builtins.hash)},
                    actor.span);
        }
        for_each_root(actor, *this);
    }

    void add(Supervisor& supervisor)
    {
        for (Local* const parameter : supervisor.parameters) {
            bind(*parameter);
        }
        for (ChildSpec const& child : supervisor.children) {
            if (!child.type_arguments.empty()) {
                require(need::Instance{child.actor}, child.type_arguments, child.span);
            }
            if (child.is_remote) {
                add_remote_arguments(*child.actor, child.arguments);
            }
        }
        for_each_root(supervisor, *this);
    }

    void add(Global& global)
    {
        mention(global.type, global.span);
        if (global.initial) {
            visit(global.initial);
        } else if (!global.deferred) {
            require(need::ZeroValue{global.name}, {global.type}, global.span);
        }
    }

    Definition take() { return std::move(made_); }

    using Visitor::visit;

    void visit(Expr*& slot) override
    {
        Expr const& node = *slot;
        if (node.kind == ExprKind::integer) {
            require(need::FitsLiteral{&as<Integer>(node)}, {node.type}, node.span);
        } else if (node.kind == ExprKind::call) {
            add_call(as<Call>(node));
        } else if (node.kind == ExprKind::function_reference) {
            auto const& reference = as<FunctionRef>(node);
            add_use(*reference.function, nullptr, reference.type_arguments, node.span);
        } else if (node.kind == ExprKind::intrinsic) {
            add_intrinsic(as<IntrinsicCall>(node));
        } else if (node.kind == ExprKind::binary) {
            // A comparison with `null` does not look at the content of the option.
            auto const& binary = as<Binary>(node);
            if (binary.op == BinaryOp::shift_left || binary.op == BinaryOp::shift_right) {
                add_operator(binary.op, binary.right->type, node.span);
            }
            if (binary.left->kind != ExprKind::none && binary.right->kind != ExprKind::none) {
                add_operator(binary.op, binary.left->type, node.span);
            }
        } else if (node.kind == ExprKind::unary && as<Unary>(node).op == UnaryOp::bit_not &&
                   node.type->kind == TypeKind::parameter) {
            require(need::IntegerOperand{"~"}, {node.type}, node.span);
        } else if (node.kind == ExprKind::convert &&
                   as<Convert>(node).conversion == Conversion::dynamic) {
            require(need::TraitObject{}, {as<Convert>(node).operand->type, node.type}, node.span);
        } else if (node.kind == ExprKind::interpolation) {
            for (InterpolationPart const& part : as<Interpolation>(node).parts) {
                if (part.value) {
                    require(need::Printable{part.format}, {part.value->type}, part.value->span);
                }
            }
        }
        if (auto const lost = dropped_.find(&node); lost != dropped_.end()) {
            require(need::Droppable{}, {lost->second}, node.span);
        }
        mention(node.type, node.span);
        for_each_child(*slot, *this);
    }

    void visit(Stmt*& slot) override
    {
        if (slot->kind == StmtKind::let && !as<Let>(*slot).value) {
            auto const& let = as<Let>(*slot);
            if (let.local) {
                require(need::ZeroValue{let.local->name}, {let.local->type}, let.span);
            } else if (let.global) {
                require(need::ZeroValue{let.global->name}, {let.global->type}, let.span);
            }
        }
        if (slot->kind == StmtKind::assign && as<Assign>(*slot).compound) {
            add_operator(as<Assign>(*slot).op, as<Assign>(*slot).target->type, slot->span);
        }
        for_each_child(*slot, *this);
    }

    void bind(Local& local) override { mention(local.type, local.span); }

private:
    void require(Need need, std::vector<TypeRef> types, Span span)
    {
        if (std::ranges::count(types, nullptr) == 0) {
            made_.requirements.push_back({need, std::move(types), span});
        }
    }

    void require_bounds(TypeRef parameter, std::span<TypeRef const> bounds)
    {
        for (TypeRef const bound : bounds) {
            require(need::Bound{made_.entity->name}, {parameter, bound}, made_.entity->span);
        }
    }

    /// Naming a generic type instantiates its declaration.
    void mention(TypeRef type, Span span)
    {
        if (!type || type->arguments.empty() || !mentioned_.insert(type).second) {
            return;
        }
        for (TypeRef const argument : type->arguments) {
            mention(argument, span);
        }
        std::vector<TypeRef> const arguments{type->arguments.begin(), type->arguments.end()};
        if (type->kind == TypeKind::structure) {
            require(need::Instance{type->structure}, arguments, span);
        } else if (type->kind == TypeKind::variants) {
            require(need::Instance{type->variants}, arguments, span);
        } else if (type->kind == TypeKind::result) {
            require(need::ErrorType{}, {arguments[1]}, span);
        } else if (type->kind == TypeKind::range) {
            require(need::IntegerOperand{".."}, arguments, span);
        }
    }

    void add_field(Field& field)
    {
        mention(field.type, field.span);
        if (field.initial) {
            visit(field.initial);
        }
    }

    void add_use(Function const& function, TypeRef owner, std::span<TypeRef const> own, Span span)
    {
        if (std::optional<Need> const need = need_of_library(function.role); need && !own.empty()) {
            require(*need, {own[0]}, span);
        }
        for (TypeRef const argument : own) {
            mention(argument, span);
        }
        if (Requirement use = instance_of(function, owner, own, span); !use.types.empty()) {
            made_.requirements.push_back(std::move(use));
        }
    }

    void add_call(Call const& call)
    {
        Function const& function = *call.function;
        bool const has_receiver = function.owner && !call.arguments.empty() && call.arguments[0];
        TypeRef const owner = call.static_owner ? call.static_owner
                              : has_receiver    ? call.arguments[0]->type
                                                : nullptr;
        mention(call.static_owner, call.span);
        if (is_trait_method(function)) {
            std::vector<TypeRef> types{owner, call.trait};
            types.insert(types.end(), call.type_arguments.begin(), call.type_arguments.end());
            return require(need::TraitMethod{&function}, std::move(types), call.span);
        }
        if (function.kind == FunctionKind::builtin && function.name == "join" && owner) {
            require(need::Printable{}, {owner}, call.span);
        }
        add_use(function, owner, call.type_arguments, call.span);
    }

    void add_intrinsic(IntrinsicCall const& call)
    {
        std::span<Expr* const> const given(call.arguments.begin(), call.arguments.end());
        if (call.intrinsic == Intrinsic::spawn_remote) {
            add_remote_arguments(*call.actor, given);
        } else if (call.intrinsic == Intrinsic::start_remote_child) {
            add_remote_arguments(*call.actor, given.subspan(2)); // after the supervisor and the id
        }
        switch (call.intrinsic) {
        case Intrinsic::print:
        case Intrinsic::println:
        case Intrinsic::eprint:
        case Intrinsic::eprintln:
        case Intrinsic::log:
        case Intrinsic::open_error:
        case Intrinsic::to_text:
            for (Expr const* const argument : call.arguments) {
                require(need::Printable{}, {argument->type}, argument->span);
            }
            return;
        case Intrinsic::min:
        case Intrinsic::max:
            return add_operator(BinaryOp::less, call.type, call.span);
        case Intrinsic::old_field:
            return require(need::Storable{}, {call.type}, call.span);
        default:
            for (TypeRef const argument : call.type_arguments) {
                mention(argument, call.span);
            }
            if (!call.type_arguments.empty()) {
                require(need::Instance{call.actor},
                        {call.type_arguments.begin(), call.type_arguments.end()}, call.span);
            }
        }
    }

    /// `arguments` is empty for a pool, and may be followed by the name of a node.
    void add_remote_arguments(Actor const& actor, std::span<Expr* const> arguments)
    {
        for (std::size_t at = 0; at < arguments.size() && at < actor.parameters.size(); ++at) {
            require(need::RemoteArgument{&actor, actor.parameters[at]}, {arguments[at]->type},
                    arguments[at]->span);
        }
    }

    void add_operator(BinaryOp op, TypeRef operand, Span span)
    {
        if (op >= BinaryOp::bit_or && op <= BinaryOp::shift_right &&
            operand->kind == TypeKind::parameter) {
            require(need::IntegerOperand{name_of(op)}, {operand}, span);
        }
        if (op > BinaryOp::greater_equal || operand->kind <= TypeKind::never) {
            return;
        }
        Builtins const& known = environment_.builtins;
        Trait* const trait = op <= BinaryOp::not_equal ? known.eq : known.ord;
        require(need::Bound{name_of(op)}, {operand, environment_.types.dyn(trait)}, span);
    }

    Environment& environment_;
    DroppedTypes const& dropped_;
    Definition made_;
    std::unordered_set<TypeRef> mentioned_;
};

} // namespace

/// Returns the type parameters that the function can mention: those of the type or the actor
/// around it, then its own.
static std::vector<TypeRef> parameters_of(Function const& function)
{
    std::vector<TypeRef> parameters;
    if (function.actor) {
        parameters = types_of_parameters(function.actor->generics);
    }
    collect_parameters(function.owner, parameters);
    for (TypeParameter const& parameter : function.generics) {
        parameters.push_back(parameter.type);
    }
    return parameters;
}

Requirement instance_of(Function const& function, TypeRef owner, std::span<TypeRef const> own,
                        Span span)
{
    Substitution const arguments = substitution_for(function, owner, own);
    // Inside an actor, the actor's type parameters stand for themselves.
    std::vector<TypeRef> types = parameters_of(function);
    for (TypeRef& type : types) {
        if (auto const found = arguments.find(type->number); found != arguments.end()) {
            type = found->second;
        }
    }
    return {need::Instance{&function}, std::move(types), span};
}

std::optional<Definition> collect_requirements(Environment& environment, Owner owner,
                                               std::span<DroppedValue const> dropped)
{
    std::vector<TypeRef> parameters;
    if (Function const* const function = owner_as<Function>(owner)) {
        // Each impl has its own copy of a default method.
        if (is_trait_method(*function)) {
            return std::nullopt;
        }
        parameters = parameters_of(*function);
    } else if (Struct const* const structure = owner_as<Struct>(owner)) {
        parameters = types_of_parameters(structure->generics);
    } else if (Variants const* const variants = owner_as<Variants>(owner)) {
        parameters = types_of_parameters(variants->generics);
    } else if (Actor const* const actor = owner_as<Actor>(owner)) {
        parameters = types_of_parameters(actor->generics);
    }
    if (!entity_of(owner).module && parameters.empty()) {
        return std::nullopt;
    }
    auto const lost = dropped_generic_values(environment.builtins, dropped);
    RequirementCollector collector{environment, lost, entity_of(owner), std::move(parameters)};
    std::visit([&](auto* entity) { collector.add(*entity); }, owner);
    return collector.take();
}

} // namespace janus::semantics
