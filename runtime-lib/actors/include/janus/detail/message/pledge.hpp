#pragma once
// A Pledge lists the abilities that an actor class has renounced, as in `@pledge(.no_net)`. The
// library checks it before each such operation. An actor that breaks its pledge crashes with the
// reason `pledge`, and is restarted only if its supervisor has `restart_on_pledge: true`. Tasks are
// bound by their actor's pledge.

#include <cstdint>
#include <initializer_list>

namespace janus {

/// The type of `actor_traits<T>::pledge`. By default it forbids nothing.
class Pledge {
public:
    /// The operations that a pledge can forbid. `fs` is the file system, and `sys` the process.
    enum Ability : std::uint8_t {
        fs_read,
        fs_write,
        fs_exec,
        net_connect,
        net_listen,
        actor_spawn,
        sys_env,
        sys_args
    };

    constexpr Pledge() = default;
    /// Creates a pledge that forbids the listed abilities.
    constexpr Pledge(std::initializer_list<Ability> given_up)
    {
        for (Ability const ability : given_up) {
            given_up_ |= std::uint32_t{1} << ability;
        }
    }

    /// Returns whether the ability has been renounced.
    constexpr bool forbids(Ability ability) const { return (given_up_ >> ability & 1) != 0; }

private:
    std::uint32_t given_up_ = 0;
};

} // namespace janus
