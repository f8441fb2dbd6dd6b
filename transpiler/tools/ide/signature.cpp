#include "ide/signature.hpp"

#include <array>
#include <fmt/format.h>
#include <fmt/ranges.h>

namespace janus::ide {

using namespace semantics;

namespace {

class SignatureWriter {
public:
    SignatureWriter(driver::Workspace& program, TypeRef owner) : program_(program), owner_(owner)
    {
        if (owner && owner->structure) {
            bind(owner->structure->generics);
        } else if (owner && owner->variants) {
            bind(owner->variants->generics);
        }
    }

    Signature operator()(Local const* local) const
    {
        if (local->function) {
            Signature nested = (*this)(local->function);
            nested.before = fmt::format("func {}(", local->name);
            return nested;
        }
        bool const is_parameter = kind_of(local) == Kind::parameter;
        return line((is_parameter ? "" : local->mutable_ ? "var " : "let ") + parameter(*local));
    }

    Signature operator()(Function const* function) const
    {
        Signature made{fmt::format("{}func {}{}(", function->async ? "async " : "", function->name,
                                   generics(function->generics)),
                       {},
                       ")"};
        for (Local const* const local : function->parameters) {
            made.parameters.push_back(parameter(*local) +
                                      default_value(*function, made.parameters.size()));
        }
        if (function->result && function->result->kind != TypeKind::void_) {
            made.after += " -> " + shown(function->result);
        }
        return made;
    }

    Signature operator()(Global const* global) const
    {
        return line(fmt::format("{} {}: {}", global->mutable_ ? "var" : "let", global->name,
                                shown(global->type)));
    }

    Signature operator()(Struct const* type) const
    {
        return with_fields(fmt::format("struct {}{}", type->name, generics(type->generics)),
                           type->fields, false);
    }

    Signature operator()(Variants const* type) const
    {
        constexpr std::array words{"enum", "flags", "union", "message", "error"};
        Signature made{fmt::format("{} {}{} {{ ", words[static_cast<std::size_t>(type->kind)],
                                   type->name, generics(type->generics)),
                       {},
                       " }"};
        for (Case const& case_ : type->cases) {
            made.parameters.push_back(
                with_fields(std::string(case_.name), case_.fields, case_.tuple).text());
        }
        return made;
    }

    Signature operator()(Case const* case_) const
    {
        std::string const qualifier =
            owner_ && owner_->variants ? fmt::format("{}.", owner_->variants->name) : "";
        return with_fields(qualifier + std::string(case_->name), case_->fields, case_->tuple);
    }

    Signature operator()(Actor const* actor) const
    {
        Signature made = with_parameters(fmt::format("{} {}{}", actor->grain ? "grain" : "actor",
                                                     actor->name, generics(actor->generics)),
                                         actor->parameters);
        for (TypeRef const protocol : actor->protocols) {
            made.after += protocol == actor->protocols.front() ? " implements " : ", ";
            made.after += shown(protocol);
        }
        return made;
    }

    Signature operator()(Supervisor const* supervisor) const
    {
        return with_parameters(fmt::format("supervisor {}", supervisor->name),
                               supervisor->parameters);
    }

    Signature operator()(AliasEntity const* alias) const
    {
        bool const is_unique = alias->resolved && alias->resolved->kind == TypeKind::unique &&
                               alias->resolved->name == alias->name;
        return line(fmt::format(
            "type {}{} = {}{}", alias->name, generics(alias->generics), is_unique ? "unique " : "",
            shown(is_unique ? alias->resolved->arguments[0] : alias->resolved)));
    }

    Signature operator()(Trait const* trait) const
    {
        return line(fmt::format("trait {}{}", trait->name, generics(trait->generics)));
    }

    Signature operator()(ExternType const* type) const
    {
        return line(fmt::format("extern type {} = \"{}\"", type->name, type->cpp_name));
    }

    Signature operator()(Field const* field) const
    {
        return line(fmt::format("{}: {}", field->name, shown(field->type)));
    }

    Signature operator()(ModuleScope const* scope) const
    {
        return line((scope->parent ? "namespace in " : "module ") + module_name(*scope));
    }

    Signature operator()(TypeRef type) const { return line(to_string(type)); }

private:
    static Signature line(std::string text) { return {std::move(text), {}, {}}; }

    void bind(std::vector<TypeParameter> const& parameters)
    {
        for (std::size_t at = 0; at < std::min(parameters.size(), owner_->arguments.size()); ++at) {
            arguments_[parameters[at].type->number] = owner_->arguments[at];
        }
    }

    std::string shown(TypeRef type) const
    {
        return type ? to_string(substitute(program_.environment()->types, type, arguments_)) : "_";
    }

    std::string generics(std::vector<TypeParameter> const& parameters) const
    {
        std::vector<std::string_view> names;
        for (TypeParameter const& one : parameters) {
            if (one.type && !one.type->flag && !arguments_.contains(one.type->number)) {
                names.push_back(one.name);
            }
        }
        return names.empty() ? "" : fmt::format("[{}]", fmt::join(names, ", "));
    }

    std::string parameter(Local const& local) const
    {
        if (local.self) {
            return "self";
        }
        return fmt::format("{}: {}{}", local.name, local.reference ? "&mut " : "",
                           shown(local.type));
    }

    /// Returns the default value of a parameter as it is written, with its `=`.
    std::string default_value(Function const& function, std::size_t position) const
    {
        auto const& known = program_.environment()->function_syntax;
        auto const found = known.find(&function);
        ast::Function const* const syntax = found == known.end() ? nullptr : found->second.syntax;
        if (!syntax || syntax->parameters.size() != function.parameters.size() ||
            !syntax->parameters[position].value) {
            return {};
        }
        Span const value = syntax->parameters[position].value->span;
        std::optional<Location> const name = declaration_of(program_, &function);
        return name ? fmt::format(" = {}", name->file->text(value)) : "";
    }

    template <class Fields>
    Signature with_fields(std::string const& head, Fields const& fields, bool is_tuple) const
    {
        if (fields.empty()) {
            return line(head);
        }
        Signature made{head + (is_tuple ? "(" : " { "), {}, is_tuple ? ")" : " }"};
        for (Field const& field : fields) {
            made.parameters.push_back(is_tuple ? shown(field.type) : (*this)(&field).before);
        }
        return made;
    }

    Signature with_parameters(std::string const& head, std::vector<Local*> const& locals) const
    {
        if (locals.empty()) {
            return line(head);
        }
        Signature made{head + "(", {}, ")"};
        for (Local const* const local : locals) {
            made.parameters.push_back(parameter(*local));
        }
        return made;
    }

    driver::Workspace& program_;
    TypeRef owner_;
    Substitution arguments_;
};

} // namespace

std::string Signature::text() const
{
    return fmt::format("{}{}{}", before, fmt::join(parameters, ", "), after);
}

Signature signature_of(driver::Workspace& program, Target const& target, TypeRef owner)
{
    return std::visit(SignatureWriter{program, owner}, target);
}

std::string_view parameter_name(std::string_view parameter)
{
    std::size_t const colon = parameter.find(':');
    return parameter.substr(0, colon == parameter.npos ? 0 : colon);
}

} // namespace janus::ide
