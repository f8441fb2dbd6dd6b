#pragma once
// The operations of generated code on a frame, the struct that holds the variables of a workflow.
// Its member `defined` has the stored names of the variables that have a value, and a mark such as
// "errdefer refund" for each step in a deferred block that is registered. A version that lacks a
// variable leaves its value in the row, and changes its entry to "#name".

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

inline bool is_frame_mark(std::string_view name)
{
    return name.starts_with("defer ") || name.starts_with("errdefer ");
}

inline std::string_view name_in_entry(String const& entry)
{
    return entry.view().substr(entry.view().starts_with('#') ? 1 : 0);
}

inline String set_aside_entry(std::string_view name)
{
    return concat("#", String(name));
}

// An archive that resets the variable with one stored name.
struct FrameEraser {
    template <class T> void operator&(boost::serialization::nvp<T> const& field)
    {
        if (name == field.name()) {
            field.value() = T{};
            is_found = true;
        }
    }
    template <class T> void operator&(StoredField<T> const& field)
    {
        if (name == field.key) {
            field.value() = T{};
            is_found = true;
        }
    }

    std::string_view name;
    bool is_found = false;
};

template <class Frame> void keep_in_frame(Frame& frame, FrameNames names)
{
    List<String> dropped;
    for (String const& name : frame.defined) {
        if (!is_among(names, name_in_entry(name))) {
            dropped.push(name);
        }
    }
    for (String const& name : dropped) {
        FrameEraser eraser{name_in_entry(name)};
        frame.serialize(eraser, 0);
        frame.defined.remove(name);
        if (!eraser.is_found && !is_frame_mark(eraser.name)) {
            frame.defined.insert(set_aside_entry(eraser.name));
        }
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
        if (is_frame_mark(name) && !is_among(marks, name)) {
            workflow_stuck(concat("the instance has registered '", entry,
                                  "', which this version would not run"));
        }
    }
}

} // namespace detail

/// Clears all variables and marks but these, and sets the variables of other versions aside.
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

/// Takes back a variable that another version has set aside.
template <class Frame> void frame_restore(Frame& frame, std::string_view name)
{
    if (frame.defined.remove(detail::set_aside_entry(name))) {
        frame.defined.insert(String(name));
    }
}

/// Sets an optional variable to null if the instance has not passed its declaration. Makes the
/// workflow `Stuck` if the variable is set aside, because it may be from an earlier iteration.
template <class Frame> void frame_null_if_missing(Frame& frame, std::string_view name)
{
    if (frame.defined.contains(detail::set_aside_entry(name))) {
        frame_require(frame, name);
    } else if (!frame.defined.contains(String(name))) {
        detail::FrameEraser eraser{name};
        frame.serialize(eraser, 0);
        frame.defined.insert(String(name));
    }
}

} // namespace janus
