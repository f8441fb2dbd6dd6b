// Merges the records of all bodies in a file, adds the declarations, and sorts the result.

#include "semantics/passes/index_builder.hpp"

#include "semantics/analyse/effects/passes.hpp"

namespace janus::semantics {

namespace {

/// Returns whether the text is the name of the target. The checker also records the uses that it
/// has inserted itself, and their spans cover other text. Aliases are only written for types and
/// modules, so any text is accepted in a use of those.
bool is_spelled_as(Reference const& reference, std::string_view text)
{
    return std::visit(
        [&]<class T>(T const* target) {
            if constexpr (std::is_same_v<T, Local> || std::is_same_v<T, Function>) {
                return target->name == text;
            } else if constexpr (std::is_same_v<T, ModuleScope>) {
                return true;
            } else {
                return !reference.is_definition || target->name == text;
            }
        },
        reference.target);
}

/// Sorts the records by their keys, and keeps only the last one of each key.
template <class Record, class Key> void keep_last(std::vector<Record>& records, Key const& key)
{
    std::ranges::stable_sort(records, {}, key);
    auto const first = std::unique(records.rbegin(), records.rend(),
                                   [&](auto const& a, auto const& b) { return key(a) == key(b); });
    records.erase(records.begin(), first.base());
}

/// Builds the index of one file.
class IndexBuilder {
public:
    IndexBuilder(ModuleScope const& scope, source::SourceFile const& file) : file_(file)
    {
        index_.regions.push_back({file.whole(), &scope});
    }

    void add(FileIndex const& recorded)
    {
        auto const copy = [&]<class Record>(std::vector<Record> FileIndex::* list,
                                            Span Record::* span) {
            for (Record const& record : recorded.*list) {
                if (is_here(record.*span)) {
                    (index_.*list).push_back(record);
                }
            }
        };
        copy(&FileIndex::references, &Reference::span);
        copy(&FileIndex::expressions, &TypedExpression::span);
        copy(&FileIndex::members, &MemberSite::name);
        copy(&FileIndex::calls, &CallSite::span);
        copy(&FileIndex::messages, &MessageSite::span);
        copy(&FileIndex::arms, &ArmSite::head);
        copy(&FileIndex::locals, &VisibleLocal::range);
        copy(&FileIndex::regions, &Region::range);
    }

    void add_declarations(Environment const& environment)
    {
        Program& program = environment.program;
        auto const no_parts = [](Entity const&) {};
        define_all(program.structs, [&](Struct& one) {
            for (std::size_t at = 0; !one.is_row && !one.implied && at < one.fields.size(); ++at) {
                define(one.fields[at],
                       program.types.structure(&one, types_of_parameters(one.generics)));
            }
        });
        define_all(program.variants, [&](Variants& one) {
            TypeRef const type = program.types.variants(&one, types_of_parameters(one.generics));
            for (Case const& case_ : one.cases) {
                define(case_, type);
                for (Field const& field : case_.fields) {
                    define(field, type);
                }
            }
        });
        for (Function const& function : program.functions) {
            // A waiting variant and the changing form of a trait method are copies of other
            // functions.
            if (is_here(function.span) && function.kind != FunctionKind::closure &&
                !function.variant_of && !(is_trait_method(function) && function.mutates_self)) {
                define(function);
                define_locals(function.parameters);
            }
        }
        define_all(program.actors, [&](Actor const& one) {
            define_locals(one.parameters);
            define_locals(one.state_locals);
            for (Hook const& hook : one.hooks) {
                define_locals(hook.parameters);
            }
            if (one.message_local) {
                define(*one.message_local);
            }
        });
        define_all(program.supervisors,
                   [&](Supervisor const& one) { define_locals(one.parameters); });
        define_all(program.traits, no_parts);
        define_all(program.globals, no_parts);
        define_all(program.extern_types, no_parts);
        define_all(environment.aliases, no_parts);
    }

    FileIndex finish() &&
    {
        finish_references();
        finish_members();
        finish_calls();
        keep_last(index_.expressions, [](TypedExpression const& one) {
            return std::pair(one.span.begin, one.span.end);
        });
        // A `send_after` is recorded after the `send` that it is made from.
        keep_last(index_.messages,
                  [](MessageSite const& one) { return std::pair(one.span.begin, one.span.end); });
        keep_last(index_.arms, [](ArmSite const& one) { return one.head.begin; });
        std::erase_if(index_.locals,
                      [](VisibleLocal const& one) { return one.local->name.empty(); });
        for (VisibleLocal& one : index_.locals) {
            one.range.end = one.has_open_end ? skip(one.range.end, " \t\r\n") : one.range.end;
        }
        std::ranges::stable_sort(index_.locals, {},
                                 [](VisibleLocal const& one) { return one.range.begin; });
        std::ranges::stable_sort(index_.regions, {},
                                 [](Region const& one) { return one.range.begin; });
        return std::move(index_);
    }

private:
    [[nodiscard]] bool is_here(Span span) const { return span.file == file_.id(); }

