#include <chat/room.jan.hpp>
#include <chat/signs.jan.hpp>
#include <janus/detail/wire/wire_message.hpp>

#include <iostream>
#include <memory>
#include <string>

namespace {

// An object of this program, which an actor calls.
class Window {
public:
    void show(std::string text) { shown_ = std::move(text); }
    std::string const& shown() const { return shown_; }

private:
    std::string shown_;
};

// Code that can send a message must cause the message's module to be linked into the program, even
// if that module is in a library.
bool can_travel()
{
    return janus::detail::payload_operations<chat::signs::SignMsg>.wire->can_travel();
}

} // namespace

int main(int argc, char** argv)
{
    janus::ActorSystem system{janus::Options::from_command_line(argc, argv)};
    auto const window = std::make_shared<Window>();
    auto const room = system.spawn<chat::room::Room>(
        "lobby", [window](janus::String const& text) { window->show(text.to_std()); });
    bool const said = room.try_send(chat::room::RoomMsg::Say{"hello"});
    auto const count = room.ask_blocking(chat::room::RoomMsg::count{}, janus::seconds(60));
    system.stop();
    if (!said || !count.is_ok() || !can_travel()) {
        return 1;
    }
    std::cout << "said " << count.unwrap() << ", seats " << chat::room::seats() << ", shown "
              << window->shown() << '\n';
    return 0;
}
