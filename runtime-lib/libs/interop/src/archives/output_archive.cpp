#include <janus/output_archive.hpp>

#include <limits>
#include <locale>
#include <sstream>

namespace janus {

std::string detail::primitive_text(void const* value, void (*write)(std::ostream&, void const*))
{
    std::ostringstream out;
    out.imbue(std::locale::classic());
    out.precision(std::numeric_limits<double>::max_digits10);
    write(out, value);
    return std::move(out).str();
}

namespace {

constexpr char const* too_deep_to_save = "the value nests deeper than 64 levels";

} // namespace

void OutputArchive::save_binary(void const* data, std::size_t size)
{
    std::size_t const key = bytes_.size();
    detail::append_varint(bytes_, std::uint64_t{++unnamed_fields_} << 3);
    set_kind(key, Kind::bytes);
    detail::append_counted(bytes_, std::string_view(static_cast<char const*>(data), size));
}

// The kind is in the three low bits of a key's first byte.
void OutputArchive::set_kind(std::size_t position, Kind kind)
{
    bytes_[position] = static_cast<char>(bytes_[position] | static_cast<char>(kind));
}

detail::WireKind OutputArchive::append_value_of(StateWriter const& writer)
{
    if (writer.failed()) {
        throw ArchiveError(too_deep_to_save);
    }
    bytes_.append(writer.bytes(), 1);
    return static_cast<Kind>(writer.bytes().front() & 7);
}

std::size_t OutputArchive::open()
{
    if (++depth_ > detail::max_nesting) {
        throw ArchiveError(too_deep_to_save);
    }
    return bytes_.size();
}

void OutputArchive::close(std::size_t start)
{
    --depth_;
    std::string length;
    detail::append_varint(length, bytes_.size() - start);
    bytes_.insert(start, length);
}

} // namespace janus