    template <class Named> void define(Named const& target, TypeRef owner = nullptr)
    {
        if (is_here(target.span)) {
            index_.references.push_back({target.span, &target, /*is_definition=*/true, owner});
        }
    }

    void define_locals(std::vector<Local*> const& locals)
    {
        for (Local const* const local : locals) {
            define(*local);
        }
    }

    /// Defines the entities that are written in this file, and calls `parts` for each.
    template <class Entities, class Parts> void define_all(Entities& entities, Parts const& parts)
    {
        for (auto& entity : entities) {
            if (is_here(entity.span)) {
                define(entity);
                parts(entity);
            }
        }
    }

    /// Returns the offset of the first character from `offset` on that is not among `blanks`.
    [[nodiscard]] std::uint32_t skip(std::uint32_t offset, std::string_view blanks) const
    {
        return static_cast<std::uint32_t>(
            std::min(file_.text().find_first_not_of(blanks, offset), file_.text().size()));
    }

    void finish_references()
    {
        std::erase_if(index_.references, [this](Reference const& one) {
            return one.span.empty() || !is_spelled_as(one, file_.text(one.span));
        });
        std::ranges::stable_partition(index_.references, std::not_fn(&Reference::is_definition));
        keep_last(index_.references, [](Reference const& one) {
            return std::pair(one.span.begin, std::holds_alternative<Field const*>(one.target));
        });
    }

    void finish_members()
    {
        std::erase_if(index_.members, [this](MemberSite const& one) {
            return one.name.begin == 0 || file_.text()[one.name.begin - 1] != '.';
        });
        // The first record counts, unless its receiver has an error.
        std::ranges::stable_partition(index_.members, [](MemberSite const& one) {
            return !one.type || one.type->kind != TypeKind::error;
        });
        std::ranges::reverse(index_.members);
        keep_last(index_.members, [](MemberSite const& one) { return one.name.begin; });
    }

    void finish_calls()
    {
        for (CallSite& call : index_.calls) {
            Reference const* const named =
                call.callee || call.name.empty() ? nullptr : index_.reference_at(call.name.begin);
            if (named && std::holds_alternative<Function const*>(named->target) &&
                !(call.node && call.node->kind == ExprKind::intrinsic)) {
                call.callee = std::get<Function const*>(named->target);
            }
            call.waits = (call.callee && call.callee->suspends && !call.callee->only_reads) ||
                         (call.node && lets_others_run(*call.node));
            // The cursor of an unfinished call may be after the blanks that follow it.
            if (!call.arguments.empty() && call.arguments.back().end == call.span.end) {
                call.span.end = skip(call.span.end, " \t");
            }
        }
        keep_last(index_.calls,
                  [](CallSite const& one) { return std::pair(one.span.begin, one.span.end); });
    }

    source::SourceFile const& file_;
    FileIndex index_;
};

} // namespace

FileIndex build_index(Environment const& environment, source::SourceFile const& file)
{
    ModuleScope const& scope = environment.scopes[file.id()];
    IndexBuilder builder{scope, file};
    for (CheckedBody const& body : environment.bodies) {
        if (!body.scope || body.scope->module == scope.module) {
            builder.add(body.found.index);
        }
    }
    builder.add_declarations(environment);
    return std::move(builder).finish();
}

std::optional<Span> declared_at(Environment const& environment, Target const& target)
{
    return std::visit(
        [&]<class T>(T const* one) -> std::optional<Span> {
            if constexpr (std::is_same_v<T, ModuleScope>) {
                return one->module ? std::optional(Span{one->module->file, 0, 0}) : std::nullopt;
            } else if constexpr (std::is_same_v<T, Type>) {
                auto const found = environment.type_parameter_names.find(one);
                return found == environment.type_parameter_names.end()
                           ? std::nullopt
                           : std::optional(found->second);
            } else {
                return one->span;
            }
        },
        target);
}

} // namespace janus::semantics
