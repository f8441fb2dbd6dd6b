#include "semantics/prelude/prelude.hpp"

#include "semantics/declare/declarations.hpp"
#include "semantics/prelude/embedded_prelude.hpp"
#include "source/source_file.hpp"
#include "syntax/parser.hpp"

#include <limits>
#include <stdexcept>
#include <string>

#include <fmt/format.h>

namespace janus::semantics {

namespace {

// The parts of the prelude count their file numbers down from this one, so that their spans are not
// mistaken for the user's.
constexpr std::uint32_t first_prelude_file = std::numeric_limits<std::uint32_t>::max() - 1;

ast::Module const& parse_part(Environment& environment, std::string_view part)
{
    std::string const name = fmt::format("{}.jan", part);
    std::string_view const text = embedded_template(name);
    diagnostics::Diagnostics problems;
    auto& sources = environment.program.prelude_sources;
    source::SourceFile const& file =
        sources.emplace_back(first_prelude_file - static_cast<std::uint32_t>(sources.size()), name,
                             name, std::string(text));
    environment.program.prelude_syntax.push_back(syntax::parse(file, problems));
    // P0015 reports a method without a body, which the prelude is allowed to have.
    for (Diagnostic const& problem : problems.sorted()) {
        if (problem.code != Code::P0015) {
            throw std::logic_error(fmt::format("the prelude does not parse at {}:{}: {}", name,
                                               file.position(problem.span.begin).line,
                                               problem.message));
        }
    }
    return environment.program.prelude_syntax.back();
}

/// Each literal that omits such a field checks its default again.
void record_library_defaults(Environment& environment, Declarations const& declarations)
{
    auto const record = [&](auto const& declared, ast::List<ast::Field> syntax, auto& fields) {
        for (std::size_t at = 0; at < syntax.size(); ++at) {
            if (ast::Expr const* const value = syntax[at].value) {
                environment.field_defaults[&fields[at]] = {value, declared.scope,
                                                           &declared.entity->generics};
            }
        }
    };
    for (auto const& declared : declarations.structs) {
        record(declared, declared.syntax->fields, declared.entity->fields);
    }
    for (auto const& declared : declarations.variants) {
        for (std::size_t at = 0; at < declared.syntax->variants.size(); ++at) {
            record(declared, declared.syntax->variants[at].fields,
                   declared.entity->cases[at].fields);
        }
    }
}

} // namespace

void declare_prelude(Environment& environment, Declarations& declarations)
{
    // The order of the parts decides the order of overloads.
    for (std::string_view const part : {"types",
                                        "values",
                                        "collections",
                                        "functions",
                                        "characters",
                                        "actors",
                                        "numbers",
                                        "durations",
                                        "arithmetic",
                                        "c_style",
                                        "c_style_handles",
                                        "files",
                                        "metrics",
                                        "net",
                                        "http_types",
                                        "http",
                                        "encodings",
                                        "regex",
                                        "sign_in",
                                        "sql",
                                        "foreign",
                                        "workflows",
                                        "api"}) {
        declare_module(environment, declarations, environment.prelude,
                       parse_part(environment, part), false, false);
    }
    find_builtins(environment);
    resolve_signatures(environment, declarations);
    add_shared_methods(environment, parse_part(environment, "shared_methods"));
    read_library_facts(environment);
    record_library_defaults(environment, declarations);
    // These bounds have no methods and are useless to programs, so their names are hidden.
    environment.prelude.names.erase("Iterable");
    environment.prelude.names.erase("Comparison");
}

void find_builtins(Environment& environment)
{
    Builtins& builtins = environment.builtins;
    auto structure = [&](std::string_view name) {
        return environment.prelude.find_own(name).structure;
    };
    auto trait = [&](std::string_view name) { return environment.prelude.find_own(name).trait; };
    builtins.string = structure("String");
    builtins.bytes = structure("Bytes");
    builtins.list = structure("List");
    builtins.hash_map = structure("HashMap");
    builtins.set = structure("Set");
    builtins.deque = structure("Deque");
    builtins.sorted_map = structure("SortedMap");
    builtins.priority_queue = structure("PriorityQueue");
    builtins.option = structure("Option");
    builtins.result = structure("Result");
    builtins.reply = structure("Reply");
    builtins.actor_ref = structure("ActorRef");
    builtins.grain_ref = structure("GrainRef");
    builtins.timestamp = structure("Timestamp");
    builtins.duration = structure("Duration");
    builtins.pid = structure("Pid");
    builtins.exit_reason = environment.prelude.find_own("ExitReason").variants;
    builtins.deactivation_reason = environment.prelude.find_own("DeactivationReason").variants;
    builtins.timer = structure("Timer");
    builtins.child_status = structure("ChildStatus");
    builtins.task = structure("Task");
    builtins.nursery = structure("Nursery");
    builtins.nursery_result = environment.prelude.find_own("NurseryResult").variants;
    builtins.range = structure("Range");
    builtins.iter = structure("Iter");
    builtins.channel = structure("Channel");
    builtins.channel_error = environment.prelude.find_own("ChannelError").variants;
    builtins.group = structure("ClusterGroup");
    builtins.group_event = environment.prelude.find_own("ClusterGroupEvent").variants;
    builtins.os_process = environment.prelude.find_own("OsProcess").variants;
    builtins.ask_error = environment.prelude.find_own("AskError").variants;
    builtins.workflow = environment.prelude.find_own("Workflow").variants;
    builtins.workflow_status = environment.prelude.find_own("WorkflowStatus").variants;
    builtins.context = structure("Context");
    builtins.capability_error = environment.prelude.find_own("CapabilityError").variants;
    builtins.eq = trait("Eq");
    builtins.ord = trait("Ord");
    builtins.hash = trait("Hash");
    builtins.numeric = trait("Numeric");
    builtins.summable = trait("Summable");
    builtins.integral = trait("Integral");
    builtins.iterable = trait("Iterable");
    builtins.comparison = trait("Comparison");
    builtins.display = trait("Display");
    builtins.show = trait("Show");
    builtins.clone = trait("Clone");
}

} // namespace janus::semantics
