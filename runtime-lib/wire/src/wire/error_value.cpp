// The value that an `Error` holds, and its encoding.
//
// An encoded ErrorValue consists of a varint of flags, and then of the type's name, the text and
// the fields, each with a length prefix. A later version may append more.

#include <memory>

#include <fmt/format.h>

#include <janus/cancel_token.hpp>
#include <janus/context.hpp>
#include <janus/detail/codec/archive_error.hpp>
#include <janus/detail/codec/codec_format.hpp>
#include <janus/detail/wire/error_codec.hpp>
#include <janus/log.hpp>
#include <janus/values/arithmetic/mathematics.hpp>
#include <janus/values/errors/ask_error.hpp>
#include <janus/values/errors/channel_error.hpp>
#include <janus/values/errors/decode_error.hpp>
#include <janus/values/errors/error_value.hpp>
#include <janus/values/errors/io_error.hpp>
#include <janus/values/errors/parse_error.hpp>

#include "values/assertion.hpp"
#include "wire/references.hpp"
#include "wire/value_codec.hpp"
#include "wire/wire_layout.hpp"

namespace janus {

constinit ErrorCodec const type_info<AskError>::codec = error_codec<AskError>();
constinit ErrorCodec const type_info<CancellationError>::codec = error_codec<CancellationError>();
constinit ErrorCodec const type_info<CapabilityError>::codec = error_codec<CapabilityError>();
constinit ErrorCodec const type_info<ChannelError>::codec = error_codec<ChannelError>();
constinit ErrorCodec const type_info<ConvertError>::codec = error_codec<ConvertError>();
constinit ErrorCodec const type_info<DecodeError>::codec = error_codec<DecodeError>();
constinit ErrorCodec const type_info<IoError>::codec = error_codec<IoError>();
constinit ErrorCodec const type_info<ParseError>::codec = error_codec<ParseError>();

namespace detail {

namespace {

// The flags of an encoded ErrorValue: its type implements `Display`, and its text is left out
// because the caller stores it.
constexpr unsigned error_shows_text = 1;
constexpr unsigned error_has_known_text = 2;

// An error from a store or another node, whose fields are not decoded yet.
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

// -- the fields of an error

namespace {

// Also notices a local Pid, which another node would take for one of its own.
class NoLocalNames final : public NoReferences {
public:
    std::uint64_t this_node() const noexcept override
    {
        names_node = true;
        return 0;
    }

    mutable bool names_node = false;
};

// An error in a field of another error gets its own writer. That writer continues at the depth of
// the outer one, so that a long chain of errors cannot exhaust the stack.
class ErrorWriter {
public:
    explicit ErrorWriter(ReferenceTable& table)
        : writer(table, innermost_ != nullptr ? innermost_->writer.depth() + levels : 0),
          outer_(std::exchange(innermost_, this))
    {}
    ErrorWriter(ErrorWriter const&) = delete;
    ErrorWriter& operator=(ErrorWriter const&) = delete;
    ~ErrorWriter() { innermost_ = outer_; }

    ValueWriter writer;

private:
    static constexpr std::size_t levels = 2; // accounts for the stack that a writer itself needs
    static inline thread_local ErrorWriter* innermost_ = nullptr;
    ErrorWriter* outer_;
};

} // namespace

std::string encode_error_fields(HeldError& held, WireType const& type)
{
    NoLocalNames references;
    ErrorWriter encoding(references);
    encoding.writer.field(wire_field::content, const_cast<void*>(held.value), type);
    encoding.writer.finish();
    for (std::string_view const limit : {too_deep, too_large, too_much_memory}) {
        if (encoding.writer.reason().ends_with(limit)) {
            throw ArchiveError(std::string(limit));
        }
    }
    if (!encoding.writer.failed() && !references.was_used && !references.names_node) {
        std::string bytes = encoding.writer.take_bytes();
        append_value_layout(bytes, held.value, type);
        return bytes;
    }
    // A grain encodes its state after every turn.
    if (!held.is_loss_logged.exchange(true)) {
        log::warn(fmt::format("this {} is stored or sent without its fields, because it holds a "
                              "handle such as an `ActorRef`; use a `GrainRef` or a name instead",
                              held.type->codec->name));
    }
    return {};
}

bool decode_error_fields(std::string_view bytes, void* value, WireType const& type,
                         std::string_view type_name)
{
    NoReferences references;
    ValueReader reader(bytes, references);
    if (bytes.empty()) {
        reader.fail("held a handle such as an `ActorRef`");
    } else if (reader.expect(wire_field::content)) {
        reader.read_guarded(wire_field::content, value, type);
    }
    if (!reader.failed()) {
        if (std::string const part = find_misread_part(bytes, value, type); !part.empty()) {
            reader.fail(part);
        }
    }
    if (reader.failed()) {
        log::warn(fmt::format("this {} from a store or another node matches no pattern, "
                              "because {}{}",
                              type_name, reader.reason().starts_with('`') ? "" : "it ",
                              reader.reason()));
    }
    return !reader.failed();
}

} // namespace detail

} // namespace janus
