#include "postgresql/tables.hpp"

#include <fmt/format.h>

#include <janus/string.hpp>

#include "values/assertion.hpp"

namespace janus::detail {

Tables Tables::with_partition(std::string partition) const
{
    JANUS_ASSERT(kind_ != Kind::catalog);
    Tables narrowed(kind_, bucket_);
    narrowed.partition_ = std::move(partition);
    return narrowed;
}

std::string Tables::sql(std::string_view statement) const
{
    String const bucket(kind_ == Kind::all_buckets ? "g.bucket" : std::to_string(bucket_));
    std::string adapted;
    for (std::size_t begin; (begin = statement.find("/*")) != statement.npos;) {
        std::size_t const end = statement.find("*/", begin);
        JANUS_ASSERT(end != statement.npos);
        adapted += statement.substr(0, begin);
        if ((statement[begin + 2] == '+') == has_buckets()) {
            adapted +=
                String(statement.substr(begin + 3, end - begin - 3)).replace("?", bucket).view();
        }
        statement.remove_prefix(end + 2);
    }
    adapted += statement;
    if (!partition_.empty()) {
        return String(adapted).replace("janus_grains", String(partition_)).to_std();
    }
    if (kind_ != Kind::catalog) {
        return adapted;
    }
    return String(adapted)
        .replace("janus_grains", "janus_catalog")
        .replace("janus_changes", "janus_catalog_changes")
        .replace("janus_processes", "janus_catalog_processes")
        .to_std();
}

std::string Tables::key_of(std::string_view statement) const
{
    return fmt::format("{} {} {} {}", statement, static_cast<int>(kind_), bucket_, partition_);
}

} // namespace janus::detail
