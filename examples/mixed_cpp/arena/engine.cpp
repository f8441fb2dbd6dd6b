#include "arena/engine.hpp"

#include <functional>
#include <stdexcept>
#include <thread>

#include <janus/await_callback.hpp>

namespace arena {

namespace {

// Stands for the client library of a service, which calls back on a thread of its own.
void request_loot(std::string monster, std::function<void(std::string)> on_reply)
{
    std::thread([=] { on_reply(monster == "dragon" ? "crown" : "coin"); }).detach();
}

} // namespace

janus::List<janus::String> load_level(janus::String const& level)
{
    if (level == "cave") {
        return {"bat", "troll"};
    }
    if (level == "tower") {
        return {"dragon"};
    }
    throw std::runtime_error("there is no level " + level.to_std());
}

janus::Task<janus::String> roll_loot(janus::String monster)
{
    return janus::await_callback<janus::String>([monster](janus::Completer<janus::String> done) {
        request_loot(monster.to_std(), [done](std::string item) { done(janus::String(item)); });
    });
}

} // namespace arena
