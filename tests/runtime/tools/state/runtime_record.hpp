#pragma once
// A record whose fields are chosen at run time from a few real C++ types, some of which hold such a
// record again. The real codec can thus load any number of schemas, although it is compiled once.

#include <functional>
#include <map>
#include <memory>
#include <vector>

#include <fmt/format.h>

#include <janus/codec.hpp>
#include <janus/detail/codec/old_state.hpp>

#include "wire/value_codec.hpp"

namespace runtime_record {

struct FieldType {
    std::string name;
    std::size_t shape = 0;             // the position in `shapes()`
    std::vector<FieldType> inner = {}; // the fields of the record in that shape, if it has one
};
using RecordType = std::vector<FieldType>;
// Maps the path of each part of a value to its meaning, such as "number 5".
using Facts = std::map<std::string, std::string>;

struct Field;
using Fields = std::vector<std::shared_ptr<Field const>>;

// A field never changes, so records can share it.
struct Field {
    virtual ~Field() = default;
    virtual void write(janus::StateWriter& writer, FieldType const& type) const = 0;
    virtual Fields::value_type read(janus::StateReader& reader, FieldType const& type) const = 0;
    virtual Fields::value_type read(janus::OldState const& old, FieldType const& type,
                                    bool is_required) const = 0;
    // Passes a copy to the message codec, and returns that copy.
    virtual Fields::value_type visit(janus::detail::PartVisitor& visitor,
                                     FieldType const& type) const = 0;
    virtual void describe(std::string const& path, Facts& facts) const = 0;
    // Returns values that together include every case and the extremes of every number.
    virtual Fields samples(FieldType const& type) const = 0;
};

struct Shape {
    std::string schema; // `$` stands for the record
    Fields::value_type initial;
};
std::vector<Shape> const& shapes();

// The type of the records that are being decoded.
inline RecordType const* expected_type = nullptr;

struct Record {
    RecordType const* type = nullptr; // null in a default value, which has no fields
    Fields fields = {};

    void reset(RecordType const& to)
    {
        type = &to;
        fields.clear();
        for (FieldType const& field : to) {
            fields.push_back(shapes()[field.shape].initial);
        }
    }
    template <class Archive> void serialize(Archive&, unsigned) {}
    void serialize(janus::StateWriter& writer, unsigned)
    {
        for (std::size_t i = 0; i < fields.size(); ++i) {
            fields[i]->write(writer, (*type)[i]);
        }
    }
    void serialize(janus::StateReader& reader, unsigned)
    {
        reset(*expected_type);
        for (std::size_t i = 0; i < fields.size(); ++i) {
            fields[i] = fields[i]->read(reader, (*type)[i]);
        }
        expected_type = type;
    }
    void serialize(janus::detail::PartVisitor& visitor, unsigned)
    {
        if (auto* const writer = dynamic_cast<janus::StateWriter*>(&visitor)) {
            return serialize(*writer, 0);
        }
        if (auto* const reader = dynamic_cast<janus::StateReader*>(&visitor)) {
            return serialize(*reader, 0);
        }
        RecordType const* const outer = expected_type;
        if (dynamic_cast<janus::detail::ValueReader*>(&visitor) != nullptr) {
            reset(*expected_type);
        }
        for (std::size_t i = 0; i < fields.size(); ++i) {
            expected_type = &(*type)[i].inner;
            fields[i] = fields[i]->visit(visitor, (*type)[i]);
        }
        expected_type = outer;
    }
};

enum class Two : std::uint8_t { A, B };
enum class Three : std::uint8_t { C, A, B };
struct Choice {
    struct A {};
    using B = Record;
    enum class Case : std::uint8_t { A, B };
    janus::Variant<A, B> value;
};

} // namespace runtime_record

