#pragma once
// The header that `janusc run` precompiles once for all programs. It holds every header that
// generated code may include, and the templates that most programs instantiate. Hand-written C++
// should not include it.

#include <janus/actor.hpp>
#include <janus/api.hpp>
#include <janus/detail/grain/make_grain_ref.hpp>
#include <janus/detail/grain/workflow_grain.hpp>
#include <janus/detail/message/module_variables.hpp>
#include <janus/detail/message/strips.hpp>
#include <janus/detail/program/on_demand.hpp>
#include <janus/detail/task/bind_coroutine.hpp>
#include <janus/detail/wire/error_codec.hpp>
#include <janus/detail/wire/wire_message.hpp>
#include <janus/jwt.hpp>
#include <janus/passwords.hpp>
#include <janus/sql.hpp>
#include <janus/testing.hpp>
#include <janus/values/header_lines.hpp>
#include <janus/values/language/loan.hpp>
#include <janus/values/language/trait_objects.hpp>
#include <janus/values/optimisations/fused.hpp>
#include <janus/values/optimisations/hoisted.hpp>

// clang stores instantiated code with the precompiled header. g++ would instantiate the templates
// again for each module, so it gains nothing from this section.
#ifdef __clang__

// These functions are never called. Using a type, unlike `extern template`, also instantiates its
// member templates and the standard library's helpers. Measure before adding a type, because clang
// reads all instances of a template as soon as a module needs one of them. The code here must not
// call a component that is linked on demand, because every program is linked with this code.
namespace janus::detail::precompiled {

template <class T> void use_copies(T value)
{
    T copy = value;
    T moved = std::move(copy);
    copy = value;
    value = std::move(moved);
}

template <class T> void use_value(T value)
{
    use_copies(value);
    println(value, value == value, to_text(value), footprint(value), wire_type<T>.size);
}

// Passes a field to the archives of every message.
template <class T> void use_field(T& value, PartVisitor& visitor)
{
    FootprintWalk walk;
    walk& boost::make_nvp("", value);
    visitor& boost::make_nvp("", value);
}

template <class T, class... Archives> void use_archives(T& value, Archives&... archives)
{
    ((archives & boost::make_nvp("", value)), ...);
}

template <class T> void use_stored_field()
{
    (void)&use_field<T>;
    (void)&use_archives<T, StateWriter, StateReader, StateParts, CompatibleFieldReader,
                        StorableFields, TextFields, JsonFields>;
}

template <class T> void use_option(Option<T> option, T value)
{
    Option<T> const copy = option;
    option = value;
    option = std::move(value);
    option = none;
    if (option.is_some() && !option.is_none() && option) {
        use_copies(*option);
        use_copies(*copy);
        use_copies(*std::move(option));
        (void)option.operator->();
    }
}

// Takes a result apart, as `?` does.
template <class T, class E> void use_outcome(Result<T, E> result)
{
    if (result.is_ok() && !result.is_error()) {
        (void)*result;
        (void)*std::as_const(result);
        (void)result.operator->();
        [[maybe_unused]] T const value = *std::move(result);
    }
    (void)result.failure();
    Failure<E> const failure = std::move(result).failure();
}

template <class T> Task<T> use_task(Task<T> task)
{
    co_return co_await task;
}

// Returns from and awaits a function that can fail.
template <class T, class E = Error> Task<Result<T, E>> use_call(T value, Failure<E> failure)
{
    Task<Result<T, E>> task = use_call<T, E>(value, failure);
    use_outcome(co_await task);
    co_return std::as_const(value);
    co_return std::move(value);
    co_return std::as_const(failure);
    co_return std::move(failure);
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
    other = Error();
    println(result.unwrap_or(*other));
    use_outcome(result);
    (void)&use_field<Reply<T>>;
    (void)&use_task<T>;
    (void)&use_task<Result<T>>;
    (void)&use_call<T>;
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
    use_stored_field<T>();
    (void)&use_reply<T>;
}

template <class T> void use_list(List<T> list, Deque<T> deque, T element)
{
    list = {element};
    list.push(element);
    list.push(std::move(element));
    list.insert(0, list.at(0));
    list.truncate(0);
    list[0] = std::as_const(list)[0];
    deque.push_back(element);
    println(list.pop(), list.contains(element), list.is_empty(), deque.pop_front());
    use_option<T>(element, element);
    use_everywhere(element);
    use_everywhere(Option<T>(element));
    use_everywhere(list);
}

template <class K, class V> void use_map(HashMap<K, V> map, K key, V value)
{
    map = {{key, value}};
    map.set(key, value);
    println(map.get(key), map.contains(key), map.remove(key), json_stringify(map));
    use_copies(map);
}

template <class... Parts> void use_key(Parts const&... parts)
{
    using Key = std::tuple<Parts...>;
    Key const key(parts...);
    Option<Key> decoded = decode<Key>(encoded_key(encode_key(key)));
    [&key]<std::size_t... at>(std::index_sequence<at...>) {
        ((void)std::get<at>(key), ...);
    }(std::index_sequence_for<Parts...>());
    use_copies<Key>(decoded ? *decoded : *std::move(decoded));
    (void)&key_text_as<Key>;
    (void)&show_default_key<Key>;
    (void)&RowKeyOf<Key>::table;
    (void)&check_api_types<ApiDirection::from_client, Key>;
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

template <class T, class E> Result<Unit, Error> use_library_result(Result<T, E> result)
{
    use_outcome(result);
    return std::move(result).failure();
}

// Awaits a function of a component that is linked on demand, without converting its error.
template <class T, class E> Task<> use_library_task(Task<Result<T, E>> task)
{
    use_outcome(co_await task);
}

inline Task<> use_http(HttpRequest request, HttpHandler handler, HttpIdentify identify)
{
    auto listening = http_listen(0);
    Result<HttpServer, HttpError> server = co_await listening;
    auto serving = server->serve(handler);
    Result<Unit, HttpError> served = co_await serving;
    auto getting = http_get(request.path);
    Result<HttpResponse, HttpError> response = co_await getting;
    (void)use_library_result(server);
    (void)use_library_result(served);
    (void)use_library_result(response);
    use_copies(request);
    use_copies(*response);
    use_copies(identify);
    use_copies(HttpApiOptions());
    (void)&use_call<HttpResponse>;
    (void)&use_task<HttpResponse>;
    (void)&use_call<Caller>;
    (void)&use_option<Caller>;
}

inline void use_sql(SqlDatabase database, SqlText text, SqlValue value)
{
    use_copies(database);
    use_copies(text);
    use_copies(List<SqlValue>{value, sql_value(String()), sql_value(std::int64_t{})});
    (void)&use_library_task<std::int64_t, SqlError>;
    (void)&use_library_task<Unit, SqlError>;
    (void)&use_copies<SqlError>;
}

inline void use_credentials(JwtIssuer issuer, JwtKey key)
{
    use_copies(issuer);
    use_copies(List<JwtKey>{key});
    (void)&use_outcome<JwtKey, JwtError>;
    (void)&use_library_task<JwtClaims, JwtError>;
    (void)&use_library_task<String, PasswordError>;
    (void)&use_library_task<bool, PasswordError>;
}

// Has what the code of most actors and grains uses.
inline Behaviour use_actor(Mailbox<std::int64_t>& inbox, String text, PartVisitor& visitor)
{
    std::int64_t const number = co_await inbox.next();
    Task<> const done;
    inbox.acknowledgement().fail(Error());
    println(range(std::int64_t{}, number).contains(number), first_value<String>(nullptr),
            first_value<Duration>(nullptr), to_json(text), text.chars());
    visitor& secret_field("", text);
    std::optional<std::int64_t> const bound = 0;
    println(bound ? *bound : *std::optional<std::int64_t>());
    use_copies(QueryHandle());
    use_copies(Result<ApiValue>(make_untyped<Unit>()));
}

template <std::size_t... counts> void use_case_names(std::array<std::string_view, counts>... names)
{
    (println(names[0], span_of(names).size(), std::size(names)), ...);
}

inline void use_all()
{
    (void)&use_value<AskError>;
    (void)&use_value<Error>;
    (void)&use_value<ExitReason>;
    (void)&use_reply<Unit>;
    (void)&use_acknowledgement;
    (void)&use_key<String>;
    (void)&use_key<String, String>;
    (void)&use_key<std::int64_t>;
    (void)&use_everywhere<bool>;
    (void)&use_value<double>;
    (void)&use_list<std::int64_t>;
    (void)&use_list<String>;
    (void)&use_everywhere<HashMap<String, std::int64_t>>;
    (void)&use_map<String, std::int64_t>;
    (void)&use_map<String, JsonValue>;
    (void)&use_main<void>;
    (void)&use_main<Result<Unit>>;
    (void)&use_main<Result<Unit, Error>>;
    (void)&use_stored_field<double>;
    (void)&use_stored_field<Error>;
    (void)&use_stored_field<WorkflowStatus>;
    (void)&use_stored_field<Option<Unit>>;
    (void)&use_task<StepOutcome>;
    (void)&outcome_of_task<Result<Unit, Error>>;
    (void)&use_library_result<std::int64_t, ParseError>;
    (void)&use_copies<DecodeError>;
    (void)&use_case_names<1, 2, 3, 4, 5, 6, 7, 8>;
    (void)&use_copies<GrainId>;
}

} // namespace janus::detail::precompiled

#endif
