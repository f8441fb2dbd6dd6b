#include "store/writer_history.hpp"

#include <boost/endian/conversion.hpp>

namespace janus::detail {

namespace {

constexpr std::size_t count_offset = writer_entry_bytes / 2;

std::uint64_t number_in_history(std::string_view history, std::size_t offset)
{
    return boost::endian::load_big_u64(
        reinterpret_cast<unsigned char const*>(history.data() + offset));
}

std::string writer_entry(std::uint64_t writer, std::uint64_t count)
{
    std::string entry(writer_entry_bytes, '\0');
    auto* const bytes = reinterpret_cast<unsigned char*>(entry.data());
    boost::endian::store_big_u64(bytes, writer);
    boost::endian::store_big_u64(bytes + count_offset, count);
    return entry;
}

} // namespace

std::uint64_t count_reached_by(std::uint64_t writer, std::string_view history)
{
    for (std::size_t at = 0; at + writer_entry_bytes <= history.size(); at += writer_entry_bytes) {
        if (number_in_history(history, at) == writer ||
            at + writer_entry_bytes == max_writer_history_bytes) {
            return number_in_history(history, at + count_offset);
        }
    }
    return 0;
}

std::string with_new_writer(std::string_view history, std::uint64_t count, std::uint64_t writer)
{
    std::string next = writer_entry(writer, UINT64_MAX);
    for (std::size_t at = 0; at + writer_entry_bytes <= history.size(); at += writer_entry_bytes) {
        if (std::uint64_t const former = number_in_history(history, at); former != writer) {
            next += writer_entry(former,
                                 at == 0 ? count : number_in_history(history, at + count_offset));
        }
    }
    return next.substr(0, max_writer_history_bytes);
}

} // namespace janus::detail
