#include <uv.h>

#include <visits.jan.hpp>

#include "../../../../examples/mixed_cpp/arena/callback_queue.hpp"

namespace {

arena::CallbackQueue callbacks;
uv_async_t wake_up;

// Returns a function that any thread may call, and that runs `function` in libuv's loop.
template <class F> auto in_loop(F function)
{
    return [queued = callbacks.wrap(function)](auto argument) {
        queued(argument);
        uv_async_send(&wake_up);
    };
}

} // namespace

janus::Task<std::int64_t> double_in_loop(std::int64_t number)
{
    return janus::await_callback<std::int64_t>(
        in_loop([number](janus::Completer<std::int64_t> const& done) { done(2 * number); }));
}

int main(int argc, char** argv)
{
    uv_loop_t* const loop = uv_default_loop();
    uv_async_init(loop, &wake_up, [](uv_async_t*) { callbacks.run(); });
    janus::ActorSystem system{janus::Options::from_command_line(argc, argv)};
    auto const greeter = system.spawn<visits::Greeter>(in_loop([loop](janus::String const& text) {
        janus::println(text);
        uv_stop(loop);
    }));
    auto const on_reply = [greeter](janus::Result<std::int64_t> const& count) {
        greeter.send(visits::GreeterMsg::Greet{count.unwrap()});
    };
    system.grain<visits::Counter>("door").ask(visits::CounterMsg::Visit{}, in_loop(on_reply),
                                              janus::seconds(60));
    uv_run(loop, UV_RUN_DEFAULT);

    system.stop(); // first, so that no thread uses the handle any longer
    uv_close(reinterpret_cast<uv_handle_t*>(&wake_up), nullptr);
    uv_run(loop, UV_RUN_DEFAULT);
    return uv_loop_close(loop);
}
