// Calls a function of a component that the target does not link.

#include <janus/actor.hpp>

int main()
{
    auto request = janus::http_get("http://localhost");
}
