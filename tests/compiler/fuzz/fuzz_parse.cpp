// Checks that the parser returns a tree for any input, and that the tree can be traversed.
#include "diagnostics/render.hpp"
#include "syntax/dump/dump.hpp"
#include "syntax/parser.hpp"

#include <cstdint>
#include <cstdlib>

extern "C" int LLVMFuzzerTestOneInput(std::uint8_t const* bytes, std::size_t size)
{
    using namespace janus;
    source::SourceSet sources;
    diagnostics::Diagnostics problems;
    auto const& file =
        sources.add("any.jan", "any", std::string(reinterpret_cast<char const*>(bytes), size));
    ast::Module const module = syntax::parse(file, problems);
    // An incomplete parse must have reported an error.
    if (!module.complete && !problems.has_errors()) {
        std::abort();
    }
    (void)syntax::dump(module);
    (void)diagnostics::render_text(problems, sources);
    return 0;
}
