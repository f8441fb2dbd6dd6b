#include <iostream>
#include <limits>
#include <memory>

// Qt's headers define these macros.
#define emit
#define foreach(variable, container) for (variable : container)
#define forever for (;;)
#define signals public
#define slots

#include <greeter.jan.hpp>

// This system stops after the destructors of most other static objects.
std::unique_ptr<janus::ActorSystem> global_system;

int main()
{
    using greeter::GreeterMsg;
    using Limits = std::numeric_limits<double>;
    global_system = std::make_unique<janus::ActorSystem>(janus::Options{.store = "memory"});
    janus::ActorSystem& system = *global_system;
    auto const actor = system.spawn<greeter::Greeter>();
    std::string const greeting = *actor.ask_blocking(GreeterMsg::Greet{"ann", 2});
    std::cout << greeting << '\n'
              << *actor.ask_blocking(GreeterMsg::Judge{Limits::quiet_NaN()}) << '\n'
              << *actor.ask_blocking(GreeterMsg::Judge{Limits::min()}) << '\n'
              << janus::AskError{janus::AskError::Timeout{}} << ' '
              << greeter::GreetError{greeter::GreetError::Rude{}} << std::endl;
    system.grain<greeter::Diary>(1).send(greeter::DiaryMsg::Write{});
}
