// Finds the expressions that name a secret, and masks them wherever they would be printed.

#include "semantics/analyse/logged_secrets.hpp"

#include "semantics/program/value_parts.hpp"
#include "semantics/program/walk.hpp"

#include <utility>

namespace janus::semantics {

namespace {

/// Returns whether the expression names a secret field or variable, or a part of one.
bool names_secret(Expr const& value)
{
    switch (value.kind) {
    case ExprKind::local:
        return as<LocalRef>(value).local->is_secret;
    case ExprKind::field:
        return as<FieldAccess>(value).field->is_secret ||
               names_secret(*as<FieldAccess>(value).base);
    case ExprKind::tuple_element:
        return names_secret(*as<TupleElement>(value).base);
    case ExprKind::index:
        return names_secret(*as<Index>(value).base);
    case ExprKind::slice:
        return names_secret(*as<Slice>(value).base);
    case ExprKind::convert:
        return names_secret(*as<Convert>(value).operand);
    case ExprKind::propagate:
        return names_secret(*as<Propagate>(value).operand);
    case ExprKind::coalesce:
        return names_secret(*as<Coalesce>(value).operand) ||
               names_secret(*as<Coalesce>(value).otherwise);
    case ExprKind::option_chain:
        return names_secret(*as<OptionChain>(value).body);
    case ExprKind::call: { // A loop over `&mut map` calls `keys`.
        auto const& call = as<Call>(value);
        TypeRef const owner = call.function->owner;
        // Anything but a length or a test may be made of the elements.
        bool const returns_entries =
            call.type->kind != TypeKind::boolean && call.function->name != "len" && owner &&
            (is_map(owner) || is_library_type(owner, {"List", "Deque", "Table", "TableCursor"}));
        return !call.arguments.empty() &&
               (is_unwrap(*call.function) || returns_entries ||
                call.arguments[0]->is_matched_in_place) &&
               names_secret(*call.arguments[0]);
    }
    case ExprKind::intrinsic: {
        auto const& call = as<IntrinsicCall>(value);
        if (call.intrinsic == Intrinsic::old_field) {
            return true; // Only the former version knows whether the field is secret.
        }
        return (call.intrinsic == Intrinsic::to_text || call.intrinsic == Intrinsic::format_text) &&
               names_secret(*call.arguments[0]);
    }
    default:
        return false;
    }
}

/// Returns whether the text of the expression's value would show a secret that it names. Structs
/// and declared cases do not count, because they mask their own fields.
bool shows_secret(Expr const* value)
{
    if (value == nullptr) {
        return false;
    }
    switch (value->kind) {
    case ExprKind::tuple:
    case ExprKind::list:
        return std::ranges::any_of(as<Many>(*value).elements, shows_secret);
    case ExprKind::map:
        return std::ranges::any_of(as<MapLiteral>(*value).entries, shows_secret);
    case ExprKind::interpolation:
        return std::ranges::any_of(as<Interpolation>(*value).parts, shows_secret,
                                   &InterpolationPart::value);
    case ExprKind::binary:
        return as<Binary>(*value).op == BinaryOp::concatenate &&
               (shows_secret(as<Binary>(*value).left) || shows_secret(as<Binary>(*value).right));
    case ExprKind::convert:
        return shows_secret(as<Convert>(*value).operand);
    case ExprKind::if_:
        return shows_secret(as<If>(*value).then) || shows_secret(as<If>(*value).otherwise);
    case ExprKind::match:
        return std::ranges::any_of(as<Match>(*value).arms, shows_secret, &MatchArm::body);
    case ExprKind::block:
        return shows_secret(as<Block>(*value).value);
    default:
        return names_secret(*value);
    }
}

/// Marks every local that the pattern binds as secret. The pattern may be null.
void bind_to_secret(Pattern* pattern)
{
    if (pattern) {
        for (Local* const local : locals_bound_by(*pattern)) {
            local->is_secret = true;
        }
    }
}

/// Marks the locals that the pattern binds to secrets, or to parts of a literal that has one.
void bind_if_secret(Pattern* pattern, Expr const& value)
{
    if (pattern && pattern->kind == PatternKind::tuple && value.kind == ExprKind::tuple) {
        auto const& parts = as<ManyPattern>(*pattern).elements;
        auto const& values = as<Many>(value).elements;
        for (std::size_t at = 0; at < parts.size() && at < values.size(); ++at) {
            bind_if_secret(parts[at], *values[at]);
        }
    } else if (shows_secret(&value)) {
        bind_to_secret(pattern);
    }
}

template <class Fields> void bind_secret_fields(Fields const& fields, NodeList<Pattern*> elements)
{
    for (std::size_t at = 0; at < elements.size() && at < fields.size(); ++at) {
        if (fields[at].is_secret) {
            bind_to_secret(elements[at]);
        }
    }
}

/// Visits the program in evaluation order, so that a local is marked before its uses.
class SecretMasking final : public Visitor {
public:
    explicit SecretMasking(Program& program) : program_(program)
    {
        for (Struct& structure : program.structs) {
            if (structure.builtin && structure.name == "String") {
                string_ = program.types.structure(&structure);
            }
        }
    }

