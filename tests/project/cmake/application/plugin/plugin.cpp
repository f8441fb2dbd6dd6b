#include <visits.jan.hpp>

/// Runs an actor and a grain, and returns how often that has been done with this store.
extern "C" std::int64_t visit(char const* store)
{
    janus::Options options;
    options.store = store;
    janus::ActorSystem system(options);
    auto const porter = system.spawn<visits::Porter>();
    return porter.ask_blocking(visits::BookMsg::Sign{}, janus::seconds(60)).unwrap();
}
