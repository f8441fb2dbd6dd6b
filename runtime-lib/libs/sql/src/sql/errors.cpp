#include "sql/errors.hpp"

#include <janus/detail/wire/error_codec.hpp>

namespace janus {

constinit ErrorCodec const type_info<SqlError>::codec = error_codec<SqlError>();
template Error detail::declared_error(SqlError const&);

String SqlError::message() const
{
    String text;
    detail::visit_case(*this, [&](auto const& payload) { text = payload.message; });
    return text;
}

String SqlError::sqlstate() const
{
    String code;
    detail::visit_case(*this, [&](auto const& payload) { code = payload.sqlstate; });
    return code;
}

String janus_text(SqlError const& error)
{
    return fmt::format("{}: {}", case_name(error), error.message().view());
}

SqlError detail::in_sql_context(std::string_view context, SqlError error)
{
    visit_case(error, [&](auto& payload) {
        payload.message = fmt::format("{}: {}", context, payload.message.view());
    });
    return error;
}

} // namespace janus
