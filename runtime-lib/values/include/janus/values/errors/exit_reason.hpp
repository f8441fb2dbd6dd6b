#pragma once
// The reason why an actor ended.

#include <array>
#include <cstdint>
#include <string_view>

#include <boost/core/nvp.hpp>

#include <janus/string.hpp>
#include <janus/values/reflection/type_info.hpp>
#include <janus/values/variant.hpp>

namespace janus {

/// The reason why an actor ended, as hooks and monitors see it. It has the shape of a generated
/// union. Any thread may use it.
struct ExitReason {
#define JANUS_PLAIN_CASE(Name)                                         \
    struct Name {                                                      \
        friend bool operator==(Name const&, Name const&) = default;    \
        template <class Archive> void serialize(Archive&, unsigned) {} \
    }
#define JANUS_NAMED_CASE(Name)                                              \
    struct Name {                                                           \
        String item0;                                                       \
        friend bool operator==(Name const&, Name const&) = default;         \
        template <class Archive> void serialize(Archive& archive, unsigned) \
        {                                                                   \
            archive& boost::serialization::make_nvp("0", item0);            \
        }                                                                   \
    }
    /// The actor finished its work.
    JANUS_PLAIN_CASE(normal);
    /// The actor was stopped in an orderly way, for example by its supervisor.
    JANUS_PLAIN_CASE(shutdown);
    /// The actor was killed.
    JANUS_PLAIN_CASE(killed);
    /// An error escaped from a handler. `item0` is the name of the error.
    JANUS_NAMED_CASE(error);
    /// The actor panicked. `item0` is the code of the panic, or its message if it has no code.
    JANUS_NAMED_CASE(panic);
    /// The actor had already ended when it was monitored or linked.
    JANUS_PLAIN_CASE(noproc);
    /// The actor did something that its `@pledge` forbids.
    JANUS_PLAIN_CASE(pledge);
    /// The grain was deactivated because it was idle.
    JANUS_PLAIN_CASE(idle);
    /// The grain was deactivated in order to migrate to another node.
    JANUS_PLAIN_CASE(migrated);
#undef JANUS_PLAIN_CASE
#undef JANUS_NAMED_CASE

    /// Names the cases, in the order of the alternatives of `value`.
    enum class Case : std::uint8_t {
        normal,
        shutdown,
        killed,
        error,
        panic,
        noproc,
        pledge,
        idle,
        migrated
    };

    /// Holds the current case.
    Variant<normal, shutdown, killed, error, panic, noproc, pledge, idle, migrated> value;

    /// Returns true for every reason except `normal`, `shutdown`, `idle` and `migrated`.
    bool is_abnormal() const
    {
        auto const which = static_cast<Case>(value.index());
        return which >= Case::killed && which <= Case::pledge;
    }
    /// Returns the name of the case, such as `normal`, or else `error(name)` or `panic(code)`.
    String to_text() const;

    friend bool operator==(ExitReason const&, ExitReason const&) = default;
};

template <> struct type_info<ExitReason> {
    static constexpr std::string_view name = "ExitReason";
    static constexpr bool may_skip_defaults = true;
    static constexpr std::array<std::string_view, 9> cases{
        "normal", "shutdown", "killed", "error", "panic", "noproc", "pledge", "idle", "migrated"};
};

} // namespace janus
