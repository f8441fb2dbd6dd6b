#include <janus/detail/wire/error_codec.hpp>

#include <fmt/format.h>

#include <janus/cancel_token.hpp>
#include <janus/context.hpp>
#include <janus/detail/codec/archive_error.hpp>
#include <janus/log.hpp>
#include <janus/values/ask_error.hpp>
#include <janus/values/channel_error.hpp>
#include <janus/values/decode_error.hpp>
#include <janus/values/io_error.hpp>
#include <janus/values/mathematics.hpp>
#include <janus/values/parse_error.hpp>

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
