//! The base class of the parts that lower a body. It collects the C++ statements, declares
//! temporaries, and reaches the other parts through `parts_`.
#pragma once

#include "lowering/bodies/state.hpp"
#include "lowering/values/effects.hpp"
#include "semantics/analyse/effects/accesses.hpp"

#include <span>
#include <string_view>
#include <utility>

namespace janus::lowering {

struct Parts;

/// Returns the declaration of a variable, as `T x{a}` rather than `T x = T{a}`.
cpp::Stmt declaration(std::string type, std::string name, cpp::Expr value);
/// Removes `std::move` around a local, because `return` moves the local by itself.
cpp::Expr return_operand(cpp::Expr value);

class BodyPart {
public:
    BodyPart(BodyState& body, Parts& parts)
        : body_(body), parts_(parts), module_(body.module), names_(body.names), shape_(body.shape)
    {}

protected:
    // Shorthands for the members of the same name of `Values`, `Targets` and `Operands`.
    cpp::Expr value(semantics::Expr& expression, Use use = use_read);
    void into(semantics::Expr& expression, Target const& target);
    std::vector<cpp::Expr> operands(std::vector<Operand> const& wanted, OperandOrder order,
                                    semantics::Expr const* operation = nullptr);

    /// Appends a statement, and gives it the pending source position and comments.
    void add(cpp::Stmt statement);
    /// Appends the statements unchanged.
    void add_all(Stmts statements);
    /// Returns the statements that `make` adds, instead of appending them.
    template <class Make> Stmts collected(Make const& make)
    {
        Stmts made;
        Stmts* const outer = std::exchange(body_.out, &made);
        make();
        body_.out = outer;
        return made;
    }
    /// Works like `collected`, but keeps the pending position and comments for a later statement.
    template <class Make> Stmts collected_separately(Make const& make, source::Span span = {})
    {
        PendingSource outer = std::exchange(body_.pending, {span, {}});
        Stmts made = collected(make);
        body_.pending = std::move(outer);
        return made;
    }
    /// Returns the statements that `make` adds as the contents of a C++ block with its own names.
    template <class Make> Stmts block_of(Make const& make)
    {
        return collected_separately([&] {
            names_.open();
            make();
            names_.close();
        });
    }

    void bind(semantics::Local const* local, cpp::Expr spelled, bool owned = false)
    {
        body_.bind(local, std::move(spelled), owned);
    }
    /// Returns a hint for the name of a temporary that holds `value`.
    std::string hint_for(semantics::Expr const& value) const;
    /// Returns `name`, with a suffix if the program's own variables need that name.
    std::string unused_hint(std::string const& name) const;
    /// Stores the value in a new variable that is named after `hint`, and returns the name.
    std::string temporary(std::string_view hint, semantics::TypeRef type, cpp::Expr value);
    /// Works like `temporary`, with a name that the caller has already reserved.
    std::string declare_temporary(std::string name, semantics::TypeRef type, cpp::Expr value);
    bool is_temporary(cpp::Expr const& text) const;
    std::string_view result_keyword() const { return shape_.coroutine ? "co_return" : "return"; }

    /// Returns whether running `code` may change what a reference to `value` refers to.
    template <class Code> bool may_change(Code& code, semantics::Expr const& value) const
    {
        return is_changed_by(semantics::accesses_of(code), value);
    }
    bool is_changed_by(semantics::Accesses const& code, semantics::Expr const& value) const;

    BodyState& body_;
    Parts& parts_;
    ModuleContext& module_;
    LocalNames& names_;
    FunctionShape& shape_;
};

} // namespace janus::lowering
