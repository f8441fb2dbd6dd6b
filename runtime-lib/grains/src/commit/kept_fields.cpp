#include "commit/kept_fields.hpp"

#include <algorithm>

#include <fmt/format.h>

#include <janus/error.hpp>

#include "schema/state_types.hpp"

namespace janus::detail {

namespace {

std::string describe_variable(StateTypes const* types, std::uint32_t tag)
{
    if (types != nullptr) {
        for (LayoutType const record : {LayoutType(types->fields), LayoutType(types->session)}) {
            auto const variables = record.members();
            auto const found = std::ranges::find(variables, tag, &Layout::Member::tag);
            if (found != variables.end()) {
                return fmt::format("`{}`", found->name);
            }
        }
    }
    return "the state";
}

} // namespace

UnknownFieldKeeper make_keeper(UnknownFields read, std::string known, StateTypes const* types)
{
    if (types == nullptr) {
        return {std::move(read), std::move(known)};
    }
    return {std::move(read), std::move(known), types->in_place};
}

void follow_or_refuse(UnknownFieldKeeper& keeper, std::string_view known, StateTypes const* types,
                      std::string_view outgoing)
{
    if (auto const tag = keeper.follow(known, outgoing)) {
        std::string const message =
            fmt::format("{} {}, so this version cannot change, replace or move that value. The "
                        "change was not stored. Declare those fields, or drop them in a `migrate`",
                        describe_variable(types, *tag), refused_change_reason);
        throw EscapedError(Error("StorageFailed", String(message)));
    }
}

} // namespace janus::detail
