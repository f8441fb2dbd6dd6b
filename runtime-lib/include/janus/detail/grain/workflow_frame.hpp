#pragma once
// The operations of generated code on a frame, the struct that holds the variables of a workflow.
// Its member `defined` has the stored names of the variables that have a value, and a mark such as
// "errdefer refund" for each step in a deferred block that is registered.

#include <initializer_list>
#include <string_view>
#include <type_traits>

#include <janus/detail/codec/stored_field.hpp>
#include <janus/values.hpp>
#include <janus/workflow.hpp>

namespace janus {

namespace detail {

using FrameNames = std::initializer_list<std::string_view>;

inline bool is_among(FrameNames names, std::string_view wanted)
{
    for (std::string_view const name : names) {
        if (name == wanted) {
            return true;
        }
    }
    return false;
}

// An archive that resets the variable with one stored name.
struct FrameEraser {
    template <class T> void operator&(boost::serialization::nvp<T> const& field) const
    {
        if (name == field.name()) {
            field.value() = T{};
        }
    }
    template <class T> void operator&(StoredField<T> const& field) const
    {
        if (name == field.key) {
            field.value() = T{};
        }
    }

    std::string_view name;
};

template <class Frame> void keep_in_frame(Frame& frame, FrameNames names)
{
    List<String> dropped;
    for (String const& name : frame.defined) {
        if (!is_among(names, name.view())) {
            dropped.push(name);
        }
    }
    for (String const& name : dropped) {
        FrameEraser eraser{name.view()};
        frame.serialize(eraser, 0);
        frame.defined.remove(name);
    }
}

inline void require_in_frame(Set<String> const& defined, FrameNames names)
{
    for (std::string_view const name : names) {
        if (!defined.contains(String(name))) {
            workflow_stuck(concat("this version needs the variable '", String(name),
                                  "', which the instance has not set"));
        }
    }
}

inline void allow_in_frame(Set<String> const& defined, FrameNames marks)
{
    for (String const& entry : defined) {
        std::string_view const name = entry.view();
        if ((name.starts_with("defer ") || name.starts_with("errdefer ")) &&
            !is_among(marks, name)) {
            workflow_stuck(concat("the instance has registered '", entry,
                                  "', which this version would not run"));
        }
    }
}

} // namespace detail

/// Clears all variables and marks but these, including those of other versions of the program.
template <class Frame, class... Names> void frame_keep(Frame& frame, Names... names)
{
    detail::keep_in_frame(frame, {names...});
}

/// Makes the workflow `Stuck` unless all of these variables have a value.
template <class Frame, class... Names> void frame_require(Frame const& frame, Names... names)
{
    detail::require_in_frame(frame.defined, {names...});
}

/// Makes the workflow `Stuck` if it has registered a deferred block with any other mark.
template <class Frame, class... Marks> void frame_allow(Frame const& frame, Marks... marks)
{
    detail::allow_in_frame(frame.defined, {marks...});
}

/// Sets an optional variable to null if the instance has not passed its declaration.
template <class Frame> void frame_null_if_missing(Frame& frame, std::string_view name)
{
    if (!frame.defined.contains(String(name))) {
        detail::FrameEraser eraser{name};
        frame.serialize(eraser, 0);
        frame.defined.insert(String(name));
    }
}

} // namespace janus
