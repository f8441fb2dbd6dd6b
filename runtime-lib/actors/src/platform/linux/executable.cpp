// Reads the ELF headers of the executable and of its shared libraries, to find the build id and to
// tell code from data.

#include <algorithm>
#include <cerrno>
#include <cstdint>
#include <cstring>
#include <span>

#include <fcntl.h>
#include <link.h>
#include <unistd.h>

#include "platform/platform.hpp"

namespace janus::detail::platform {

// -- the GNU build id among the ELF notes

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

// -- code and data, which the ELF segments and sections tell apart

template <class Entry>
static bool read_elf_entry(int file, std::uint64_t table, std::size_t index, Entry& entry)
{
    auto const position = static_cast<off_t>(table + index * sizeof entry);
    return ::pread(file, &entry, sizeof entry, position) == static_cast<ssize_t>(sizeof entry);
}

// Returns false if the file cannot be read, or has been replaced since `object` was loaded.
static bool has_data_section_at(int file, dl_phdr_info const& object, std::uintptr_t offset)
{
    ElfW(Ehdr) header{};
    if (!read_elf_entry(file, 0, 0, header)) {
        return false;
    }
    for (std::size_t at = 0; at < object.dlpi_phnum; ++at) {
        ElfW(Phdr) segment{};
        if (!read_elf_entry(file, header.e_phoff, at, segment) ||
            std::memcmp(&segment, &object.dlpi_phdr[at], sizeof segment) != 0) {
            return false;
        }
    }
    for (std::size_t at = 0; at < header.e_shnum; ++at) {
        ElfW(Shdr) section{};
        if (read_elf_entry(file, header.e_shoff, at, section) && section.sh_type == SHT_PROGBITS &&
            (section.sh_flags & SHF_ALLOC) != 0 && offset - section.sh_addr < section.sh_size) {
            return (section.sh_flags & SHF_EXECINSTR) == 0;
        }
    }
    return false;
}

// Some linkers put constants into the segment of the code. Only the file lists the sections.
static bool has_constant_at(dl_phdr_info const& object, std::uintptr_t offset)
{
    int const earlier_error = errno; // The C function that is about to run may read it.
    bool const is_library = object.dlpi_name != nullptr && object.dlpi_name[0] != '\0';
    int const file = ::open(is_library ? object.dlpi_name : "/proc/self/exe", O_RDONLY | O_CLOEXEC);
    bool is_constant = false;
    if (file >= 0) {
        is_constant = has_data_section_at(file, object, offset);
        ::close(file);
    }
    errno = earlier_error;
    return is_constant;
}

static int has_code_at(dl_phdr_info* object, std::size_t, void* address)
{
    std::uintptr_t const offset = reinterpret_cast<std::uintptr_t>(address) - object->dlpi_addr;
    for (auto const& segment : std::span(object->dlpi_phdr, object->dlpi_phnum)) {
        if (segment.p_type == PT_LOAD && (segment.p_flags & PF_X) != 0 &&
            offset - segment.p_vaddr < segment.p_memsz) {
            return has_constant_at(*object, offset) ? 0 : 1;
        }
    }
    return 0;
}

bool may_be_code(void const* address) noexcept
{
    return ::dl_iterate_phdr(&has_code_at, const_cast<void*>(address)) != 0;
}

} // namespace janus::detail::platform
