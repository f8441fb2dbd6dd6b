// Defines the effects of each kind of node, and searches code for them. The switches over nodes
// have no `default`, so that the compiler reports a new kind of node.

#include "semantics/analyse/effects/node_effects.hpp"

#include "semantics/analyse/effects/passes.hpp"
#include "semantics/environment/traits.hpp"
#include "semantics/environment/zero_values.hpp"
#include "semantics/program/places.hpp"
#include "semantics/program/value_parts.hpp"
#include "semantics/program/walk.hpp"

#include <utility>

namespace janus::semantics {

// -- single nodes

/// Returns whether the program may define how values of this type are compared, hashed or printed.
static bool may_have_impls(TypeRef type)
{
    bool const is_declared = (type->kind == TypeKind::structure && !type->structure->builtin) ||
                             type->kind == TypeKind::variants || type->kind == TypeKind::unique ||
                             type->kind == TypeKind::parameter || type->kind == TypeKind::dyn ||
                             type->kind == TypeKind::open_error ||
                             type->kind == TypeKind::extern_type;
    return is_declared || std::ranges::any_of(type->arguments, may_have_impls);
}

static bool has_generic_part(TypeRef type)
{
    return type->kind == TypeKind::parameter
               ? !is_any_number(type)
               : type->open && std::ranges::any_of(type->arguments, has_generic_part);
}

/// Records that a value of this type may be created, compared, hashed or printed.
static void add_impls_of(TypeRef type, Accesses& found)
{
    found.calls_impls = found.calls_impls || may_have_impls(type);
    found.calls_generic_impls = found.calls_generic_impls || has_generic_part(type);
}

static void add_impls_of(Expr const* operand, Accesses& found)
{
    if (operand) {
        add_impls_of(operand->type, found);
    }
}

static TypeRef error_type_in(TypeRef type)
{
    return type->kind == TypeKind::result ? type->arguments[1] : type;
}

/// Adds the impls that the node calls on its operands. A call is left to `effects_of_call_node`.
static void add_impls_of_operands(Expr const& node, Accesses& found)
{
    if (node.kind == ExprKind::intrinsic) {
        for (Expr const* const argument : as<IntrinsicCall>(node).arguments) {
            add_impls_of(argument, found);
        }
    } else if (node.kind == ExprKind::interpolation) {
        for (InterpolationPart const& part : as<Interpolation>(node).parts) {
            add_impls_of(part.value, found);
        }
    } else if (node.kind == ExprKind::binary && as<Binary>(node).op != BinaryOp::concatenate) {
        TypeRef const type = as<Binary>(node).left->type;
        add_impls_of(type, found);
        found.calls_generic_impls |= error_type_in(type)->kind == TypeKind::open_error;
    } else if (node.kind == ExprKind::index) {
        add_impls_of(as<Index>(node).index, found);
    } else if (node.kind == ExprKind::map && !as<MapLiteral>(node).entries.empty()) {
        add_impls_of(as<MapLiteral>(node).entries.front(), found);
    } else if (node.kind == ExprKind::propagate &&
               as<Propagate>(node).operand->type->kind == TypeKind::result) {
        // Widening an error prints it.
        add_impls_of(error_type_in(as<Propagate>(node).operand->type), found);
    } else if (node.kind == ExprKind::convert &&
               error_type_in(node.type)->kind == TypeKind::open_error) {
        add_impls_of(error_type_in(as<Convert>(node).operand->type), found);
    }
}

static EffectSet effects_of_intrinsic(Intrinsic which)
{
    switch (which) {
    case Intrinsic::spawn_actor:
    case Intrinsic::spawn_remote:
    case Intrinsic::start_supervisor:
    case Intrinsic::activate_grain:
    case Intrinsic::start_child:
    case Intrinsic::start_remote_child:
        return {EffectKind::starts_actor};
    case Intrinsic::grain_reference:
        return {EffectKind::names_grain};
    case Intrinsic::send:
        return {EffectKind::sends};
    case Intrinsic::try_send:
    case Intrinsic::send_after:
    case Intrinsic::ask:
        return {EffectKind::sends, EffectKind::io};
    case Intrinsic::post:
    case Intrinsic::enlist:
        return {EffectKind::sends, EffectKind::changes_grain};
    case Intrinsic::remind:
    case Intrinsic::remind_cron:
    case Intrinsic::forget:
        return {EffectKind::uses_self, EffectKind::changes_grain};
    case Intrinsic::self_ref:
    case Intrinsic::stop_self:
    case Intrinsic::acknowledgement:
    case Intrinsic::unhandled:
        return {EffectKind::uses_self};
    case Intrinsic::receive_message:
        return {EffectKind::uses_self, EffectKind::io};
    case Intrinsic::query:
    case Intrinsic::count:
    case Intrinsic::cluster_idle:
    case Intrinsic::cluster_run:
    case Intrinsic::supervisor_child:
    case Intrinsic::whereis:
    case Intrinsic::deactivate:
    case Intrinsic::await_task:
    case Intrinsic::cache_get:
    case Intrinsic::cache_put:
    case Intrinsic::cache_drop:
        return {EffectKind::io};
    case Intrinsic::print:
    case Intrinsic::println:
    case Intrinsic::eprint:
    case Intrinsic::eprintln:
    case Intrinsic::log:
        return {EffectKind::output};
    case Intrinsic::assert_:
        return {EffectKind::panics};
    case Intrinsic::old_field:
        return {EffectKind::runs_defaults};
    case Intrinsic::mask:
    case Intrinsic::open_error:
    case Intrinsic::abs:
    case Intrinsic::min:
    case Intrinsic::max:
    case Intrinsic::to_text:
    case Intrinsic::error_name:
    case Intrinsic::format_text:
    case Intrinsic::flags_has:
    case Intrinsic::hash:
    case Intrinsic::old_has:
        return {};
    }
    return {EffectKind::unknown};
}

static Accesses effects_of_call_node(Call const& call)
{
    Function const& callee = *call.function;
    Accesses found = effects_of_entering(callee);
    for (std::size_t at = 0; is_native(callee) && at < call.arguments.size(); ++at) {
        Expr const& argument = *call.arguments[at];
        found.calls_values = found.calls_values || holds_callbacks(argument.type) ||
                             (takes_callback(callee, at) && !named_function(argument));
        if (!reads_only_length(callee)) {
            add_impls_of(&argument, found);
        }
    }
    if (found.effects.has({EffectKind::runs_defaults})) {
        add_impls_of(call.type, found);
    }
    return found;
}

bool holds_callbacks(TypeRef type)
{
    return is_library_type(type, {"Iter", "CancelToken", "Context"}) ||
           std::ranges::any_of(type->arguments, holds_callbacks);
}

bool may_hold_code(TypeRef type)
{
    return any_part(type, [](TypeRef part) {
        return part->kind == TypeKind::function || part->kind == TypeKind::dyn ||
               holds_callbacks(part);
    });
}

bool reads_only_length(Function const& function)
{
    return function.kind == FunctionKind::builtin &&
           (function.name == "len" || function.name == "is_empty");
}

Accesses effects_of_entering(Function const& function)
{
    Accesses found;
    if (is_native(function)) {
        found.effects = function.declared_effects;
        found.calls_values = function.foreign && function.foreign->has_stand_in;
        found.resets_actor = found.effects.has({EffectKind::erases});
        // A commit affects the state as one during a wait does.
        found.waits = found.effects.has({EffectKind::saves});
        found.calls_impls = function.role == LibraryRole::decodes_json; // It may hash keys.
        if (function.role == LibraryRole::decodes_json ||
            function.role == LibraryRole::converts_sql_rows ||
            function.role == LibraryRole::makes_zero_values) {
            found.effects.add({EffectKind::runs_defaults});
        }
    } else if (is_trait_method(function)) {
        found.effects = {EffectKind::dispatches};
        // A derived method calls those of the fields.
        found.calls_impls = found.calls_generic_impls = !function.module;
    }
    return found;
}

Accesses effects_of_node(Expr const& node)
{
    Accesses found;
    switch (node.kind) {
    case ExprKind::call:
        found = effects_of_call_node(as<Call>(node));
        break;
    case ExprKind::call_value: {
        Function const* const callee = named_function(*as<CallValue>(node).callee);
        found.calls_values = !callee || is_native(*callee);
        break;
    }
    case ExprKind::intrinsic:
        found.effects = effects_of_intrinsic(as<IntrinsicCall>(node).intrinsic);
        break;
    case ExprKind::panic_none:
        found.effects = {EffectKind::panics};
        break;
    case ExprKind::spawn_task:
        found.effects = {EffectKind::starts_task};
        break;
    case ExprKind::nursery:
    case ExprKind::select:
        found.effects = {EffectKind::io};
        break;
    case ExprKind::integer:
    case ExprKind::floating:
    case ExprKind::string:
    case ExprKind::bytes:
    case ExprKind::boolean:
    case ExprKind::unit:
    case ExprKind::none:
    case ExprKind::local:
    case ExprKind::global:
    case ExprKind::function_reference:
    case ExprKind::self_reference:
    case ExprKind::field:
    case ExprKind::tuple_element:
    case ExprKind::slice:
    case ExprKind::index:
    case ExprKind::unary:
    case ExprKind::binary:
    case ExprKind::and_:
    case ExprKind::or_:
    case ExprKind::convert:
    case ExprKind::construct:
    case ExprKind::construct_case:
    case ExprKind::enum_case:
    case ExprKind::tuple:
    case ExprKind::list:
    case ExprKind::repeat:
    case ExprKind::map:
    case ExprKind::interpolation:
    case ExprKind::range:
    case ExprKind::if_:
    case ExprKind::match:
    case ExprKind::block:
    case ExprKind::propagate:
    case ExprKind::catch_:
    case ExprKind::coalesce:
    case ExprKind::option_chain:
    case ExprKind::closure:
    case ExprKind::return_:
    case ExprKind::break_:
    case ExprKind::continue_:
        break;
    }
    add_impls_of_operands(node, found);
    found.waits = found.waits || lets_others_run(node);
    return found;
}

Accesses effects_of_node(Stmt const& node)
{
    Accesses found;
    switch (node.kind) {
    case StmtKind::let: {
        Local const* const zero = as<Let>(node).value ? nullptr : as<Let>(node).local;
        if (zero && !starts_empty(zero->type) &&
            (zero->type->open || !defaults_in_zero(zero->type).empty())) {
            found.effects = {EffectKind::runs_defaults};
            add_impls_of(zero->type, found);
        }
        break;
    }
    case StmtKind::while_:
        found.waits = as<While>(node).may_yield;
        break;
    case StmtKind::for_:
        found.waits = as<For>(node).may_yield || receives(node);
        found.calls_values = holds_callbacks(as<For>(node).iterable->type);
        if (receives(node)) {
            found.effects = {EffectKind::io};
        }
        break;
    case StmtKind::assign:
    case StmtKind::expression:
    case StmtKind::defer:
        break;
    }
    return found;
}

Accesses effects_of_node(Pattern const& node)
{
    bool const compares = node.kind == PatternKind::literal ||
                          node.kind == PatternKind::not_literal || node.kind == PatternKind::range;
    Accesses found;
    add_impls_of(compares ? as<LiteralPattern>(node).value : nullptr, found);
    return found;
}

// -- reached code

namespace {

/// Resolves indirect calls by rapid type analysis: a function value can run only if reached code
/// creates it, and an impl only if reached code mentions its type.
class ReachedCodeWalker final : public Visitor {
public:
    ReachedCodeWalker(CodeSearch search, std::function<bool(ReachedNode)> const& test)
        : search_(search), test_(test)
    {}

