#pragma once
// The header that `janusc run` precompiles once for all programs. It holds every header that
// generated code may include, and the templates that most programs instantiate. Hand-written C++
// should not include it.

#include <janus/actor.hpp>
#include <janus/detail/message/module_variables.hpp>
#include <janus/detail/message/strips.hpp>
#include <janus/detail/program/on_demand.hpp>
#include <janus/detail/wire/wire_message.hpp>
#include <janus/testing.hpp>
#include <janus/values/fused.hpp>
#include <janus/values/header_lines.hpp>
#include <janus/values/hoisted.hpp>
#include <janus/values/loan.hpp>
#include <janus/values/trait_objects.hpp>

// clang stores instantiated code with the precompiled header. g++ would instantiate the templates
// again for each module, so it gains nothing from this section.
#ifdef __clang__

// These functions are never called. Using a type, unlike `extern template`, also instantiates its
// member templates and the standard library's helpers. Keep the list short, because clang reads all
// instances of a template as soon as a module needs one of them.
namespace janus::detail::precompiled {

template <class T> void use_value(T value)
{
    T copy = value;
    T moved = std::move(copy);
    copy = value;
    value = std::move(moved);
    println(value, value == copy, to_text(value), footprint(value), wire_type<T>.size);
}

template <class T> Task<T> use_task(Task<T> task)
{
    co_return co_await task;
}

template <class T> Task<> use_reply(Reply<T> reply, Result<T> result, Result<T, Error> other)
{
    Reply<T> copy = reply;
    copy = Reply<T>::adopt(open_slot<T>(current_cell(), default_ask_timeout));
    if constexpr (Nothing<T>) {
        reply.send();
    } else {
        reply.send(*result);
        reply.send(*std::move(result));
    }
    reply.fail(other.error());
    reply.fail(result.error());
    Asking<T> asking(nullptr, 0, true);
    result = co_await asking;
    other = std::move(result).failure();
    println(result.unwrap_or(*other), footprint(reply), wire_type<Reply<T>>.size);
    (void)&use_task<T>;
    (void)&use_task<Result<T>>;
    (void)&use_task<Result<T, Error>>;
}

inline Task<Result<Unit>> use_acknowledgement(Reply<void> acknowledgement)
{
    Reply<Unit> const reply = std::move(acknowledgement);
    Asking<void> asking(open_slot<void>(current_cell(), default_ask_timeout), 0, true);
    co_return co_await asking;
}

template <class T> void use_everywhere(T value)
{
    use_value(value);
    (void)&use_reply<T>;
}

template <class T> void use_list(List<T> list, Deque<T> deque, T element)
{
    list = {element};
    list.push(element);
    list.push(std::move(element));
    deque.push_back(element);
    println(list.pop(), list.contains(element), list.is_empty(), deque.pop_front());
    use_everywhere(element);
    use_everywhere(Option<T>(element));
    use_everywhere(list);
}

template <class K, class V> void use_map(HashMap<K, V> map, K key, V value)
{
    map.set(key, value);
    println(map.get(key), map.contains(key), map.remove(key), map.keys(), map.values());
    use_everywhere(map);
}

template <class T> void use_key(T part)
{
    std::tuple<T> const key(std::move(part));
    println(decode<std::tuple<T>>(encoded_key(encode_key(key))));
}

template <class T> void use_main(T (*plain)(), Task<T> (*waiting)())
{
    run_program(0, nullptr, "", plain);
    run_program(0, nullptr, "", waiting);
    if constexpr (ResultShape<T>) {
        test_case("", "", 0, plain);
        test_case("", "", 0, waiting);
    }
}

inline Task<Result<HttpResponse, Error>> use_http(HttpRequest request, HttpHandler handler)
{
    auto listening = http_listen(0);
    Result<HttpServer, HttpError> server = co_await listening;
    auto serving = server->serve(handler);
    Result<Unit, HttpError> served = co_await serving;
    auto getting = http_get(request.path);
    Result<HttpResponse, HttpError> response = co_await getting;
    if (served.is_error()) {
        co_return std::move(served).failure();
    }
    co_return *std::move(response);
}

inline void use_all()
{
    (void)&use_value<AskError>;
    (void)&use_value<Error>;
    (void)&use_value<ExitReason>;
    (void)&use_reply<Unit>;
    (void)&use_acknowledgement;
    (void)&use_key<String>;
    (void)&use_key<std::int64_t>;
    (void)&use_everywhere<bool>;
    (void)&use_value<double>;
    (void)&use_list<std::int64_t>;
    (void)&use_list<String>;
    (void)&use_map<String, std::int64_t>;
    (void)&use_main<void>;
    (void)&use_main<Result<Unit>>;
    (void)&use_main<Result<Unit, Error>>;
    (void)&use_task<Result<HttpResponse, Error>>;
}

} // namespace janus::detail::precompiled

#endif
