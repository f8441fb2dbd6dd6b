#include "activation/types/foreign_types.hpp"

#include "values/assertion.hpp"

namespace janus::detail {

namespace {

// Both limits are far beyond any real program. They bound what a hostile node can make this one
// keep.
constexpr std::size_t max_foreign_types = 4'096;
constexpr std::size_t max_foreign_name_bytes = 4'096;

constexpr ActorKind foreign_kind{.name = "a grain of another version",
                                 .limits = MailboxLimits(MailboxOptions{})};

// Only the version that has the type knows whether its key is secret.
std::string foreign_key_text(std::string const&)
{
    return "(…)";
}

Body* refuse_to_make_body(Cell&, GrainActivation&, std::string const&)
{
    assertion_failed("a node activates only the grain types that it announces", __FILE__, __LINE__);
}

} // namespace

GrainType const* ForeignTypes::find_or_add(std::string_view name)
{
    LockGuard const guard(lock_);
    if (auto const known = types_.find(name); known != types_.end()) {
        return &known->second;
    }
    if (types_.size() >= max_foreign_types || name.size() > max_foreign_name_bytes) {
        return nullptr;
    }
    auto& [kept_name, type] = *types_.try_emplace(std::string(name)).first;
    type.name = kept_name;
    type.revision = 1;
    type.make_body = &refuse_to_make_body;
    type.key_text = &foreign_key_text;
    type.kind = &foreign_kind;
    return &type;
}

} // namespace janus::detail