    std::optional<ReachedNode> run(std::vector<Expr*> const& roots, TypeRef initialised = nullptr)
    {
        if (initialised && !roots.empty()) {
            node_ = roots.front();
            note_type(initialised);
        }
        // A work list keeps the stack shallow, however long a chain of calls is.
        enqueue(roots);
        while (!found_ && !open_.empty()) {
            for (Expr* code : std::exchange(open_, {})) {
                visit(code);
            }
            if (open_.empty() && search_.reach != Reach::named_calls) {
                follow_indirect_calls();
            }
        }
        // Only the actor's type arguments can bring unseen code to an initial value.
        if (search_.includes_unseen_code && generic_node_ &&
            may_run_unseen_code(search_.program, so_far_)) {
            note(*generic_node_, {.places = {}, .effects = {EffectKind::unknown}});
        }
        return found_;
    }

    void visit(Expr*& slot) override
    {
        node_ = slot;
        note(*slot, effects_of_node(*slot));
        if (found_) {
            return;
        }
        if (slot->kind == ExprKind::call) {
            follow_call(as<Call>(*slot));
        } else if (slot->kind == ExprKind::call_value) {
            follow_value(*as<CallValue>(*slot).callee);
        }
        if (search_.reach != Reach::named_calls) {
            note_sources_of_code(*slot);
        }
        if (slot->kind != ExprKind::closure) {
            for_each_child(*slot, *this);
        }
    }
    void visit(Stmt*& slot) override
    {
        if (slot->kind == StmtKind::for_) {
            note(*as<For>(*slot).iterable, effects_of_node(*slot));
        } else if (slot->kind == StmtKind::let && !as<Let>(*slot).value && as<Let>(*slot).local) {
            TypeRef const type = as<Let>(*slot).local->type;
            enqueue(defaults_in_zero(type));
            if (type->open) {
                so_far_.add_flags(effects_of_node(*slot));
            }
            note_type(type);
        }
        for_each_child(*slot, *this);
    }
    void visit(Pattern*& slot) override
    {
        so_far_.add_flags(effects_of_node(*slot));
        for_each_child(*slot, *this);
    }

private:
    void enqueue(std::vector<Expr*> const& roots)
    {
        for (Expr* const code : roots) {
            if (code && queued_.insert(code).second) {
                open_.push_back(code);
            }
        }
    }

