#pragma once
// Tables says which rows a statement works on, so that each statement is written only once.
// `janus_grains` has a partition for each type, which a statement can address directly. A store on
// Citus has a column `bucket` in its tables of rows, and a second set of tables without that
// column or partitions for the runtime's own records. See docs/internals/citus.md.

#include <compare>
#include <cstdint>
#include <string>
#include <string_view>

namespace janus::detail {

class Tables {
public:
    /// The tables of a store without buckets.
    static Tables plain() { return {Kind::plain, 0}; }
    /// The tables on the coordinator of a store with buckets.
    static Tables catalog() { return {Kind::catalog, 0}; }
    static Tables of_bucket(std::uint64_t bucket) { return {Kind::one_bucket, bucket}; }
    /// All buckets, for a statement in which `janus_grains` has the alias `g`.
    static Tables all_buckets() { return {Kind::all_buckets, 0}; }

    /// Returns the same tables, but with `partition` in the place of `janus_grains`.
    Tables with_partition(std::string partition) const;

    bool has_buckets() const { return kind_ >= Kind::one_bucket; }
    /// Adapts a statement that names `janus_grains`, `janus_changes` or `janus_processes`. The text
    /// of a comment that begins with `+` applies only with buckets, and that of one with `-` only
    /// without them. A question mark there stands for the bucket.
    std::string sql(std::string_view statement) const;
    /// Returns the key for `Pipeline::queue_cached` that a statement has for these tables.
    std::string key_of(std::string_view statement) const;

    friend auto operator<=>(Tables const&, Tables const&) = default;

private:
    enum class Kind : std::uint8_t { plain, catalog, one_bucket, all_buckets };

    Tables(Kind kind, std::uint64_t bucket) : kind_(kind), bucket_(bucket) {}

    Kind kind_;
    std::uint64_t bucket_;
    std::string partition_; // empty for all types
};

} // namespace janus::detail
