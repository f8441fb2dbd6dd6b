#include "sim/rehearsal/step.hpp"

#include <cerrno>
#include <concepts>

#include <sys/socket.h>

#include <janus/detail/codec/codec_format.hpp>

namespace janus::detail::rehearsal {

namespace {

template <class T, class Wanted>
concept Is = std::same_as<std::remove_const_t<T>, Wanted>;

// Passes the fields of a struct to `visit`.
template <class T, class Visit> void visit_fields(T& of, Visit& visit)
{
    if constexpr (Is<T, StoreKey>) {
        visit(of.type, of.key);
    } else if constexpr (Is<T, StoreRow>) { // The owner has ended, and is therefore left out.
        visit(of.has_state, of.bytes, of.etag, of.epoch, of.write_id, of.stored_at, of.revision,
              of.checksum, of.next_reminder, of.columns.indexed, of.columns.plain);
    } else if constexpr (Is<T, RecordedCall>) {
        visit(of.grain, of.key, of.message, of.error, of.reply, of.expires_at_ms);
    } else if constexpr (Is<T, Snapshot>) {
        visit(of.rows, of.time_ms, of.calls, of.handled_posts, of.test, of.tables);
    } else if constexpr (Is<T, Defect>) {
        visit(of.kind, of.place, of.text, of.identity, of.workflow);
    } else if constexpr (Is<T, LoadedGrain>) {
        visit(of.title, of.fields, of.has_fields, of.is_in_post);
    } else if constexpr (Is<T, RereadPost>) {
        visit(of.title, of.protocol, of.stored, of.reread);
    } else if constexpr (Is<T, StepRequest>) {
        visit(of.step, of.seed, of.test, of.replay);
    } else if constexpr (Is<T, ScriptInput>) {
        visit(of.time_ms, of.receiver, of.case_name, of.message, of.is_from_test);
    } else if constexpr (Is<T, Script>) {
        visit(of.test, of.inputs, of.end_ms, of.turns);
    } else if constexpr (Is<T, ActionValue>) {
        visit(of.bytes, of.may_be_absent);
    } else if constexpr (Is<T, Action>) {
        visit(of.kind, of.text, of.values);
    } else if constexpr (Is<T, HandoverPoint>) {
        visit(of.instance, of.step, of.visit, of.signals);
    } else if constexpr (Is<T, InstanceTrace>) {
        visit(of.title, of.actions, of.attempt, of.visits, of.points, of.steps_after_test,
              of.has_failed_attempt, of.fate, of.step, of.error);
    } else if constexpr (Is<T, ReplayProgress>) {
        visit(of.sent_inputs, of.unreadable_input, of.traces);
    } else if constexpr (Is<T, Replay>) {
        visit(of.script, of.stop_at, of.progress, of.subject);
    } else if constexpr (Is<T, StepResult>) {
        visit(of.tests, of.snapshot, of.after_reminders, of.grains, of.reread_posts, of.defects,
              of.posts, of.reminders, of.calls, of.workflows, of.script, of.progress);
    } else {
        visit(of.first, of.second);
    }
}

struct StepWriter {
    template <class... T> void operator()(T const&... values) { (write(values), ...); }

    template <class T> void write(T const& value)
    {
        if constexpr (std::is_scalar_v<T>) {
            append_varint(bytes, static_cast<std::uint64_t>(value));
        } else if constexpr (Is<T, RowTime>) {
            write(value.millis());
        } else if constexpr (Is<T, std::string>) {
            append_counted(bytes, value);
        } else if constexpr (requires { value.size(); }) {
            write(value.size());
            for (auto const& element : value) {
                write(element);
            }
        } else {
            visit_fields(value, *this);
        }
    }

    std::string bytes;
};

struct StepReader {
    template <class... T> void operator()(T&... values) { (read(values), ...); }

    template <class T> void read(T& value)
    {
        if constexpr (std::is_scalar_v<T>) {
            value = static_cast<T>(from.varint());
        } else if constexpr (Is<T, RowTime>) {
            value = RowTime(static_cast<std::int64_t>(from.varint()));
        } else if constexpr (Is<T, std::string>) {
            value = from.counted();
        } else if constexpr (requires { typename T::mapped_type; }) {
            read_elements<std::pair<typename T::key_type, typename T::mapped_type>>(value);
        } else if constexpr (requires { value.size(); }) {
            read_elements<typename T::value_type>(value);
        } else {
            visit_fields(value, *this);
        }
    }
    template <class Element, class Collection> void read_elements(Collection& all)
    {
        for (u128 left = from.varint(); left != 0 && !from.failed(); --left) {
            Element element;
            read(element);
            all.insert(all.end(), std::move(element));
        }
    }

    ByteCursor from;
};

// Repeats `transfer`, which is `send` or `recv`, for all bytes. Returns whether it has succeeded.
template <class Byte, class Transfer>
bool transfer_all(Transfer transfer, int socket, Byte* bytes, std::size_t size, int flags)
{
    while (size != 0) {
        ssize_t const count = transfer(socket, bytes, size, flags);
        if (count > 0) {
            bytes += count;
            size -= static_cast<std::size_t>(count);
        } else if (count == 0 || errno != EINTR) {
            return false;
        }
    }
    return true;
}

} // namespace

std::string encode_request(StepRequest const& request, Snapshot const& snapshot)
{
    StepWriter writer;
    writer(request, snapshot);
    return std::move(writer.bytes);
}

std::string encode_result(StepResult const& result)
{
    StepWriter writer;
    writer(result);
    return std::move(writer.bytes);
}

bool decode_request(std::string_view bytes, StepRequest& request, Snapshot& snapshot)
{
    StepReader reader{ByteCursor(bytes)};
    reader(request, snapshot);
    return !reader.from.failed() && reader.from.at_end();
}

bool decode_result(std::string_view bytes, StepResult& result)
{
    StepReader reader{ByteCursor(bytes)};
    reader(result);
    return !reader.from.failed() && reader.from.at_end();
}

bool send_frame(int socket, std::string_view bytes)
{
    std::size_t const size = bytes.size();
    return transfer_all(::send, socket, reinterpret_cast<char const*>(&size), sizeof size,
                        MSG_NOSIGNAL) &&
           transfer_all(::send, socket, bytes.data(), size, MSG_NOSIGNAL);
}

std::optional<std::string> receive_frame(int socket)
{
    std::size_t size = 0;
    if (!transfer_all(::recv, socket, reinterpret_cast<char*>(&size), sizeof size, 0)) {
        return std::nullopt;
    }
    std::string bytes(size, '\0');
    if (!transfer_all(::recv, socket, bytes.data(), size, 0)) {
        return std::nullopt;
    }
    return bytes;
}

} // namespace janus::detail::rehearsal