    void note(Expr const& node, Accesses const& own)
    {
        so_far_.add_flags(own);
        if (!found_ && test_({&node, own.effects})) {
            found_ = ReachedNode{&node, own.effects};
        }
    }

    void follow(Function const& function)
    {
        if (is_trait_method(function)) {
            trait_methods_.emplace(function.owner, function.name);
        } else {
            enqueue({function.body});
        }
    }

    void follow_value(Expr const& value)
    {
        if (Function const* const function = named_function(value)) {
            note(value, effects_of_entering(*function));
            follow(*function);
        }
    }

    void follow_call(Call const& call)
    {
        follow(*call.function);
        for (std::size_t at = 0; at < call.arguments.size(); ++at) {
            if (is_borrowed(call, at)) {
                follow_value(*call.arguments[at]);
            }
        }
    }

    void note_type(TypeRef type)
    {
        any_part(type, [this](TypeRef part) {
            if (!seen_types_.insert(part).second) {
                return false;
            }
            if (part->kind != TypeKind::parameter) {
                types_.push_back(part);
            } else if (search_.actor &&
                       std::ranges::count(search_.actor->generics, part, &TypeParameter::type)) {
                // The arguments of other type parameters are named by the reached calls.
                generic_node_ = node_;
                auto const [first, end] = search_.program.type_arguments.equal_range(part);
                std::for_each(first, end, [this](auto const& use) { note_type(use.second); });
            }
            return false;
        });
    }