template <> struct janus::type_info<runtime_record::Two> {
    using Two = runtime_record::Two;
    static constexpr std::string_view name = "test.Two";
    static constexpr std::array<EnumCase<Two>, 2> cases{{{Two::A, "A"}, {Two::B, "B"}}};
};
template <> struct janus::type_info<runtime_record::Three> {
    using Three = runtime_record::Three;
    static constexpr std::string_view name = "test.Three";
    static constexpr std::array<EnumCase<Three>, 3> cases{
        {{Three::C, "C"}, {Three::A, "A"}, {Three::B, "B"}}};
};
template <> struct janus::type_info<runtime_record::Choice> {
    static constexpr std::string_view name = "test.Choice";
    static constexpr std::array<std::string_view, 2> cases{"A", "B"};
};

namespace runtime_record {

template <class T> void describe_value(T const& value, std::string const& path, Facts& facts)
{
    using namespace janus::detail;
    if constexpr (std::is_same_v<T, runtime_record::Record>) {
        facts[path] = "record";
        for (std::size_t i = 0; i < value.fields.size(); ++i) {
            value.fields[i]->describe(path + '.' + (*value.type)[i].name, facts);
        }
    } else if constexpr (std::is_same_v<T, Choice>) {
        if (value.value.index() == 1) {
            describe_value(janus::as<Choice::B>(value), path, facts);
        }
        facts[path] = value.value.index() == 1 ? "case B" : "case A";
    } else if constexpr (OptionShape<T>) {
        facts[path] = "null";
        if (value.is_some()) {
            describe_value(*value, path, facts);
        }
    } else if constexpr (SequenceShape<T>) {
        int count = 0;
        for (typename T::value_type const& element : value) {
            describe_value(element, fmt::format("{}[{}]", path, count++), facts);
        }
        facts[path] = fmt::format("{} elements", count);
    } else if constexpr (TupleShape<T>) {
        facts[path] = "tuple";
        describe_value(std::get<0>(value), path + ".0", facts);
        describe_value(std::get<1>(value), path + ".1", facts);
    } else if constexpr (std::is_enum_v<T>) {
        facts[path] = "case " + janus::to_text(value).to_std();
    } else if constexpr (std::is_floating_point_v<T>) {
        facts[path] = fmt::format("float {}", double{value});
    } else {
        facts[path] =
            (std::is_integral_v<T> ? "number " : typeid(T).name()) + janus::to_text(value).to_std();
    }
}

inline std::vector<Record> sample_records(RecordType const& type)
{
    std::vector<Fields> choices;
    std::vector<Record> records(1, Record{&type});
    for (FieldType const& field : type) {
        choices.push_back(shapes()[field.shape].initial->samples(field));
        records.resize(std::max(records.size(), choices.back().size()), Record{&type});
    }
    for (std::size_t i = 0; i < records.size(); ++i) {
        for (Fields const& values : choices) {
            records[i].fields.push_back(values[i % values.size()]);
        }
    }
    return records;
}

template <class T, class Use> void for_each_sample(RecordType const& inner, Use const& use)
{
    using namespace janus::detail;
    if constexpr (std::is_same_v<T, runtime_record::Record>) {
        std::ranges::for_each(sample_records(inner), use);
    } else if constexpr (std::is_same_v<T, Choice>) {
        use(T{});
        for_each_sample<Choice::B>(inner, [&](auto const& fields) { use(T{fields}); });
    } else if constexpr (OptionShape<T>) {
        use(T{});
        for_each_sample<typename T::value_type>(inner, [&](auto const& one) { use(T(one)); });
    } else if constexpr (ArrayShape<T>) {
        for_each_sample<typename T::value_type>(inner, [&](auto const& one) { use(T{one, one}); });
    } else if constexpr (SequenceShape<T>) {
        use(T{});
        for_each_sample<typename T::value_type>(inner, [&](typename T::value_type one) {
            T twice;
            add_element(twice, typename T::value_type(one));
            add_element(twice, std::move(one));
            use(twice);
        });
    } else if constexpr (TupleShape<T>) {
        for_each_sample<Choice::B>(inner, [&](auto const& part) { use(T("key", part)); });
    } else if constexpr (std::is_enum_v<T>) {
        for (auto const& one : janus::type_info<T>::cases) {
            use(one.value);
        }
    } else if constexpr (std::is_arithmetic_v<T>) {
        use(std::numeric_limits<T>::lowest());
        use(std::numeric_limits<T>::max());
    } else if constexpr (TextShape<T>) {
        use(T{});
        use(T(std::string_view("text")));
    } else {
        use(janus::seconds(1));
    }
}

template <class T> struct FieldOf final : Field {
    T value{};

    static Fields::value_type holding(T held)
    {
        auto* const field = new FieldOf;
        field->value = std::move(held);
        return Fields::value_type(static_cast<Field const*>(field));
    }
    void write(janus::StateWriter& writer, FieldType const& type) const override
    {
        writer.write_field(janus::detail::field_tag(type.name), value);
    }
    Fields::value_type read(janus::StateReader& reader, FieldType const& type) const override
    {
        expected_type = &type.inner;
        T found{};
        reader.read_field(janus::detail::field_tag(type.name), found, type.name);
        return holding(found);
    }
    Fields::value_type read(janus::OldState const& old, FieldType const& type,
                            bool is_required) const override
    {
        expected_type = &type.inner;
        T found = value;
        old.read(type.name, found);
        return holding(is_required ? old.get<T>(type.name) : found);
    }
    Fields::value_type visit(janus::detail::PartVisitor& visitor,
                             FieldType const& type) const override
    {
        T copy = value;
        visitor.field(type.name, &copy, janus::detail::wire_type<T>);
        return holding(std::move(copy));
    }
    void describe(std::string const& path, Facts& facts) const override
    {
        describe_value(value, path, facts);
    }
    Fields samples(FieldType const& type) const override
    {
        Fields all;
        for_each_sample<T>(type.inner, [&](T const& one) { all.push_back(holding(one)); });
        return all;
    }
};

template <class T> Shape shape(char const* schema)
{
    return {schema, FieldOf<T>::holding(T{})};
}

// Related shapes are neighbours.
inline std::vector<Shape> const& shapes()
{
    using janus::List, janus::Option, janus::String;
    static std::vector<Shape> const all{
        shape<float>(R"("f32")"),
        shape<double>(R"("f64")"),
        shape<bool>(R"("bool")"),
        shape<std::uint32_t>(R"("u32")"),
        shape<std::int32_t>(R"("i32")"),
        shape<std::int64_t>(R"("i64")"),
        shape<Option<std::int64_t>>(R"(["option", "i64"])"),
        shape<janus::Duration>(R"("Duration")"),
        shape<std::array<std::int64_t, 2>>(R"(["array", "i64", 2])"),
        shape<janus::Set<std::int64_t>>(R"(["set", "i64"])"),
        shape<List<std::int64_t>>(R"(["list", "i64"])"),
        shape<List<String>>(R"(["list", "String"])"),
        shape<List<Record>>(R"(["list", $])"),
        shape<List<std::tuple<String, Record>>>(R"(["list", ["tuple", "String", $]])"),
        shape<janus::HashMap<String, Record>>(R"(["map", ["tuple", "String", $]])"),
        shape<Option<Record>>(R"(["option", $])"),
        shape<Record>("$"),
        shape<janus::Bytes>(R"("Bytes")"),
        shape<String>(R"("String")"),
        shape<Choice>(R"(["union", ["A", ["struct"]], ["B", $]])"),
        shape<Two>(R"(["enum", ["A", 0, "A"], ["B", 1, "B"]])"),
        shape<Three>(R"(["enum", ["C", 0, "C"], ["A", 1, "A"], ["B", 2, "B"]])")};
    return all;
}

// To the message codec, all fields have defaults except those of a `Choice`.
inline std::string schema_of(RecordType const& type, bool has_defaults = true)
{
    std::string text = R"(["struct")";
    for (FieldType const& field : type) {
        std::string written = shapes()[field.shape].schema;
        if (std::size_t const at = written.find('$'); at != written.npos) {
            written.replace(at, 1, schema_of(field.inner, !written.starts_with(R"(["union")")));
        }
        text += fmt::format(R"(, ["{0}", {1}, "{0}"{2}])", field.name, written,
                            has_defaults ? R"(, "default")" : "");
    }
    return text + ']';
}

} // namespace runtime_record
