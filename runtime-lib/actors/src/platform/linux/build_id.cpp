// Finds the GNU build id among the ELF notes of the executable.

#include "platform/platform.hpp"

#include <algorithm>
#include <cstring>
#include <span>

#include <link.h>

namespace janus::detail::platform {

namespace {

std::string_view build_id_in(std::string_view notes, std::size_t alignment)
{
    auto const aligned = [=](std::size_t size) {
        return (size + alignment - 1) & ~(alignment - 1);
    };
    for (ElfW(Nhdr) note{}; notes.size() >= sizeof note;) {
        std::memcpy(&note, notes.data(), sizeof note);
        std::size_t const content = std::min(aligned(sizeof note + note.n_namesz), notes.size());
        if (note.n_type == NT_GNU_BUILD_ID && notes.substr(sizeof note).starts_with("GNU")) {
            return notes.substr(content, note.n_descsz);
        }
        notes.remove_prefix(std::min(aligned(content + note.n_descsz), notes.size()));
    }
    return {};
}

int find_build_id(dl_phdr_info* object, std::size_t, void* result)
{
    auto& id = *static_cast<std::string_view*>(result);
    for (auto const& segment : std::span(object->dlpi_phdr, object->dlpi_phnum)) {
        if (segment.p_type == PT_NOTE && id.empty()) {
            auto const* const notes =
                reinterpret_cast<char const*>(object->dlpi_addr + segment.p_vaddr);
            id = build_id_in({notes, segment.p_memsz}, segment.p_align == 8 ? 8 : 4);
        }
    }
    return 1; // the first object is the executable
}

} // namespace

std::string_view build_id() noexcept
{
    std::string_view id;
    ::dl_iterate_phdr(&find_build_id, &id);
    return id;
}

} // namespace janus::detail::platform
