// Each section of this file answers one question about the program's grain types: which are linked,
// which only other versions have, and what their schemas are.

#include "activation/grain_types.hpp"

#include <algorithm>
#include <set>
#include <vector>

#include <fmt/format.h>

#include <janus/codec.hpp>
#include <janus/detail/grain/grain_body.hpp>
#include <janus/detail/message/actor_traits.hpp>

#include "activation/grain_host.hpp"
#include "schema/schema.hpp"
#include "schema/state_types.hpp"
#include "store/hashes.hpp"
#include "values/assertion.hpp"
#include "wire/required_fields.hpp"
#include "wire/type_registry.hpp"

namespace janus::detail {

// -- The types that are linked into the program

namespace {

constinit std::atomic<GrainTypeRegistration const*> last_registration{nullptr};

} // namespace

GrainTypeRegistration::GrainTypeRegistration(GrainType const& type_)
    : type(type_), next(last_registration.load(std::memory_order_relaxed))
{
    while (!last_registration.compare_exchange_weak(next, this, std::memory_order_release)) {
    }
}

std::vector<GrainType const*> program_grain_types()
{
    constexpr std::size_t usual_max_types = 16;
    std::vector<GrainType const*> types;
    types.reserve(usual_max_types);
    GrainTypeRegistration const* mark = last_registration.load(std::memory_order_acquire);
    for (; mark != nullptr; mark = mark->next) {
        types.push_back(&mark->type);
    }
    return types;
}

bool program_has_durable_grains()
{
    auto const is_durable = [](GrainType const* type) { return type->persist != Persist::never; };
    return std::ranges::any_of(program_grain_types(), is_durable);
}

std::string type_name_clash()
{
    std::set<std::string_view> names;
    for (GrainType const* const type : program_grain_types()) {
        if (!names.insert(type->name).second) {
            return fmt::format("two grain types have the stored name '{}'; {}", type->name,
                               type->name.ends_with(']')
                                   ? "rename one of their type arguments"
                                   : "give one of them another name, with `@name` in Janus or "
                                     "`actor_traits::name` in C++");
        }
    }
    std::set<std::string_view> signatures;
    for (ActorType const* const type : actor_types(nullptr)) {
        if (!signatures.insert(type->signature).second) {
            return fmt::format("two actor types are known to other nodes as '{}'; rename one",
                               type->signature);
        }
    }
    return {};
}

// -- The types of other versions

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

// -- Schemas

namespace {

std::vector<std::pair<std::string_view, std::string_view>>& program_schemas()
{
    static auto& all =
        *new std::vector<std::pair<std::string_view, std::string_view>>; // written before `main`
    return all;
}

// The schema of a grain without rows serves only to compute layouts.
bool is_published(std::string_view json)
{
    return json.find(R"("unpublished": true)") == json.npos;
}

// `arguments` is the end of a name such as `shop.Cell[i64, String]`, from the opening bracket on.
// Returns whether the schema describes all of them.
bool bind_type_arguments(schema::Schema& generic, std::string_view arguments)
{
    for (auto const& parameter : generic.type_arguments()) {
        arguments.remove_prefix(arguments.starts_with('[') ? 1 : 2);
        schema::json::object const& known = parameter.value().as_object();
        auto const found = std::ranges::find_if(known, [&](auto const& one) {
            std::string const name(one.key());
            return arguments.starts_with(name + ", ") || arguments == name + ']';
        });
        if (found == known.end()) {
            return false;
        }
        generic.bind(parameter.key(), found->key());
        arguments.remove_prefix(found->key().size());
    }
    return true;
}

std::map<GrainType const*, StateTypes> compute_state_types()
{
    std::map<GrainType const*, StateTypes> all;
    for (GrainType const* const type : program_grain_types()) {
        for (auto const& [name, json] : program_schemas()) {
            if (name == type->name || name == type->name.substr(0, type->name.find('['))) {
                schema::Schema described{schema::parse(json)};
                // Each module that instantiates a generic grain has a schema with its arguments.
                // A schema that has this type's arguments replaces any earlier one. An instance
                // that C++ code has made has no such schema, and keeps the first.
                bool const has_bound_arguments =
                    name != type->name &&
                    bind_type_arguments(described, type->name.substr(name.size()));
                if (has_bound_arguments) {
                    all.erase(type);
                }
                all.try_emplace(type, described);
            }
        }
    }
    return all;
}

// Stores an unchanged schema again if another version has been stored after it, which gives it the
// latest `stored_at`. Tools use the latest schema, and after a rollback that must be the schema of
// the version that runs again.
void renew_if_superseded(Store& store, StoreWrite write, RowTime published_at)
{
    StoreKey const first{write.key.type, write.key.key.substr(0, write.key.key.rfind(' ') + 1)};
    list_records(store, first, [&store, write, first, published_at](ListResult found) {
        for (std::size_t i = 0; i < found.times.size(); ++i) {
            if (found.keys[i].type == first.type && found.keys[i].key.starts_with(first.key) &&
                found.times[i].stored_at > published_at) {
                return store.commit(write, [](CommitResult) {});
            }
        }
    });
}

} // namespace

void list_records(Store& store, StoreKey first, Store::Listed done, std::size_t limit)
{
    constexpr std::size_t max_records = 100'000; // far beyond the releases of any real program
    store.list_type(first, limit, [&store, first, done, limit](ListResult found) {
        // A damaged index may lead in a circle.
        if (found.keys.size() < limit || found.keys.back().type != first.type ||
            limit > max_records) {
            return done(std::move(found));
        }
        list_records(store, first, done, 8 * limit);
    });
}

StateTypes const* state_types_of(GrainType const& type)
{
    static auto const* const all = new auto(compute_state_types()); // `exit` leaves workers running
    auto const found = all->find(&type);
    return found == all->end() ? nullptr : &found->second;
}

std::string_view schema_of(std::string_view type)
{
    for (auto const& [known, json] : program_schemas()) {
        if (known == type && is_published(json)) {
            return json;
        }
    }
    return {};
}

std::vector<std::pair<std::string_view, std::string_view>> published_schemas()
{
    auto all = program_schemas();
    std::erase_if(all, [](auto const& one) { return !is_published(one.second); });
    return all;
}

void publish_schemas(Store& store, RowTime now, std::uint32_t rank)
{
    for (auto const& [type, json] : published_schemas()) {
        StoreKey key{std::string(schema_type), fmt::format("{} {}", type, checksum_of(json))};
        publish_record(store, std::move(key), std::string(json), now, rank);
    }
}

void publish_record(Store& store, StoreKey key, std::string bytes, RowTime now, std::uint32_t rank)
{
    StoreWrite write;
    write.checksum = checksum_of(bytes);
    write.bytes = std::move(bytes);
    write.key = std::move(key);
    write.stored_at = now;
    write.revision = rank;
    store.load(write.key, [&store, write](LoadResult found) mutable {
        if (found.status != StoreStatus::done) {
            return;
        }
        write.expect_etag = found.row.etag;
        write.epoch = found.row.epoch;
        if (found.row.bytes != write.bytes.str() || found.row.checksum != write.checksum) {
            store.commit(std::move(write), [](CommitResult) {});
        } else if (write.key.type == schema_type) {
            write.revision = found.row.revision;
            renew_if_superseded(store, std::move(write), found.row.stored_at);
        }
    });
}

} // namespace janus::detail

janus::GrainSchema::GrainSchema(std::string_view type, std::string_view json,
                                std::uint32_t revision,
                                std::initializer_list<std::string_view> stored_types)
{
    detail::program_schemas().emplace_back(type, json);
    detail::declare_stored_types(type, revision, stored_types);
}