    /// Records the types, the function values and the initial values that the node makes available,
    /// because an indirect call may run their code.
    void note_sources_of_code(Expr const& node)
    {
        auto const note_types = [this](NodeList<TypeRef> types) {
            std::ranges::for_each(types, [this](TypeRef type) { note_type(type); });
        };
        auto const note_variable = [this](Expr* initial, TypeRef type) {
            if (search_.reach == Reach::inputs || may_hold_code(type)) {
                enqueue(initialising_code(initial, type));
                if (!initial && type && type->open && !starts_empty(type)) {
                    so_far_.effects.add({EffectKind::runs_defaults});
                    so_far_.calls_generic_impls = true;
                }
            }
        };
        note_type(node.type);
        if (node.kind == ExprKind::call) {
            note_types(as<Call>(node).type_arguments);
            note_type(as<Call>(node).static_owner);
        } else if (node.kind == ExprKind::function_reference) {
            note_types(as<FunctionRef>(node).type_arguments);
            values_.push_back(&node);
        } else if (node.kind == ExprKind::closure) {
            values_.push_back(&node);
        } else if (node.kind == ExprKind::global) {
            note_variable(as<GlobalRef>(node).global->initial, node.type);
        } else if (node.kind == ExprKind::local && search_.actor) {
            if (Field const* const field = search_.actor->field_of(as<LocalRef>(node).local)) {
                note_variable(field->initial, node.type);
            }
        }
    }

    void follow_indirect_calls()
    {
        if (so_far_.calls_values || so_far_.effects.has({EffectKind::unknown})) {
            for (Expr const* const value : std::exchange(values_, {})) {
                follow_value(*value);
            }
        }
        if (so_far_.calls_impls || !trait_methods_.empty()) {
            for (Impl const& impl : search_.program.impls) {
                follow_impl(impl);
            }
        }
        if (so_far_.effects.has({EffectKind::runs_defaults})) {
            for (TypeRef const type : types_) {
                enqueue(field_defaults_of(type));
            }
        }
    }

