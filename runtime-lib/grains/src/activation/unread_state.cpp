// Compares the types and keys in the store with the program's, and guesses what has been renamed.

#include "activation/unread_state.hpp"

#include <algorithm>
#include <tuple>
#include <vector>

#include <fmt/format.h>

#include <janus/codec.hpp>
#include <janus/detail/grain/grain_body.hpp>
#include <janus/values/text/text.hpp>

#include "activation/grain_host.hpp"
#include "activation/grain_types.hpp"
#include "wire/type_registry.hpp"

namespace janus::detail {

namespace {

using Types = std::vector<GrainType const*>;

// Returns whether all keys are valid keys of the type.
bool fits(GrainType const& type, std::vector<std::string> const& keys)
{
    return std::all_of(keys.begin(), keys.end(),
                       [&](std::string const& key) { return !type.key_text(key).empty(); });
}

// Removes the type arguments from a name such as `shop.Cell[i64]`, as `@name` expects.
std::string_view written_name(std::string_view name)
{
    return name.substr(0, name.find('['));
}

// Returns the combined length of the common prefix and the common suffix.
std::size_t similarity(std::string_view left, std::string_view right)
{
    auto const begin = std::mismatch(left.begin(), left.end(), right.begin(), right.end()).first;
    auto const end = std::mismatch(left.rbegin(), left.rend(), right.rbegin(), right.rend()).first;
    return static_cast<std::size_t>((begin - left.begin()) + (end - left.rbegin()));
}

// Guesses the type that `stored` was renamed to. A type that has rows of its own qualifies only if
// just the file name differs. Returns null if there is no single best candidate.
GrainType const* renamed(StoredType const& stored, std::vector<StoredType> const& all,
                         Types const& types)
{
    for (GrainType const* const type : types) {
        if (written_name(type->name) == written_name(stored.name)) {
            return type; // only the type arguments differ
        }
    }
    GrainType const* best = nullptr;
    std::tuple<bool, std::size_t> best_rank;
    bool is_only_one = false;
    for (GrainType const* const type : types) {
        bool const is_used = std::ranges::count(all, type->name, &StoredType::name) != 0;
        bool const is_moved = shown_name(type->name) == shown_name(stored.name);
        if (type->persist == Persist::never || !fits(*type, stored.keys) ||
            (is_used && !is_moved)) {
            continue;
        }
        std::tuple const rank(is_moved, similarity(type->name, stored.name));
        if (best == nullptr || rank > best_rank) {
            best = type;
            best_rank = rank;
            is_only_one = true;
        } else if (rank == best_rank) {
            is_only_one = false;
        }
    }
    return is_only_one ? best : nullptr;
}

std::string hint_for(StoredType const& stored, GrainType const* now)
{
    std::string const name(written_name(stored.name));
    if (now == nullptr) {
        return fmt::format("If the grain has another name now, write @name(\"{}\") before it",
                           name);
    }
    if (written_name(now->name) == name) {
        return fmt::format("It uses '{}'", now->name);
    }
    return fmt::format("If that is '{}' now, write @name(\"{}\") before that grain",
                       written_name(now->name), name);
}

// Formats a key if it is a single string or integer. Other keys cannot be shown without their type.
std::string shown_key(std::string const& key)
{
    if (auto const text = decode<std::tuple<String>>(key)) {
        return fmt::format(" such as {}", shorten_key_text(to_text(*text).to_std()));
    }
    auto const number = decode<std::tuple<std::int64_t>>(key);
    return number ? fmt::format(" such as {}", to_text(*number).to_std()) : std::string();
}

// Returns an empty string if there is nothing to warn about.
std::string warning_for(StoredType const& stored, std::vector<StoredType> const& all,
                        Types const& types)
{
    auto const known = std::ranges::find(types, stored.name, &GrainType::name);
    if (known == types.end()) {
        return stored.is_known_to_other_programs
                   ? std::string()
                   : fmt::format("the store has grains of type '{}', which this program does not "
                                 "know: their state is not read. {}",
                                 stored.name, hint_for(stored, renamed(stored, all, types)));
    }
    auto const key =
        std::find_if(stored.keys.begin(), stored.keys.end(),
                     [&](std::string const& one) { return (*known)->key_text(one).empty(); });
    return key == stored.keys.end() || (*known)->persist == Persist::never
               ? std::string()
               : fmt::format("the store has grains of type '{}' under keys{}, which no longer "
                             "match the type of its key: their state is not read. Restore the "
                             "former key type, or keep the old grain and add a new one",
                             stored.name, (*known)->has_secret_key ? "" : shown_key(*key));
}

} // namespace

void warn_of_unread_state(Log& log, Store& store, std::string const& program)
{
    Types const types = program_grain_types();
    StoreUser user{program, {}};
    for (GrainType const* const type : types) {
        user.types.emplace_back(type->name);
    }
    StoreDiagnosis* const diagnosis = store.features().diagnosis;
    if (diagnosis == nullptr) {
        return;
    }
    std::vector<StoredType> stored = diagnosis->types(user);
    std::erase_if(stored, [](StoredType const& one) { return is_runtime_row_type(one.name); });
    for (StoredType const& type : stored) {
        if (std::string const line = warning_for(type, stored, types); !line.empty()) {
            log.write(LogLevel::warning, line);
        }
    }
}

} // namespace janus::detail