    void visit(Expr*& slot) override
    {
        mark_bindings(*slot);
        for_each_child(*slot, *this);
        if (slot->kind == ExprKind::intrinsic) {
            mask_arguments(as<IntrinsicCall>(*slot));
        } else if (slot->kind == ExprKind::call && panics_with_message(as<Call>(*slot))) {
            mask(as<Call>(*slot).arguments.back());
        } else if (slot->kind == ExprKind::call && takes_labels(as<Call>(*slot))) {
            for (Expr*& label : as<Many>(*as<Call>(*slot).arguments.back()).elements) {
                mask(label);
            }
        } else if (slot->kind == ExprKind::index) {
            auto& element = as<Index>(*slot);
            element.hides_key = is_map(element.base->type) && names_secret(*element.index);
        }
    }

    void visit(Stmt*& slot) override
    {
        if (slot->kind == StmtKind::for_) {
            bind_if_secret(as<For>(*slot).pattern, *as<For>(*slot).iterable);
        } else if (slot->kind == StmtKind::while_ && as<While>(*slot).pattern) {
            bind_if_secret(as<While>(*slot).pattern, *as<While>(*slot).condition);
        }
        for_each_child(*slot, *this);
        if (slot->kind != StmtKind::let) {
            return;
        }
        if (Let const& let = as<Let>(*slot); let.value) {
            bind_if_secret(let.pattern, *let.value);
            if (let.local && names_secret(*let.value)) {
                let.local->is_secret = true;
            }
        }
    }

    void visit(Pattern*& slot) override
    {
        if (slot->kind == PatternKind::case_) {
            auto const& pattern = as<CasePattern>(*slot);
            bind_secret_fields(pattern.case_->fields, pattern.elements);
        } else if (slot->kind == PatternKind::structure) {
            bind_secret_fields(slot->type->structure->fields, as<StructPattern>(*slot).elements);
        }
        for_each_child(*slot, *this);
    }

private:
    static void mark_bindings(Expr& node)
    {
        if (node.kind == ExprKind::if_) {
            bind_if_secret(as<If>(node).pattern, *as<If>(node).condition);
        } else if (node.kind == ExprKind::match) {
            for (MatchArm const& arm : as<Match>(node).arms) {
                bind_if_secret(arm.pattern, *as<Match>(node).value);
            }
        } else if (node.kind == ExprKind::option_chain) {
            auto const& chain = as<OptionChain>(node);
            chain.local->is_secret = names_secret(*chain.operand);
        }
    }

    static bool panics_with_message(Call const& call)
    {
        Function const& called = *call.function;
        return called.kind == FunctionKind::builtin &&
               (called.name == "panic" || called.name == "expect");
    }

    /// Returns whether the call is a method of a metric, with a list literal as its labels.
    static bool takes_labels(Call const& call)
    {
        TypeRef const owner = call.function->owner;
        return owner &&
               is_library_type(owner, {"MetricCounter", "MetricGauge", "MetricHistogram"}) &&
               call.function->kind == FunctionKind::builtin &&
               call.arguments.back()->kind == ExprKind::list;
    }

    void mask_arguments(IntrinsicCall& call)
    {
        NodeList<Expr*> shown;
        if (call.intrinsic == Intrinsic::log || call.intrinsic == Intrinsic::open_error) {
            shown = call.arguments;
        } else if (call.intrinsic == Intrinsic::assert_) {
            shown = call.arguments.subspan(1);
            Expr const& condition = *call.arguments[0];
            if (condition.kind == ExprKind::binary && (shows_secret(as<Binary>(condition).left) ||
                                                       shows_secret(as<Binary>(condition).right))) {
                call.text = "secret";
            }
        }
        for (Expr*& argument : shown) {
            mask(argument);
        }
    }

    void mask(Expr*& shown)
    {
        if (shown->kind == ExprKind::interpolation) {
            for (InterpolationPart& part : as<Interpolation>(*shown).parts) {
                if (shows_secret(part.value)) {
                    part.format = "";
                    mask(part.value);
                }
            }
        } else if (shown->kind == ExprKind::binary && shown->type == string_) {
            mask(as<Binary>(*shown).left);
            mask(as<Binary>(*shown).right);
        } else if (shows_secret(shown)) {
            auto* const made = program_.arena->make<IntrinsicCall>();
            made->kind = ExprKind::intrinsic;
            made->span = shown->span;
            made->type = string_;
            made->intrinsic = Intrinsic::mask;
            made->arguments = program_.arena->list(std::vector{std::exchange(shown, made)});
        }
    }

    Program& program_;
    TypeRef string_ = nullptr;
};

} // namespace

bool reveals_secret(Expr const& value)
{
    return shows_secret(&value);
}

void mask_logged_secrets(Program& program)
{
    SecretMasking masking{program};
    for_each_root(program, masking);
}

} // namespace janus::semantics
