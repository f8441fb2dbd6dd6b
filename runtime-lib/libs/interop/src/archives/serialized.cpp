#include <janus/serialized.hpp>

#include <fmt/format.h>

#include "values/error_text.hpp"

namespace janus {

namespace detail {

namespace {

// Throws the exception that is being handled as an ArchiveError.
[[noreturn]] void rethrow_as_archive_error(std::string_view action)
{
    try {
        throw;
    } catch (ArchiveError const& error) {
        throw ArchiveError(fmt::format("cannot be {}: {}", action, error.what()));
    } catch (...) {
        throw ArchiveError(fmt::format("cannot be {}: {}", action, text_of_foreign_exception()));
    }
}

} // namespace

std::string ArchivedValue::save() const
{
    try {
        OutputArchive archive;
        save_to(archive);
        return archive.bytes();
    } catch (...) {
        rethrow_as_archive_error("saved");
    }
}

void ArchivedValue::load(std::string_view bytes)
{
    try {
        InputArchive archive(bytes);
        load_from(archive);
    } catch (...) {
        rethrow_as_archive_error("loaded");
    }
}

void show_archived_value(void const* value, PartVisitor& visitor)
{
    Bytes bytes(static_cast<ArchivedValue const*>(value)->save());
    visitor.element(&bytes, wire_type<Bytes>);
}

void make_archived_value(void* value, std::size_t, PartVisitor& visitor)
{
    Bytes bytes;
    if (visitor.element(&bytes, wire_type<Bytes>)) {
        static_cast<ArchivedValue*>(value)->load(bytes.view());
    }
}

} // namespace detail

template <> void StateWriter::write_body(detail::ArchivedValue const& value)
{
    try {
        bytes_ += value.save();
    } catch (ArchiveError const& error) {
        throw EscapedError(
            Error("StorageFailed", String(fmt::format("a C++ value {}", error.what()))));
    }
}

template <> void StateReader::read_body(std::string_view body, detail::ArchivedValue& value)
{
    try {
        value.load(body);
    } catch (ArchiveError const& error) {
        fail(error.what());
    }
}

} // namespace janus
