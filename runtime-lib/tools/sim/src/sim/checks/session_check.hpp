#pragma once
// SessionCheck verifies that a change to a session is in the copies that the row names before the
// turn's effects are released, that each activation finds the last such change, and that a session
// starts again only if it has expired or all nodes with a copy are gone. It is suspended after an
// asynchronous failover, because the row may then name former copies.

#include <map>

#include <janus/store.hpp>

#include "message/node_directory.hpp"
#include "sim/checks/verdict.hpp"

namespace janus::detail {

class World;

class SessionCheck {
public:
    explicit SessionCheck(Verdict& verdict) : verdict_(verdict) {}

    void restores(GrainActivation& grain, std::string_view bytes);
    void changes(GrainActivation& grain, std::string_view bytes);
    void loses(std::string const& key, NodeId primary, NodeId backup);
    void stored(StoreWrite const& write);

    World* world = nullptr; ///< Nothing is checked until it is set.

private:
    // The changes of one session, numbered from 1.
    struct History {
        std::string grain;
        std::map<std::size_t, std::uint64_t> numbers; // the last change with each hash of bytes
        std::uint64_t changes = 0;
        std::uint64_t released = 0; // the last change whose effects were released
        std::uint64_t activations = 0;
        Duration used_at;
        bool is_lost = false;
        NodeId primary = 0; // this node and the backup are those that the row names
        NodeId backup = 0;

        bool includes(std::string_view bytes, std::uint64_t change) const;
    };

    bool is_enabled() const;
    void check_copies(std::string const& key, NodeId host, std::uint64_t change);

    Verdict& verdict_;
    std::map<std::string, History> histories_;
};

} // namespace janus::detail
