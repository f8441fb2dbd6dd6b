#pragma once
// ApiType describes the exposed cases of a grain class to the runtime. It is derived from the
// class's `actor_traits`; see docs/internals/api.md.

#include <algorithm>
#include <memory>
#include <span>
#include <vector>

#include <janus/api_json.hpp>
#include <janus/caller.hpp>
#include <janus/detail/api/error_fields.hpp>
#include <janus/detail/api/exposed_types.hpp>
#include <janus/detail/grain/grain_body.hpp>

namespace janus::detail {

/// The limit of the arguments of a request, and of the JSON of a view.
inline constexpr std::size_t max_api_bytes = 1024 * 1024;

/// The operations on the reply of an exposed case.
struct ApiValueType {
    WireType const& wire;
    std::shared_ptr<void> (*make)();
    void (*write)(std::string& out, void const* value);
    bool (*write_delta)(std::string& out, void const* before, void const* after);
    std::size_t (*memory)(void const* value);
};

using ApiValue = std::shared_ptr<void const>;

/// Checks that the arguments of one request, or the parts of its key, can be stored and shown.
class ArgumentCheck {
public:
    /// Throws DecodeError if the value nests too deeply, and ValueTooLarge if the values so far
    /// have too much JSON, in which defaults are written out.
    template <class T> void add(T const& value, JsonPlace const& place)
    {
        try {
            detail::write_api(json_, value, max_api_bytes);
        } catch (UnsafeNumber const&) {
            // The reader has checked the client's numbers, so the program has chosen this default.
        }
        check_text_size(json_, max_api_bytes);
        StateWriter stored(reserved_levels);
        stored.write_field(1, value);
        if (stored.failed()) {
            place.fail("is nested too deeply to be stored");
        }
    }

private:
    // A state may have `max_nesting` levels. These are left for the place where it keeps the value.
    static constexpr int reserved_levels = 16;

    std::string json_;
};

/// In these functions, `object` is the grain's object, and `message` is the payload of an envelope.
struct ApiCase {
    std::string_view name;
    PayloadOperations const* protocol = nullptr;
    ApiValueType const* reply = nullptr;
    /// Makes a message without its callers and its reply. Throws DecodeError or ValueTooLarge.
    Envelope* (*decode)(JsonPlace const& arguments) = nullptr;
    /// Sets the fields of the type `Caller`, and returns whether there are any.
    bool (*set_caller)(void* message, Caller const& caller) = nullptr;
    bool (*authorize)(void* object, Caller const& caller, void const* message) = nullptr;
    /// Runs the arm of a view. It is null for a call.
    Result<ApiValue> (*read)(void* object, void const* message) = nullptr;
    std::span<ErrorFieldWriter const> error_fields = {};
};

struct ApiType {
    std::string_view name;
    GrainType const& (*grain)();
    std::span<ApiCase const> cases;
    std::size_t key_parts;
    /// Encodes a key, given an array of its parts. With `is_text`, each part is a string as in the
    /// key of a map. Throws DecodeError or ValueTooLarge.
    std::string (*encode_key)(JsonPlace const& parts, bool is_text);
    void* (*object_of)(Grain& body);
    /// Constructs an object in its initial state. It is null if the hook needs the activation.
    std::shared_ptr<void> (*make_initial)(std::string const& key);
};

/// Registers a type before `main` runs, so that its grains accept calls from other nodes too.
struct ApiTypeRegistration {
    JANUS_NEEDS_API explicit ApiTypeRegistration(ApiType const& type);

