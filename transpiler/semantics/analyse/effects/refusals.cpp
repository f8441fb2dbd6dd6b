// Finds the replies whose `AskError` may keep saying "not executed". The runtime makes every other
// error of a handler say that the request may have had an effect, so a missed reply is harmless.
//
// A reply is a refusal if it ends its arm, and if nothing before it has an effect. The one
// exception is the `ask` whose error it passes on, because that error tells whether the `ask` has
// run.

#include "semantics/analyse/effects/passes.hpp"

#include "semantics/analyse/effects/accesses.hpp"
#include "semantics/program/value_parts.hpp"

namespace janus::semantics {

namespace {

/// Returns the value from before its conversions to a result or to a wider error type.
Expr& unconverted_outcome(Expr& value)
{
    if (value.kind != ExprKind::convert) {
        return value;
    }
    Conversion const conversion = as<Convert>(value).conversion;
    bool const keeps_error = conversion == Conversion::fail ||
                             conversion == Conversion::error_widen ||
                             conversion == Conversion::result_error;
    return keeps_error ? unconverted_outcome(*as<Convert>(value).operand) : value;
}

/// Returns the local of the pattern `Err(name)`, or null for any other pattern.
Local const* error_bound_by(Pattern const& pattern)
{
    if (pattern.kind != PatternKind::error) {
        return nullptr;
    }
    Pattern const* const inner = as<ManyPattern>(pattern).elements[0];
    return inner->kind == PatternKind::binding ? as<BindingPattern>(*inner).local : nullptr;
}

/// Follows the control flow of an arm from its start, and finds the replies that are refusals.
class RefusalFinder {
public:
    /// Describes the control flow from the start of an arm to a piece of its code.
    struct Position {
        bool ends_arm = true; ///< Nothing runs after the code.
        /// The local with the result or the error of the only `ask` so far, if there was one.
        Local const* outcome = nullptr;
    };

    explicit RefusalFinder(Program const& program) : program_(program) {}

    template <class Code> bool has_no_effect(Code* code) const
    {
        if (code == nullptr) {
            return true;
        }
        Accesses const found = with_indirect_calls(program_, accesses_of(*code));
        return !writes_anything(found) &&
               found.effects.is_within({EffectKind::clock, EffectKind::random, EffectKind::panics,
                                        EffectKind::names_grain});
    }

    void search(Expr* code, Position position) const
    {
        if (code == nullptr) {
            return;
        }
        if (code->kind == ExprKind::call && position.ends_arm) {
            as<Call>(*code).is_refusal = is_refusal(as<Call>(*code), position);
        } else if (code->kind == ExprKind::return_) {
            search(as<Jump>(*code).value, {.ends_arm = true, .outcome = position.outcome});
        } else if (code->kind == ExprKind::block) {
            search_block(as<Block>(*code), position);
        } else if (code->kind == ExprKind::match) {
            search_match(as<Match>(*code), position);
        } else if (code->kind == ExprKind::if_ && has_no_effect(as<If>(*code).condition)) {
            search(as<If>(*code).then, position);
            search(as<If>(*code).otherwise, position);
        } else if (code->kind == ExprKind::catch_) {
            Catch const& caught = as<Catch>(*code);
            if (caught.binding != nullptr && is_outcome(*caught.operand, position)) {
                search(caught.handler, {position.ends_arm, caught.binding});
            }
        }
    }

private:
    /// Returns whether the value is the first `ask` of the arm, or a local with its outcome.
    bool is_outcome(Expr& value, Position position) const
    {
        if (position.outcome != nullptr) {
            return value.kind == ExprKind::local && as<LocalRef>(value).local == position.outcome;
        }
        return as_intrinsic(value, Intrinsic::ask) &&
               std::ranges::all_of(as<IntrinsicCall>(value).arguments,
                                   [this](Expr* argument) { return has_no_effect(argument); });
    }

    bool is_refusal(Call const& call, Position position) const
    {
        Function const& callee = *call.function;
        if (callee.name != "send" || !callee.owner || !is_library_type(callee.owner, {"Reply"}) ||
            !has_no_effect(call.arguments[0])) {
            return false;
        }
        Expr& value = unconverted_outcome(*call.arguments[1]);
        TypeRef const error =
            value.type->kind == TypeKind::result ? value.type->arguments[1] : value.type;
        return error->kind == TypeKind::variants && error->variants->builtin &&
               error->variants->name == "AskError" &&
               (is_outcome(value, position) ||
                (position.outcome == nullptr && has_no_effect(&value)));
    }

    void search_block(Block const& block, Position position) const
    {
        for (Stmt* const statement : block.statements) {
            if (statement->kind == StmtKind::expression) {
                bool const is_last = statement == block.statements.back() && !block.value;
                search(as<ExprStmt>(*statement).value,
                       {position.ends_arm && is_last, position.outcome});
            } else if (statement->kind == StmtKind::let) {
                Let const& let = as<Let>(*statement);
                if (let.local && let.value && is_outcome(*let.value, position)) {
                    position.outcome = let.local;
                    continue;
                }
                search(let.value, {.ends_arm = false, .outcome = position.outcome});
            }
            if (!has_no_effect(statement)) {
                return;
            }
        }
        search(block.value, position);
    }

    void search_match(Match const& match, Position position) const
    {
        bool const matches_outcome = is_outcome(*match.value, position);
        for (MatchArm const& arm : match.arms) {
            if (!has_no_effect(arm.guard)) {
                return;
            }
            if (Local const* const error = error_bound_by(*arm.pattern); error && matches_outcome) {
                search(arm.body, {position.ends_arm, error});
            } else if (has_no_effect(match.value)) {
                search(arm.body, position);
            }
        }
    }

    Program const& program_;
};

} // namespace

void find_refusals(Program& program)
{
    RefusalFinder const finder(program);
    for (Actor& actor : program.actors) {
        // The timeout of `after` is evaluated again for each message.
        actor.has_effects_in_guards = !finder.has_no_effect(actor.after_timeout);
        for (Arm const& arm : actor.arms) {
            actor.has_effects_in_guards |= !finder.has_no_effect(arm.guard);
            if (!actor.has_effects_in_guards) {
                finder.search(arm.body, {});
            }
        }
    }
}

} // namespace janus::semantics
