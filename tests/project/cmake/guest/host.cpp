#include <iostream>
#include <limits>

// Qt's headers define these macros.
#define emit
#define foreach(variable, container) for (variable : container)
#define forever for (;;)
#define signals public
#define slots

#include <greeter.jan.hpp>

int main()
{
    using greeter::GreeterMsg;
    using Limits = std::numeric_limits<double>;
    janus::ActorSystem system({.store = "memory"});
    auto const actor = system.spawn<greeter::Greeter>();
    std::string const greeting = *actor.ask_blocking(GreeterMsg::Greet{"ann", 2});
    std::cout << greeting << '\n'
              << *actor.ask_blocking(GreeterMsg::Judge{Limits::quiet_NaN()}) << '\n'
              << *actor.ask_blocking(GreeterMsg::Judge{Limits::min()}) << '\n'
              << janus::AskError{janus::AskError::Timeout{}} << ' '
              << greeter::GreetError{greeter::GreetError::Rude{}} << '\n';
}