    ApiType const& type;
    ApiTypeRegistration const* next;
};

template <class T>
inline constexpr ApiValueType api_value_type{
    wire_type<T>, []() -> std::shared_ptr<void> { return std::make_shared<T>(); },
    [](std::string& out, void const* value) { write_api(out, *static_cast<T const*>(value)); },
    [](std::string& out, void const* before, void const* after) {
        return write_api_delta(out, *static_cast<T const*>(before), *static_cast<T const*>(after),
                               max_api_bytes);
    },
    [](void const* value) { return sizeof(T) + footprint(*static_cast<T const*>(value)); }};

template <class Case> struct ApiReplyOf {
    using type = void;
};
template <HasReplyField Case> struct ApiReplyOf<Case> {
    using type = typename ReplyOf<Case>::value_type;
};

/// Implements the ApiCase for case number `index` of `Protocol`, which the grain class `T` accepts.
template <class T, class Protocol, std::size_t index> struct ApiCaseOf {
    using Message = typename actor_traits<T>::message;
    using Case = typename CasesOf<decltype(Protocol::value)>::template At<index>;
    using Value = UnitIfVoid<typename ApiReplyOf<Case>::type>;
    static constexpr std::string_view name = type_info<Protocol>::cases[index];

    static Envelope* decode(JsonPlace const& from)
    {
        Case made{};
        std::vector<std::string_view> known;
        for_each_field(made, [&]<class Field>(std::string_view field_name, Field const&) {
            std::string_view const key = json_name<Protocol>(name, field_name);
            if constexpr (std::is_same_v<Field, Caller>) {
                if (from.value.get(key)) {
                    JsonPlace{{}, &from, key}.fail(
                        "must be left out, because the server fills in the caller");
                }
            } else if constexpr (!is_instance<Reply, Field>) {
                known.push_back(key);
            }
        });
        from.refuse_unknown_members(known);
        ArgumentCheck check;
        for_each_field(made, [&]<class Field>(std::string_view field_name, Field& field,
                                              bool is_secret = false) {
            std::string_view const key = json_name<Protocol>(name, field_name);
            Option<JsonValue> const found = from.value.get(key);
            JsonPlace const place{found.unwrap_or(JsonValue()), &from, key, -1, is_secret};
            if constexpr (!std::is_same_v<Field, Caller> && !is_instance<Reply, Field>) {
                if (found) {
                    read_json_into(field, place);
                    check.add(field, place);
                } else if (!std::is_same_v<Field, Unit> &&
                           !has_default<Protocol>(name, field_name)) {
                    read_missing_json_field(field, place);
                }
            }
        });
        return make_envelope<Protocol>(std::move(made));
    }

    static bool set_caller(void* message, Caller const& caller)
    {
        check_api_types<ApiDirection::to_client, Value>();
        bool has_caller = false;
        for_each_field(janus::as<Case>(*static_cast<Protocol*>(message)),
                       [&]<class Field>(std::string_view, [[maybe_unused]] Field& field) {
                           if constexpr (std::is_same_v<Field, Caller>) {
                               field = caller;
                               has_caller = true;
                           } else if constexpr (!is_instance<Reply, Field>) {
                               check_api_types<ApiDirection::from_client, Field>();
                           }
                       });
        return has_caller;
    }

    static bool authorize(void* object, Caller const& caller, void const* message)
    {
        Protocol const& content = *static_cast<Protocol const*>(message);
        if constexpr (is_one_of<Message>::value) {
            return static_cast<T*>(object)->on_authorize(caller, Message{content});
        } else {
            return static_cast<T*>(object)->on_authorize(caller, content);
        }
    }

    static Result<ApiValue> read(void* object, void const* message)
    {
        SlotOwner<Value> owner;
        begin_sending(*owner.slot, 2);
        Protocol copy = *static_cast<Protocol const*>(message);
        janus::as<Case>(copy).*reply_field<Case>::pointer = ReplyOf<Case>::adopt(owner.slot);
        run_view(*static_cast<T*>(object), Message{std::move(copy)});
        if (!owner.slot->has_reply()) {
            return AskError{AskError::NoReply{}};
        }
        Result<Value> reply = owner.take();
        if (reply.is_error()) {
            return reply.error();
        }
        return ApiValue(std::make_shared<Value>(*std::move(reply)));
    }

    static void run_view(T& object, Message message)
    {
        if constexpr (std::is_void_v<decltype(object.janus_view(message))>) {
            object.janus_view(message);
        } else {
            auto task = object.janus_view(message);
            if (!task.await_ready() && task.await_suspend({})) {
                panic("P004", "the arm of a view cannot wait");
            }
            task.await_resume();
        }
    }
};

// `listed` has names such as `TableMsg.Play`.
constexpr bool is_case_listed(std::span<std::string_view const> listed, std::string_view protocol,
                              std::string_view name)
{
    return std::ranges::any_of(listed, [&](std::string_view one) {
        return one.size() == protocol.size() + 1 + name.size() && one.starts_with(protocol) &&
               one[protocol.size()] == '.' && one.ends_with(name);
    });
}

template <class T> struct ApiTypeOf {
    using Traits = actor_traits<T>;
    using Key = typename Traits::key;

    static constexpr std::span<std::string_view const> calls()
    {
        if constexpr (requires { Traits::exposed_calls; }) {
            return Traits::exposed_calls;
        } else {
            return {};
        }
    }
    static constexpr std::span<std::string_view const> views()
    {
        if constexpr (requires { Traits::exposed_views; }) {
            return Traits::exposed_views;
        } else {
            return {};
        }
    }

    template <class Protocol, std::size_t index> static constexpr void add_case(ApiCase*& next)
    {
        constexpr std::string_view name = type_info<Protocol>::cases[index];
        constexpr bool is_view = is_case_listed(views(), name_of_type<Protocol>(), name);
        if constexpr (is_view || is_case_listed(calls(), name_of_type<Protocol>(), name)) {
            using Of = ApiCaseOf<T, Protocol, index>;
            *next = {name,
                     &payload_operations<Protocol>,
                     &api_value_type<typename Of::Value>,
                     &Of::decode,
                     &Of::set_caller,
                     &Of::authorize};
            if constexpr (is_view) {
                next->read = &Of::read;
            }
            next->error_fields = error_fields_in<Traits>();
            ++next;
        }
    }
    template <class Protocol>
    static constexpr void add_cases(ApiCase*& next, std::type_identity<Protocol>)
    {
        [&]<std::size_t... index>(std::index_sequence<index...>) {
            (add_case<Protocol, index>(next), ...);
        }(std::make_index_sequence<std::size(type_info<Protocol>::cases)>());
    }
    template <class... Protocols>
    static constexpr void add_cases(ApiCase*& next, std::type_identity<OneOf<Protocols...>>)
    {
        (add_cases(next, std::type_identity<Protocols>()), ...);
    }
    // This does not compile if a listed name matches no case, or cases of two protocols.
    static constexpr auto make_cases()
    {
        std::array<ApiCase, calls().size() + views().size()> made{};
        ApiCase* next = made.data();
        add_cases(next, std::type_identity<typename Traits::message>());
        if (next != made.data() + made.size()) {
            panic("P004", "a name in `exposed_calls` or `exposed_views` matches no case");
        }
        return made;
    }

    static std::string encode_parts(JsonPlace const& from, [[maybe_unused]] bool is_text)
    {
        check_api_types<ApiDirection::from_client, Key>();
        from.length(std::tuple_size_v<Key>);
        Key key{};
        ArgumentCheck check;
        std::int64_t position = 0;
        [[maybe_unused]] auto const read = [&]<class Part>(Part& part) {
            JsonPlace place = from.at(position++);
            place.is_secret = HasSecretKey<T>;
            if (is_text) {
                place.value = read_json_key<Part>(place.value.as_string().unwrap_or(""), from);
            }
            read_json_into(part, place);
            check.add(part, place);
        };
        std::apply([&](auto&... parts) { (read(parts), ...); }, key);
        return encode_key(key).unwrap_or(std::string());
    }
    static void* object_of(Grain& body) { return &static_cast<GrainBody<T>&>(body).object(); }
    static std::shared_ptr<void> make_initial(std::string const& key)
    {
        return std::apply([](auto const&... parts) { return std::make_shared<T>(parts...); },
                          *decode<Key>(key));
    }
};

template <class T>
concept AuthorizesAfterActivation = actor_traits<T>::authorizes_after_activation;

template <class T> inline constexpr auto api_cases = ApiTypeOf<T>::make_cases();
template <class T>
inline constexpr ApiType api_type_of{actor_traits<T>::api_name,
                                     &grain_type<T>,
                                     api_cases<T>,
                                     std::tuple_size_v<typename actor_traits<T>::key>,
                                     &ApiTypeOf<T>::encode_parts,
                                     &ApiTypeOf<T>::object_of,
                                     AuthorizesAfterActivation<T> ? nullptr
                                                                  : &ApiTypeOf<T>::make_initial};
template <class T> inline ApiTypeRegistration const api_type_registration{api_type_of<T>};

} // namespace janus::detail

namespace janus {

/// Gives access to the exposed cases of a grain class. Only the module that declares the class
/// instantiates it. Used by generated code.
template <class T> struct api_table {
    /// Returns the description of the cases.
    static detail::ApiType const& type();
};

template <class T> detail::ApiType const& api_table<T>::type()
{
    (void)&detail::api_type_registration<T>;
    return detail::api_type_of<T>;
}

} // namespace janus
