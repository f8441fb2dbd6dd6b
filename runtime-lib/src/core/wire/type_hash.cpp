#include "wire/type_hash.hpp"

#include <algorithm>
#include <memory>
#include <vector>

#include <janus/detail/wire/wire_message.hpp>

#include "actor/turn_memory.hpp"

namespace janus::detail {

void TypeHash::add(std::string_view text)
{
    add(std::uint64_t{text.size()});
    for (char const letter : text) {
        value_ = (value_ ^ static_cast<unsigned char>(letter)) * 1099511628211u;
    }
}

void TypeHash::add(std::uint64_t number)
{
    for (int shift = 0; shift < 64; shift += 8) {
        value_ = (value_ ^ ((number >> shift) & 0xFF)) * 1099511628211u;
    }
}

namespace {

// Traverses a default value, and constructs and hashes every part that the value could have.
class TypeWalk final : public PartVisitor {
public:
    void field(std::string_view name, void* value, WireType const& type) override
    {
        hash.add(field_tag(name));
        element(value, type);
    }

    // Always returns false, so that the parts are discarded after they have been hashed.
    bool element(void* value, WireType const& type) override
    {
        hash.add(static_cast<std::uint64_t>(type.form));
        hash.add(static_cast<std::uint64_t>(type.kind));
        auto const known = std::find(path_.begin(), path_.end(), &type);
        if (known != path_.end()) {
            hash.add(static_cast<std::uint64_t>(known - path_.begin()));
            return false;
        }
        path_.push_back(&type);
        walk(value, type);
        path_.pop_back();
        return false;
    }

    TypeHash hash;

private:
    void walk(void* value, WireType const& type)
    {
        switch (type.form) {
        case WireForm::integer:
        case WireForm::floating:
            hash.add(type.size);
            break;
        case WireForm::enumeration:
            for (EnumNames::Case const& one : type.enumeration->cases) {
                hash.add(one.tag);
            }
            break;
        case WireForm::record:
            type.show(value, *this);
            break;
        case WireForm::sum:
            for (std::size_t i = 0; i < type.cases.size() && type.make != nullptr; ++i) {
                hash.add(type.cases[i]);
                type.make(value, i, *this);
            }
            break;
        case WireForm::array:
            hash.add(type.count(value));
            if (type.count(value) == 0) {
                break;
            }
            [[fallthrough]];
        case WireForm::sequence:
        case WireForm::option:
        case WireForm::wrapper:
            if (type.make != nullptr) {
                type.make(value, 0, *this);
            }
            break;
        case WireForm::actor:
            for (PayloadOperations const* const protocol : type.protocols()) {
                hash.add(protocol->type_name);
            }
            break;
        case WireForm::reply:
            walk_reply(*type.reply);
            break;
        default:
            break;
        }
    }

    void walk_reply(ReplyWireType const& reply)
    {
        if (reply.begin != nullptr) {
            ReplySlot* const slot = reply.create();
            element(reply.begin(*slot), *reply.content);
            drop_owner(*slot);
        }
    }

    std::vector<WireType const*> path_;
};

// Owns a default message outside of an envelope.
class DefaultMessage {
public:
    explicit DefaultMessage(WireMessage const& type)
        : type_(type), place_(new std::byte[std::size_t{type.payload.size}])
    {
        type.create(place_.get());
    }
    DefaultMessage(DefaultMessage const&) = delete;
    DefaultMessage& operator=(DefaultMessage const&) = delete;
    ~DefaultMessage() { type_.payload.destroy(place_.get()); }

    void* place() const { return place_.get(); }

private:
    WireMessage const& type_;
    std::unique_ptr<std::byte[]> place_;
};

} // namespace

void show_default_message(WireMessage const& type, PartVisitor& visitor)
{
    DefaultMessage const message(type);
    visitor.element(message.place(), type.type);
}

std::uint64_t hash_of_fields(WireMessage const& type)
{
    TypeWalk walk;
    try {
        MemoryScope const memory(MemoryUser::Role::runtime); // P006 would look like bad data
        show_default_message(type, walk);
    } catch (...) {
        // A default value panicked. The hash is still stable, because that happens at the same
        // field on every node.
        walk.hash.add("panics");
    }
    return walk.hash.value();
}

} // namespace janus::detail
