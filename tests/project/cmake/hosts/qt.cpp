// Qt's header comes first, so that its macros meet the headers of Janus.
#include <QtCore>

#include <visits.jan.hpp>

namespace {

// Returns a function that any thread may call, and that runs `function` in Qt's event loop.
template <class F> auto in_loop(F function)
{
    return [function](auto argument) {
        QMetaObject::invokeMethod(
            qApp,
            [=] {
                Q_ASSERT(QThread::currentThread() == qApp->thread());
                function(argument);
            },
            Qt::QueuedConnection);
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
    QCoreApplication application(argc, argv);
    janus::ActorSystem system{janus::Options::from_command_line(argc, argv)};
    auto const greeter = system.spawn<visits::Greeter>(in_loop([](janus::String const& text) {
        janus::println(text);
        QCoreApplication::quit();
    }));
    auto const on_reply = [greeter](janus::Result<std::int64_t> const& count) {
        greeter.send(visits::GreeterMsg::Greet{count.unwrap()});
    };
    system.grain<visits::Counter>("door").ask(visits::CounterMsg::Visit{}, in_loop(on_reply),
                                              janus::seconds(60));
    return QCoreApplication::exec();
}
