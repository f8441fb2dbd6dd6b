#include "driver/import_order.hpp"

#include "driver/loader.hpp"

#include <cctype>
#include <fmt/format.h>
#include <map>

namespace janus::driver {

namespace {

using diagnostics::Code;
using diagnostics::Diagnostic;

class CycleSearch {
public:
    CycleSearch(Loaded& loaded, diagnostics::Diagnostics& diagnostics)
        : loaded_(loaded), diagnostics_(diagnostics), state_(loaded.modules.size())
    {}

    void run()
    {
        for (std::size_t index = 0; index < state_.size(); ++index) {
            visit(index);
        }
    }

private:
    enum class State : std::uint8_t { unseen, open, done };

    // Recursion is safe here, because its depth is limited by the number of files.
    void visit(std::size_t index)
    {
        if (state_[index] != State::unseen) {
            return;
        }
        state_[index] = State::open;
        path_.push_back(index);
        for (semantics::ResolvedImport& import : loaded_.modules[index].imports) {
            if (import.module < 0) {
                continue;
            }
            auto const target = static_cast<std::size_t>(import.module);
            if (state_[target] == State::open) {
                report(import, target);
                import.module = -1;
            } else {
                visit(target);
            }
        }
        path_.pop_back();
        state_[index] = State::done;
    }

    void report(semantics::ResolvedImport const& import, std::size_t target)
    {
        std::string chain;
        bool inside = false;
        for (std::size_t index : path_) {
            inside = inside || index == target;
            if (inside) {
                chain += fmt::format("`{}` imports ", loaded_.modules[index].path);
            }
        }
        chain += fmt::format("`{}`", loaded_.modules[target].path);
        Diagnostic problem{Code::S4003, import.syntax->span,
                           fmt::format("module `{}` imports itself{}", loaded_.modules[target].path,
                                       path_.back() == target ? "" : " through a cycle")};
        problem.note(chain);
        problem.suggest(
            "move what both need into a module of its own, or name the files together as "
            "one program");
        diagnostics_.add(std::move(problem));
        loaded_.acyclic = false;
    }

    Loaded& loaded_;
    diagnostics::Diagnostics& diagnostics_;
    std::vector<State> state_;
    std::vector<std::size_t> path_;
};

} // namespace

std::string namespace_key(std::string_view path)
{
    std::string key;
    bool first = true;
    for (char character : path) {
        bool const digit = std::isdigit(static_cast<unsigned char>(character)) != 0;
        if (first && digit) {
            key += 'm';
        }
        first = character == '/';
        bool const kept = first || std::isalnum(static_cast<unsigned char>(character)) != 0;
        key += kept ? character : '_';
    }
    return key;
}

void report_import_cycles(Loaded& loaded, diagnostics::Diagnostics& diagnostics)
{
    CycleSearch{loaded, diagnostics}.run();
}

void report_shared_namespaces(Loaded const& loaded, diagnostics::Diagnostics& diagnostics)
{
    std::map<std::string, std::uint32_t> known;
    for (std::uint32_t index = 0; index < loaded.modules.size(); ++index) {
        std::string const& path = loaded.modules[index].path;
        auto const [entry, is_new] = known.emplace(namespace_key(path), index);
        if (is_new) {
            continue;
        }
        Diagnostic problem{Code::S0008,
                           {index, 0, 0},
                           fmt::format("module `{}` has the same C++ namespace as `{}`", path,
                                       loaded.modules[entry->second].path)};
        problem.note(
            fmt::format("the other module is in {}", loaded.sources[entry->second].path()));
        problem.suggest("rename one of the files, or pass a --module-root that contains both");
        diagnostics.add(std::move(problem));
    }
}

} // namespace janus::driver