    void follow_impl(Impl const& impl)
    {
        auto const matches = [&](TypeRef type) { return may_be_same(type, impl.type); };
        if (!impl.trait || !impl.type || std::ranges::none_of(types_, matches)) {
            return;
        }
        bool const is_implicit = so_far_.calls_impls && is_built_in(*impl.trait);
        for (Function const* const method : impl.methods) {
            if (method &&
                (is_implicit || trait_methods_.contains({impl.trait->self, method->name}))) {
                enqueue({method->body});
            }
        }
    }

    CodeSearch const search_;
    std::function<bool(ReachedNode)> const& test_;
    std::optional<ReachedNode> found_;
    Expr const* node_ = nullptr;         // the node that was reached last
    Expr const* generic_node_ = nullptr; // a node that mentions a type parameter of the actor
    std::vector<Expr*> open_;
    std::unordered_set<Expr const*> queued_;
    std::unordered_set<TypeRef> seen_types_;
    Accesses so_far_;                 // the flags and effects of all reached nodes
    std::vector<Expr const*> values_; // function values that have not been followed yet
    std::vector<TypeRef> types_;
    std::set<std::pair<TypeRef, std::string_view>> trait_methods_; // by `Self` and name
};

template <class Fields> void add_field_defaults(Fields const& fields, std::vector<Expr*>& found)
{
    for (Field const& field : fields) {
        if (field.initial) {
            found.push_back(field.initial);
        }
    }
}

} // namespace

std::optional<ReachedNode> find_reached(CodeSearch search, std::vector<Expr*> const& roots,
                                        std::function<bool(ReachedNode)> const& test)
{
    return ReachedCodeWalker(search, test).run(roots);
}

std::optional<ReachedNode> find_in_initial_value(CodeSearch search, Field const& field,
                                                 std::function<bool(ReachedNode)> const& test)
{
    return ReachedCodeWalker(search, test)
        .run(initialising_code(field.initial, field.type), field.type);
}

std::vector<Expr*> initialising_code(Expr* initial, TypeRef type)
{
    if (initial) {
        return {initial};
    }
    // A variable that only the statements of a script use has no type.
    return type ? defaults_in_zero(type) : std::vector<Expr*>{};
}

std::vector<Expr*> field_defaults_of(Program const& program)
{
    std::vector<Expr*> found;
    for (Struct const& type : program.structs) {
        add_field_defaults(type.fields, found);
    }
    for (Variants const& type : program.variants) {
        for (Case const& one : type.cases) {
            add_field_defaults(one.fields, found);
        }
    }
    return found;
}

std::vector<Expr*> field_defaults_of(TypeRef type)
{
    std::vector<Expr*> found;
    if (type->structure) {
        add_field_defaults(type->structure->fields, found);
    } else if (type->variants) {
        for (Case const& one : type->variants->cases) {
            add_field_defaults(one.fields, found);
        }
    }
    return found;
}

// -- unseen code

bool may_run_unseen_code(Program const& program, Accesses const& code)
{
    return !program.is_whole && (code.calls_values || code.calls_generic_impls ||
                                 code.effects.has({EffectKind::dispatches}));
}

Accesses accesses_of_unseen_impl(Program const& program, Function const& method)
{
    Accesses found;
    if (program.is_whole || !method.module) {
        return found;
    }
    found.calls_values = true;
    for (Local* const parameter : method.parameters) {
        Path const whole{parameter, nullptr, parameter->type, {}};
        if (parameter->self || parameter->reference) {
            found.places.insert({whole, Access::Kind::copy});
        }
        if (parameter->self ? method.changing_form || method.mutates_self : parameter->reference) {
            found.places.insert({whole, Access::Kind::write});
        }
    }
    return found;
}

bool may_stand_for(Program const& program, TypeRef type, std::function<bool(TypeRef)> const& test)
{
    if (type->kind != TypeKind::parameter || is_any_number(type)) {
        return false;
    }
    auto const [first, end] = program.type_arguments.equal_range(type);
    return !program.is_whole ||
           std::any_of(first, end, [&](auto const& use) { return test(use.second); });
}

} // namespace janus::semantics
