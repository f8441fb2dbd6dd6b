#include "semantics/prelude/prelude.hpp"

#include "semantics/declare/declarations.hpp"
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

ast::Module const& parse_part(Environment& environment, std::string name, std::string_view text)
{
    diagnostics::Diagnostics problems;
    auto& sources = environment.program.prelude_sources;
    source::SourceFile const& file =
        sources.emplace_back(first_prelude_file - static_cast<std::uint32_t>(sources.size()), name,
                             name, std::string(text));
    environment.program.prelude_syntax.push_back(syntax::parse(file, problems));
    // P0015 reports a method without a body, which the prelude is allowed to have.
    for (Diagnostic const& problem : problems.sorted()) {
        if (problem.code != Code::P0015) {
            throw std::logic_error(fmt::format("the prelude does not parse at line {}: {}",
                                               file.position(problem.span.begin).line,
                                               problem.message));
        }
    }
    return environment.program.prelude_syntax.back();
}

void declare_part(Environment& environment, Declarations& declarations, std::string name,
                  std::string_view text)
{
    declare_module(environment, declarations, environment.prelude,
                   parse_part(environment, std::move(name), text), false, false);
}

/// Declares a part whose free functions have no side effects if they return a value.
void declare_computations(Environment& environment, Declarations& declarations, std::string name,
                          std::string_view text)
{
    auto& functions = environment.program.functions;
    std::size_t const first = functions.size();
    declare_part(environment, declarations, std::move(name), text);
    for (std::size_t at = first; at < functions.size(); ++at) {
        functions[at].only_computes = true;
    }
}

} // namespace

void declare_prelude(Environment& environment, Declarations& declarations)
{
    declare_part(environment, declarations, "prelude types", prelude_types());
    declare_part(environment, declarations, "prelude values", prelude_values());
    declare_part(environment, declarations, "prelude collections", prelude_collections());
    declare_computations(environment, declarations, "prelude functions", prelude_functions());
    declare_computations(environment, declarations, "prelude characters", prelude_characters());
    declare_part(environment, declarations, "prelude actors", prelude_actors());
    declare_computations(environment, declarations, "prelude numbers", prelude_numbers());
    declare_computations(environment, declarations, "prelude durations", prelude_durations());
    declare_computations(environment, declarations, "prelude arithmetic", prelude_arithmetic());
    declare_part(environment, declarations, "prelude C style", prelude_c_style());
    declare_part(environment, declarations, "prelude C style handles", prelude_c_style_handles());
    declare_part(environment, declarations, "prelude files", prelude_files());
    declare_part(environment, declarations, "prelude net", prelude_net());
    declare_part(environment, declarations, "prelude http types", prelude_http_types());
    declare_part(environment, declarations, "prelude http", prelude_http());
    declare_computations(environment, declarations, "prelude encodings", prelude_encodings());
    find_builtins(environment);
    resolve_signatures(environment, declarations);
    add_shared_methods(environment,
                       parse_part(environment, "prelude shared methods", prelude_shared_methods()));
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
