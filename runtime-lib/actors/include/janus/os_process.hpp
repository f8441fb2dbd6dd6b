#pragma once
// Runs operating system processes as children of a supervisor.

#include <array>
#include <cstdint>
#include <string_view>

#include <boost/core/nvp.hpp>

#include <janus/actor_ref.hpp>
#include <janus/bytes.hpp>
#include <janus/detail/supervision/child_spec.hpp>
#include <janus/list.hpp>
#include <janus/string.hpp>
#include <janus/values/reflection/type_info.hpp>
#include <janus/values/variant.hpp>

namespace janus {

/// A message that an `os_process` child sends to its subscribers.
struct OsOutput {
    /// Carries bytes that the process wrote to its standard output.
    struct Output {
        Bytes data; ///< The bytes, which need not end at a line break.
        /// Compares the fields.
        friend bool operator==(Output const&, Output const&) = default;
        /// Saves or loads the fields.
        template <class Archive> void serialize(Archive& archive, unsigned)
        {
            archive& boost::serialization::make_nvp("data", data);
        }
    };
    /// Carries bytes that the process wrote to its standard error.
    struct Errors {
        Bytes data; ///< The bytes, which need not end at a line break.
        /// Compares the fields.
        friend bool operator==(Errors const&, Errors const&) = default;
        /// Saves or loads the fields.
        template <class Archive> void serialize(Archive& archive, unsigned)
        {
            archive& boost::serialization::make_nvp("data", data);
        }
    };
    /// Reports that the process has ended.
    struct Ended {
        /// The exit status, 128 + n if signal n ended the process, or -1 if the status is unknown.
        std::int64_t code;
        /// Compares the fields.
        friend bool operator==(Ended const&, Ended const&) = default;
        /// Saves or loads the fields.
        template <class Archive> void serialize(Archive& archive, unsigned)
        {
            archive& boost::serialization::make_nvp("code", code);
        }
    };

    /// Names the cases, as `which` returns them.
    enum class Case : std::uint8_t { Output, Errors, Ended };
    Variant<Output, Errors, Ended> value; ///< The case that this message holds.

    /// Compares the cases and their fields.
    friend bool operator==(OsOutput const&, OsOutput const&) = default;
};

/// A message to an `os_process` child.
struct OsProcess {
    /// Queues bytes for the standard input of the process, without waiting for it to read them.
    struct Write {
        Bytes data; ///< The bytes to write.
        /// Compares the fields.
        friend bool operator==(Write const&, Write const&) = default;
        /// Saves or loads the fields.
        template <class Archive> void serialize(Archive& archive, unsigned)
        {
            archive& boost::serialization::make_nvp("data", data);
        }
    };
    /// Subscribes an actor to the further output of the process and to its end.
    struct Subscribe {
        ActorRef<OsOutput> to; ///< The subscriber.
        /// Compares the fields.
        friend bool operator==(Subscribe const&, Subscribe const&) = default;
        /// Saves or loads the fields.
        template <class Archive> void serialize(Archive& archive, unsigned)
        {
            archive& boost::serialization::make_nvp("to", to);
        }
    };
    /// Closes the standard input of the process after the queued bytes have been written.
    struct CloseInput {
        /// Returns true, because there are no fields.
        friend bool operator==(CloseInput const&, CloseInput const&) = default;
        /// Does nothing, because there are no fields.
        template <class Archive> void serialize(Archive&, unsigned) {}
    };

    /// Names the cases, as `which` returns them.
    enum class Case : std::uint8_t { Write, Subscribe, CloseInput };
    Variant<Write, Subscribe, CloseInput> value; ///< The case that this message holds.

    /// Compares the cases and their fields.
    friend bool operator==(OsProcess const&, OsProcess const&) = default;
};

/// Describes `OsOutput` for printing and encoding. Used by generated code.
template <> struct type_info<OsOutput> {
    /// The name of the type.
    static constexpr std::string_view name = "OsOutput";
    /// A decoder may skip defaults while it constructs this type.
    static constexpr bool may_skip_defaults = true;
    /// The names of the cases.
    static constexpr std::array<std::string_view, 3> cases{"Output", "Errors", "Ended"};
};

/// Describes `OsProcess` for printing and encoding. Used by generated code.
template <> struct type_info<OsProcess> {
    /// The name of the type.
    static constexpr std::string_view name = "OsProcess";
    /// A decoder may skip defaults while it constructs this type.
    static constexpr bool may_skip_defaults = true;
    /// The names of the cases.
    static constexpr std::array<std::string_view, 3> cases{"Write", "Subscribe", "CloseInput"};
};

/// Returns the specification of a child that runs `program` and accepts `OsProcess` messages. The
/// program is looked up in `PATH` unless its name contains a slash.
///
/// The child has started once the program runs, and ends when the process ends. Exit status 0 is a
/// normal exit. Status 3 is `error(exit_status_3)`, and signal 9 is `error(signal_9)`. Stopping the
/// child sends SIGTERM. SIGKILL follows when the `shutdown` time is over or the child is killed.
/// Both go to the whole process group. If the process ends by itself, the rest of it is killed.
///
/// Subscribers receive the output in order. It is discarded while there are no subscribers, and a
/// restart forgets them. In a simulation the child fails to start with `not_simulable`.
ChildSpec os_process(String id, String program, List<String> arguments = {});

} // namespace janus
