#include "ownership/resources.hpp"

#include "semantics/program/value_parts.hpp"

#include <algorithm>
#include <unordered_set>

namespace janus::ownership {

using namespace semantics;

namespace {

/// Returns whether a struct of the library holds only memory and values of its type arguments.
bool is_library_value(TypeRef type)
{
    return is_library_type(
        type, {"Bytes",     "Deque",     "Duration",   "HashMap", "HttpEvent",     "HttpUpload",
               "JsonValue", "JwtClaims", "List",       "Pid",     "PriorityQueue", "ProcessOutput",
               "Range",     "Regex",     "RegexMatch", "Set",     "SortedMap",     "SqlText",
               "SqlValue",  "String",    "Timestamp",  "Url"});
}

class ResourceSearch {
public:
    Resources of(TypeRef type)
    {
        // An actor does not end with its last reference.
        if (!type || type->kind <= TypeKind::never ||
            is_library_type(type, {"ActorRef", "GrainRef"})) {
            return Resources::none;
        }
        if (type->kind == TypeKind::parameter) {
            return is_any_number(type) ? Resources::none : Resources::of_type_arguments;
        }
        Resources found = adds_no_resource(type) ? Resources::none : Resources::unknown;
        for (TypeRef const held : held_types(type)) {
            found = std::max(found, of(held));
        }
        return found;
    }

private:
    /// Returns whether the type is plain if its type arguments are.
    bool adds_no_resource(TypeRef type)
    {
        auto const has_plain_fields = [this](auto const& owner) {
            return std::ranges::none_of(owner.fields, [this](Field const& field) {
                return of(field.type) == Resources::unknown;
            });
        };
        switch (type->kind) {
        case TypeKind::structure:
            if (type->structure->builtin) {
                return is_library_value(type);
            }
            return !entered_.insert(type->structure).second || has_plain_fields(*type->structure);
        case TypeKind::variants:
            // `AskError.Failed` keeps an error of any type, which is not among its fields.
            if (type->variants->builtin && type->variants->name == "AskError") {
                return false;
            }
            return !entered_.insert(type->variants).second ||
                   std::ranges::all_of(type->variants->cases, has_plain_fields);
        case TypeKind::unique:
        case TypeKind::option:
        case TypeKind::result:
        case TypeKind::tuple:
        case TypeKind::array:
        case TypeKind::one_of:
        case TypeKind::range:
            return true;
        default:
            return false;
        }
    }

    std::unordered_set<Entity const*> entered_;
};

} // namespace

Resources resources_of(TypeRef type)
{
    return ResourceSearch().of(type);
}

bool may_be_plain(TypeRef type)
{
    return resources_of(type) != Resources::unknown;
}

bool can_share_parts(TypeRef list)
{
    return is_library_type(list, {"List"}) && may_be_plain(list);
}

} // namespace janus::ownership
