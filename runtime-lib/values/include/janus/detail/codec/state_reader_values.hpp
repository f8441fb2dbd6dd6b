#pragma once
// The member templates of StateReader, which decode each kind of value.

#include <janus/detail/codec/state_reader.hpp>
#include <janus/result.hpp>

namespace janus {

namespace detail {

template <class T> bool has_no_empty_box(T const& value);

// An archive that looks for an empty box in the fields.
struct EmptyBoxSearch {
    template <class T> EmptyBoxSearch& operator&(boost::serialization::nvp<T> const& field)
    {
        is_found = is_found || !detail::has_no_empty_box(field.const_value());
        return *this;
    }

    bool is_found = false;
};

// A field may be absent only if its default value has no empty box, because a program cannot use an
// empty box.
template <class T> bool has_no_empty_box([[maybe_unused]] T const& value)
{
    [[maybe_unused]] EmptyBoxSearch search;
    if constexpr (BoxShape<T>) {
        return static_cast<bool>(value);
    } else if constexpr (TupleShape<T>) {
        return std::apply(
            [](auto const&... parts) { return (detail::has_no_empty_box(parts) && ...); }, value);
    } else if constexpr (Sum<T>) {
        visit_case(value, [&search](auto const& payload) { detail::pass_fields(payload, search); });
    } else if constexpr (Record<T> && !TimeShape<T>) {
        detail::pass_fields(value, search);
    }
    return !search.is_found;
}

// Runs `step` in a frame of its own. The reader recurses, and must be able to load whatever was
// stored, so its own frames hold no value, which might contain a large array.
template <class Step> [[gnu::noinline]] auto in_own_frame(Step step)
{
    return step();
}

// A default value for the reader to fill in. A large one is on the heap, for the same reason.
template <class T, bool is_large = (sizeof(T) > 1'024)> struct ValueToRead {
    explicit ValueToRead(StateReader& reader) : value(reader.make<T>()) {}

    T value;
};
template <class T> struct ValueToRead<T, true> {
    explicit ValueToRead(StateReader& reader)
        : storage(detail::in_own_frame([&reader] { return new T(reader.make<T>()); }))
    {}

    std::unique_ptr<T> storage;
    T& value = *storage;
};

// Returns the name of a type for error messages.
template <class T> constexpr std::string_view wanted_name()
{
    if constexpr (std::is_same_v<T, String>) {
        return "String";
    } else if constexpr (std::is_same_v<T, Bytes>) {
        return "Bytes";
    } else if constexpr (std::is_same_v<T, bool>) {
        return "bool";
    } else if constexpr (std::is_same_v<T, char32_t>) {
        return "char";
    } else if constexpr (Integer<T>) {
        constexpr std::array<std::string_view, 5> names =
            is_signed<T> ? std::array<std::string_view, 5>{"i8", "i16", "i32", "i64", "i128"}
                         : std::array<std::string_view, 5>{"u8", "u16", "u32", "u64", "u128"};
        return names[std::bit_width(sizeof(T)) - 1];
    } else if constexpr (std::is_floating_point_v<T>) {
        return sizeof(T) == 8 ? "f64" : "f32";
    } else if constexpr (MapShape<T>) {
        return "a map";
    } else if constexpr (SetShape<T>) {
        return "a set";
    } else if constexpr (ListLike<T> || ArrayShape<T>) {
        return "a list";
    } else if constexpr (TupleShape<T>) {
        return "a tuple";
    } else if constexpr (HasTypeInfo<T>) {
        return short_name(type_info<T>::name);
    } else {
        return "a value of another type";
    }
}

// Panics if a default inside the initial value of a field does.
template <class T> void run_defaults_of([[maybe_unused]] T const& initial)
{
    if constexpr (BoxShape<T>) {
        if (initial) {
            detail::run_defaults_of(*initial);
        }
    } else if constexpr (requires { T{}; }) {
        detail::in_own_frame([] { static_cast<void>(T{}); });
    }
}

template <class T> DeclaredDefaults defaults_in([[maybe_unused]] std::size_t case_index = 0)
{
    DeclaredDefaults defaults{};
    if constexpr (requires { type_info<T>::defaults; }) {
        defaults.fields = type_info<T>::defaults;
        if constexpr (Sum<T>) {
            defaults.case_name = type_info<T>::cases[case_index];
        }
    }
    return defaults;
}

} // namespace detail

template <class T> void StateReader::read_field(std::uint32_t tag, T& value, std::string_view name)
{
    detail::FieldDefault const computed_default = std::exchange(next_default, nullptr);
    if (failed_) {
        return;
    }
    Step const step{step_, name};
    step_ = &step;
    RawField found{};
    if (!find(tag, found)) {
        if (frame_.absent.empty()) {
            frame_.absent = name;
        }
        if (lacks_defaults_ && computed_default != nullptr) {
            computed_default(&value);
        } else if (lacks_defaults_ && !frame_.is_complete && !frame_.defaults.contains(name)) {
            detail::run_defaults_of(value);
        }
        if (!detail::has_no_empty_box(value)) {
            fail("is missing");
        }
        step_ = step.outer;
        return;
    }
    UnknownFields* const outer = kept_;
    UnknownFields below;
    kept_ = &below;
    detail::ByteCursor cursor(found.value);
    read_value(found.kind, cursor, value);
    if (cursor.failed() || !cursor.at_end()) {
        fail("is damaged");
    }
    kept_ = outer;
    if (!below.is_empty()) {
        outer->nested[tag] = std::move(below);
    }
    step_ = step.outer;
}

template <class T>
void StateReader::read_nested_record(std::string_view body, T& record, Defaults defaults)
{
    Frame outer = enter(body);
    frame_.defaults = defaults;
    if constexpr (detail::Record<T>) {
        record.serialize(*this, 0u);
    }
    leave(std::move(outer));
}

template <class T> void StateReader::read_nested_value(std::string_view body, T& value)
{
    Frame outer = enter(body);
    read_field(1, value);
    leave(std::move(outer));
}

template <class T> void StateReader::read_value(Kind kind, detail::ByteCursor& from, T& value)
{
    using namespace detail;
    if constexpr (OptionShape<T>) {
        using Content = typename T::value_type;
        if (kind == Kind::null) {
            value.reset();
            return;
        }
        if constexpr (static_kind<Content>() == Kind::mixed) {
            u128 const inner = kind == Kind::some ? from.varint() : static_cast<u128>(kind);
            if (inner > 6) {
                return fail("is damaged");
            }
            kind = static_cast<Kind>(inner);
        }
        ValueToRead<Content> content(*this);
        read_value(kind, from, content.value);
        value.emplace(std::move(content.value));
    } else if constexpr (BoxShape<T>) {
        if (!value) {
            detail::in_own_frame([&] { value = T(make<typename T::value_type>()); });
        }
        read_value(kind, from, *value);
    } else if constexpr (UniqueShape<T>) {
        read_value(kind, from, value.value());
    } else if constexpr (std::is_same_v<T, Duration>) {
        std::int64_t count = 0;
        read_number(kind, from, count);
        value = Duration::from_nanoseconds(count);
    } else if constexpr (std::is_same_v<T, Timestamp>) {
        std::int64_t count = 0;
        read_number(kind, from, count);
        value = Timestamp::from_microseconds(count);
    } else if constexpr (std::is_enum_v<T>) {
        read_enum(kind, from, value);
    } else if constexpr (std::is_floating_point_v<T>) {
        read_float(kind, from, value);
    } else if constexpr (static_kind<T>() != Kind::bytes) {
        read_number(kind, from, value);
    } else {
        if (kind != Kind::bytes) {
            return fail_as(kind, wanted_name<T>());
        }
        std::string_view const body = from.counted();
        if (!from.failed() && descend()) {
            read_body(body, value);
            --depth_;
        }
    }
}

template <class T> void StateReader::read_body(std::string_view body, T& value)
{
    using namespace detail;
    if constexpr (TextShape<T>) {
        value = T(body);
    } else if constexpr (ArrayShape<T>) {
        read_array(body, value);
    } else if constexpr (OrderedShape<T>) {
        read_ordered(body, value);
    } else if constexpr (SequenceShape<T>) {
        read_sequence(body, value);
    } else if constexpr (TupleShape<T>) {
        Frame outer = enter(body);
        std::uint32_t tag = 0;
        auto const read = [&](auto& part) {
            std::string_view const name =
                std::string_view("0123456789").substr(std::min(tag, 10u), 1);
            read_field(++tag, part, name);
        };
        std::apply([&](auto&... parts) { (read(parts), ...); }, value);
        leave(std::move(outer));
    } else if constexpr (ResultShape<T>) {
        read_result(body, value);
    } else if constexpr (Sum<T>) {
        read_sum(body, value);
    } else {
        static_assert(Record<T>, "this type cannot be stored");
        read_nested_record(body, value, detail::defaults_in<T>());
    }
}

// An enum is a number in the key of a grain.
template <class T> void StateReader::read_enum(Kind kind, detail::ByteCursor& from, T& value)
{
    if constexpr (detail::NamedEnum<T>) {
        if (kind == Kind::bytes) {
            value = static_cast<T>(read_enum_name(detail::enum_names<T>, from.counted()));
            return;
        }
    }
    std::underlying_type_t<T> number{};
    read_number(kind, from, number);
    value = static_cast<T>(number);
    if constexpr (detail::NamedEnum<T>) {
        if (!detail::is_known_value(value)) {
            fail("has a value that the program does not know");
        }
    }
}

// Accepts an integer of either sign and any width, as long as the value fits.
template <class T> void StateReader::read_number(Kind kind, detail::ByteCursor& from, T& value)
{
    using Number =
        std::conditional_t<std::is_same_v<T, bool>, std::uint8_t,
                           std::conditional_t<std::is_same_v<T, char32_t>, std::uint32_t, T>>;
    if (kind != Kind::unsigned_number && kind != Kind::signed_number) {
        return fail_as(kind, detail::wanted_name<T>());
    }
    u128 const read = from.varint();
    bool const fits = kind == Kind::unsigned_number ? detail::fits<Number>(read)
                                                    : detail::fits<Number>(detail::unzigzag(read));
    if (!fits || (std::is_same_v<T, bool> && read > 1)) {
        return fail_to_fit(detail::wanted_name<T>());
    }
    value = kind == Kind::unsigned_number ? static_cast<T>(read)
                                          : static_cast<T>(detail::unzigzag(read));
}

template <class T> void StateReader::read_float(Kind kind, detail::ByteCursor& from, T& value)
{
    if (kind == Kind::float32) {
        value = std::bit_cast<float>(static_cast<std::uint32_t>(from.fixed(4)));
    } else if (kind == Kind::float64 && sizeof(T) == 8) {
        value = static_cast<T>(std::bit_cast<double>(from.fixed(8)));
    } else {
        fail_as(kind, detail::wanted_name<T>());
    }
}

// Every element takes at least one byte, so a count larger than the remaining input is rejected
// before anything is allocated.
template <class T, class Add> void StateReader::read_elements(std::string_view body, Add add)
{
    detail::ByteCursor from(body);
    u128 const header = from.varint();
    auto kind = static_cast<Kind>(header & 7);
    u128 const count = header >> 3;
    bool const mixed = kind == Kind::mixed;
    if (from.failed() || count > from.rest().size()) {
        return fail("is damaged");
    }
    UnknownFields* const outer = kept_;
    UnknownFields below; // the unknown fields of one element
    kept_ = &below;
    for (std::size_t i = 0; i < count && !failed_; ++i) {
        if (mixed) {
            kind = static_cast<Kind>(std::min<u128>(from.varint(), 7));
        }
        Step const step{step_, {}, i};
        step_ = &step;
        detail::ValueToRead<T> element(*this);
        if (kind == Kind::mixed || (!mixed && (kind == Kind::null || kind == Kind::some))) {
            from.fail();
        } else {
            read_value(kind, from, element.value);
        }
        if (from.failed()) {
            fail("is damaged");
        } else {
            detail::in_own_frame([&] { add(std::move(element.value)); });
        }
        if (!below.is_empty()) {
            outer->elements.resize(i);
            outer->elements.push_back(std::exchange(below, {}));
        }
        step_ = step.outer;
    }
    kept_ = outer;
    if (!failed_ && !outer->elements.empty()) {
        outer->elements.resize(static_cast<std::size_t>(count));
        outer->form = UnknownFields::Form::sequence;
    }
    if (!failed_ && !from.at_end()) {
        fail("is damaged");
    }
}

template <class T> void StateReader::read_sequence(std::string_view body, T& value)
{
    T made;
    std::int64_t count = 0;
    bool const saw_unknown_before = std::exchange(saw_unknown_, false);
    read_elements<typename T::value_type>(body, [&](auto&& element) {
        detail::add_element(made, std::move(element));
        bool const is_new = made.len() != count;
        // Two keys can become equal when a field that this program does not know is left out.
        if (!is_new) {
            fail(saw_unknown_ ? "has a key that differs from another only in unknown fields"
                              : "has a duplicate key");
        }
        count = made.len();
    });
    saw_unknown_ = saw_unknown_ || saw_unknown_before;
    if (detail::MapShape<T> && !kept_->elements.empty()) {
        kept_->form = UnknownFields::Form::map;
    }
    value = std::move(made);
}

// Stored changes append their elements, so the stored order may differ from the collection's.
template <class T> void StateReader::read_ordered(std::string_view body, T& value)
{
    List<typename T::value_type> stored;
    read_sequence(body, stored);
    value = T::from(stored);
    if (value.len() != stored.len()) {
        fail("has a duplicate key");
    }
    if (!failed_ && !kept_->elements.empty()) {
        StateWriter before;
        StateWriter after;
        before.write_element(stored);
        after.write_element(value);
        if (!kept_->reorder(before.bytes(), after.bytes())) {
            fail("has a field that the program does not know");
        }
        if constexpr (detail::MapShape<T>) {
            kept_->form = UnknownFields::Form::map;
        }
    }
}

template <class T> void StateReader::read_array(std::string_view body, T& value)
{
    std::size_t count = 0;
    read_elements<typename T::value_type>(body, [&](auto&& element) {
        if (count < value.size()) {
            value[count] = std::move(element);
        }
        ++count;
    });
    if (!failed_ && count != value.size()) {
        fail_in_length(count, value.size());
    }
}

template <class T, std::size_t... indexes>
bool StateReader::read_case(std::uint32_t tag, std::string_view body, T& value,
                            std::index_sequence<indexes...>)
{
    auto const read = [&]<std::size_t index>(std::integral_constant<std::size_t, index>) {
        if (detail::field_tag(detail::case_key<T>(index)) != tag) {
            return false;
        }
        using Payload = typename detail::CasesOf<decltype(value.value)>::template At<index>;
        detail::in_own_frame([this, &value] { value.value = this->template make<Payload, T>(); });
        read_nested_record(body, janus::as<Payload>(value), detail::defaults_in<T>(index));
        return true;
    };
    return (read(std::integral_constant<std::size_t, indexes>{}) || ...);
}

template <class T> void StateReader::read_sum(std::string_view body, T& value)
{
    constexpr std::size_t count = detail::CasesOf<decltype(value.value)>::count;
    detail::ByteCursor from(body);
    u128 const tag = from.varint();
    if (from.failed() || tag > 0x1FFFFFFF ||
        !read_case(static_cast<std::uint32_t>(tag), from.rest(), value,
                   std::make_index_sequence<count>{})) {
        fail("is a case that the program does not know");
    }
    kept_->wrap_in_case(static_cast<std::uint32_t>(tag));
}

template <class T> void StateReader::read_result(std::string_view body, T& value)
{
    detail::ByteCursor from(body);
    u128 const side = from.varint();
    if (side == 1) {
        detail::ValueToRead<typename T::value_type> content(*this);
        read_nested_value(from.rest(), content.value);
        detail::in_own_frame([&] { value = T(std::move(content.value)); });
    } else if (side == 2) {
        auto error = make<typename T::error_type>();
        read_nested_value(from.rest(), error);
        value = T(janus::failure(std::move(error)));
    } else {
        fail("is damaged");
    }
    kept_->wrap_in_case(static_cast<std::uint32_t>(side));
}

} // namespace janus
