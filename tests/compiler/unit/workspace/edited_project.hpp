//! The program in project/, in a workspace and as texts from which a fresh check can start.
#pragma once

#include "diagnostics/render.hpp"
#include "driver/compile.hpp"
#include "driver/workspace.hpp"

#include <catch2.hpp>
#include <fstream>
#include <map>
#include <sstream>

namespace janus::test {

class EditedProject {
public:
    EditedProject()
    {
        for (char const* const name : {"main.jan", "bank.jan", "shapes.jan", "tools.jan"}) {
            std::ostringstream text;
            text << std::ifstream(JANUS_SOURCE_DIR "/tests/compiler/unit/workspace/project/" +
                                  std::string(name))
                        .rdbuf();
            disk.add(name, texts[name] = text.str());
        }
        workspace.update();
    }

    static driver::Options options()
    {
        driver::Options made;
        made.load.files = {"main.jan"};
        made.analyze.tests = true;
        made.policy.enabled = {diagnostics::Code::W0002};
        return made;
    }

    /// Returns the number of files that had to be parsed, as `replace` does.
    std::size_t set(std::string const& file, std::string text)
    {
        workspace.set_text(file, texts[file] = std::move(text));
        return workspace.update();
    }

    /// Replaces the first occurrence of `before`.
    std::size_t replace(std::string const& file, std::string_view before, std::string_view after)
    {
        return set(
            file,
            std::string(texts.at(file)).replace(offset_of(file, before), before.size(), after));
    }

    [[nodiscard]] std::uint32_t offset_of(std::string const& file, std::string_view text) const
    {
        std::size_t const found = texts.at(file).find(text);
        REQUIRE(found != std::string::npos);
        return static_cast<std::uint32_t>(found);
    }

    [[nodiscard]] std::uint32_t offset_after(std::string const& file, std::string_view text) const
    {
        return offset_of(file, text) + static_cast<std::uint32_t>(text.size());
    }

    [[nodiscard]] semantics::FileIndex const& index(std::string const& file)
    {
        return workspace.index(workspace.find_file(file).value());
    }

    [[nodiscard]] std::string report() const
    {
        return diagnostics::render_text(workspace.diagnostics(), workspace.sources());
    }

    /// Returns what `janusc check` prints for the current texts.
    [[nodiscard]] std::string fresh_report() const
    {
        source::MemoryFileSystem files;
        for (auto const& [name, text] : texts) {
            files.add(name, text);
        }
        auto const result = driver::compile(files, options());
        return diagnostics::render_text(result->diagnostics, result->loaded.sources);
    }

    /// Returns the codes of the workspace's diagnostics, separated by spaces.
    [[nodiscard]] std::string codes() const
    {
        std::string all;
        for (diagnostics::Diagnostic const& problem : workspace.diagnostics().sorted()) {
            all += (all.empty() ? "" : " ") + std::string(diagnostics::info(problem.code).name);
        }
        return all;
    }

    source::MemoryFileSystem disk;
    std::map<std::string, std::string> texts;
    driver::Workspace workspace{disk, options()};
};

} // namespace janus::test
