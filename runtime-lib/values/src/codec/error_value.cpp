// An encoded ErrorValue consists of a varint of flags, and then of the type's name, the text and
// the fields, each with a length prefix. A later version may append more.

#include <janus/values/error_value.hpp>

#include <memory>

#include <fmt/format.h>
#include <janus/detail/codec/codec_format.hpp>
#include <janus/log.hpp>

#include "values/assertion.hpp"

namespace janus::detail {

namespace {

constexpr unsigned error_shows_text = 1;
constexpr unsigned error_has_known_text = 2;

struct EncodedError final : HeldError {
    std::string type_name;
    std::string fields;
};

EncodedError const& as_encoded(HeldError const& held)
{
    JANUS_ASSERT(held.type == nullptr);
    return static_cast<EncodedError const&>(held);
}

bool is_name_of(std::string_view name, ErrorCodec const* codec)
{
    return codec != nullptr && name.starts_with(codec->name) &&
           name.substr(codec->name.size()) == codec->arguments;
}

} // namespace

HeldError::~HeldError()
{
    delete next.load(std::memory_order_acquire);
}

ErrorValue::ErrorValue(ErrorValue const&) noexcept = default;
ErrorValue::ErrorValue(ErrorValue&&) noexcept = default;
ErrorValue& ErrorValue::operator=(ErrorValue const&) noexcept = default;
ErrorValue& ErrorValue::operator=(ErrorValue&&) noexcept = default;
ErrorValue::~ErrorValue() = default;

bool ErrorValue::can_travel() const
{
    return !is_empty() && (held_->type == nullptr || held_->type->codec != nullptr);
}

std::string ErrorValue::type_name() const
{
    JANUS_ASSERT(can_travel());
    if (held_->type == nullptr) {
        return as_encoded(*held_).type_name;
    }
    return std::string(held_->type->codec->name).append(held_->type->codec->arguments);
}

// Only the program's types name a module.
bool ErrorValue::is_of_library() const
{
    return can_travel() && type_name().find('.') == std::string::npos;
}

void const* ErrorValue::find(ErrorIdentity const& type) const
{
    if (is_empty()) {
        return nullptr;
    }
    if (held_->type != nullptr) {
        return held_->type == &type ? held_->value : nullptr;
    }
    EncodedError const& source = as_encoded(*held_);
    if (!is_name_of(source.type_name, type.codec)) {
        return nullptr;
    }
    HeldError* form = &*held_;
    while (form->type != &type) {
        HeldError* following = form->next.load(std::memory_order_acquire);
        if (following == nullptr) {
            std::unique_ptr<HeldError> decoded(type.codec->decode(source.fields));
            if (form->next.compare_exchange_strong(following, decoded.get())) {
                following = decoded.release();
            }
        }
        form = following;
    }
    return form->value;
}

bool ErrorValue::may_equal(ErrorValue const& other) const
{
    if (is_empty() || other.is_empty()) {
        return true;
    }
    if (held_->text != other.held_->text) {
        return false;
    }
    if (held_->type != nullptr && other.held_->type != nullptr) {
        return held_->type == other.held_->type;
    }
    return can_travel() && other.can_travel() && type_name() == other.type_name();
}

std::string ErrorValue::encoded(String const& known_text) const
{
    std::string bytes;
    if (!can_travel()) {
        if (!is_empty() && !held_->is_loss_logged.exchange(true)) {
            log::warn(fmt::format("the error {} is stored or sent without its type and will match "
                                  "no pattern, because a case of that type holds a function or "
                                  "another local value; move that case to a type of its own",
                                  held_->text.view()));
        }
        return bytes;
    }
    bool const is_known = held_->text == known_text;
    append_varint(bytes,
                  (shows_text() ? error_shows_text : 0) | (is_known ? error_has_known_text : 0));
    append_counted(bytes, type_name());
    append_counted(bytes, is_known ? std::string_view("") : held_->text.view());
    if (held_->type == nullptr) {
        append_counted(bytes, as_encoded(*held_).fields);
    } else {
        append_counted(bytes, held_->type->codec->encode(*held_));
    }
    return bytes;
}

ErrorValue ErrorValue::from_encoded(std::string_view bytes, String const& known_text)
{
    ByteCursor from(bytes);
    u128 const flags = from.varint();
    std::string_view const name = from.counted();
    std::string_view const own_text = from.counted();
    std::string_view const fields = from.counted();
    ErrorValue made;
    if (!from.failed()) {
        auto* const held = new EncodedError;
        made.held_ = IntrusivePtr<HeldError>(held);
        held->type_name = name;
        held->fields = fields;
        held->text = (flags & error_has_known_text) != 0 ? known_text : String(own_text);
        held->shows_text = (flags & error_shows_text) != 0;
    }
    return made;
}

} // namespace janus::detail
