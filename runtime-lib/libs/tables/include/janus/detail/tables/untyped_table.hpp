#pragma once
// The part of `Table<K, V>` that does not depend on its types. Keys are encoded here, so that their
// bytes sort as their values do.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include <janus/codec.hpp>
#include <janus/task.hpp>

namespace janus::detail {

template <class K>
inline constexpr bool is_table_key =
    Integer<K> || TextShape<K> || TimeShape<K> || Among<K, bool, char32_t, float, double>;
template <class... Parts>
inline constexpr bool is_table_key<std::tuple<Parts...>> = sizeof...(Parts) > 0 &&
                                                           (is_table_key<Parts> && ...);
template <UniqueShape K>
inline constexpr bool is_table_key<K> = is_table_key<typename K::value_type>;

/// Returns the stored form of a key.
std::string encode_table_key(void const* key, WireType const& type);
/// Reverses `encode_table_key`. Returns false if the key does not fit the type.
bool decode_table_key(std::string_view key, void* value, WireType const& type);

/// Describes which entries a read wants.
struct TableRead {
    /// Says what becomes of the key `bound`, at which a read starts.
    enum class Start : std::uint8_t { at_edge, at_bound, beyond_bound, only_bound };

    Start start = Start::at_edge;
    std::string bound = {};
    bool is_descending = false;
    std::int64_t limit = 1;
    std::string end = {};     ///< An ascending read stops before this key, unless it is empty.
    bool reads_ahead = false; ///< The caller will probably ask for all further entries.
    bool looks_beyond_limit = false; ///< The caller wants one entry more than `limit`.
};

/// Receives the entries that a read finds.
struct EntrySink {
    /// Appends an entry to `entries`, and returns false if its key does not fit. If the value has
    /// unknown fields, `known` receives its encoding without them. It is null if no value is
    /// wanted.
    bool (*decode)(void* entries, std::string_view key, StateReader& value,
                   std::string& known) = nullptr;
    void* entries = nullptr;
    std::vector<std::string>* keys = nullptr; ///< Receives the stored keys, unless it is null.
    std::int64_t count = 0;
};

class UntypedTable {
public:
    /// Writes the number of changes, so that a change of an entry is a change of the grain's state.
    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& stored_field("changes", changes_, "#1");
    }

protected:
    explicit UntypedTable(std::string_view stored_name) : name_(stored_name) {}

    Task<> read(TableRead wanted, EntrySink& sink) const;
    void set(std::string key, Option<std::string> value);
    void remove(std::string key);
    Task<bool> remove_range(std::string low, std::string high, std::int64_t limit);
    void clear();

private:
    void change(std::string key, std::optional<std::string> value);

    std::string_view name_;
    std::uint64_t changes_ = 0; // while this is 0, the table is empty whatever the store holds
};

} // namespace janus::detail
