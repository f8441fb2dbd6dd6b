#pragma once
// Converts between Janus values and the pointers that C functions take and return.

#include <cstddef>
#include <cstdint>
#include <forward_list>
#include <initializer_list>
#include <memory>
#include <source_location>
#include <string>
#include <string_view>
#include <vector>

#include <janus/bytes.hpp>
#include <janus/detail/foreign/c_handle.hpp>
#include <janus/option.hpp>
#include <janus/values/panic.hpp>
#include <janus/values/reflection/value_shape.hpp>

namespace janus {

/// Returns `count` bytes that are zero. Panics with P001 if `count` is negative.
inline Bytes zero_bytes(Index count)
{
    return Bytes(List<std::uint8_t>::filled(0, count));
}

/// Used by generated code. A handle that is passed to a C function, and what the function does.
struct CArgument {
    enum Use : std::uint8_t { used, consumed, kept, invalidates };

    template <detail::HandleName type>
    CArgument(char const* name_, CHandle<type> const& handle, Use use_ = used)
        : name(name_), object(handle.object()), use(use_)
    {}
    template <class Handle>
    CArgument(char const* name_, Option<Handle> const& handle, Use use_ = used)
        : name(name_), object(handle ? handle->object() : nullptr), use(use_)
    {}

    char const* name;
    std::shared_ptr<detail::CObject> object; ///< Null for `null`.
    Use use;
};

/// Used by generated code. One call of a C function. It holds the locks of the handles, and the
/// copies of the strings, until the results have been copied, because these may point into both.
class CCall {
public:
    /// Locks the handles. Panics with P004 if one of them may not be passed.
    explicit CCall(char const* function, std::initializer_list<CArgument> handles = {},
                   std::source_location where = std::source_location::current())
        : function_(function), where_(where)
    {
        std::vector<std::shared_ptr<detail::CFamily>> families;
        for (CArgument const& handle : handles) {
            if (handle.object) {
                handles_.push_back(handle);
                families.push_back(handle.object->family);
            }
        }
        locks_.lock(std::move(families));
        for (CArgument const& handle : handles_) {
            check(handle);
        }
    }

    /// Panics with P001 unless `buffer` has at least `length` elements.
    template <class T, class Length>
    void require_length(char const* name, T const& buffer, Length length) const
    {
        std::size_t const size = elements_in(buffer);
        if (std::cmp_less(length, 0) || std::cmp_greater(length, size)) {
            refuse("P001", name,
                   "has the length " + std::to_string(size) + ", but the call uses " +
                       std::to_string(length));
        }
    }
    /// Panics with P004 if C would see only a part of `text`.
    void require_no_nul(char const* name, Option<String> const& text) const
    {
        if (text && text->view().find('\0') != std::string_view::npos) {
            refuse("P004", name, "contains a NUL character");
        }
    }

    /// Returns the pointer for a handle, a string, a buffer or an option of these. Only `null`
    /// becomes a null pointer, because many functions treat that differently from an empty buffer.
    template <class T> void const* pointer(T const& value)
    {
        if constexpr (detail::OptionShape<T>) {
            return value ? pointer(*value) : nullptr;
        } else if constexpr (std::is_same_v<T, String>) {
            return texts_.emplace_front(value.view()).c_str();
        } else if constexpr (requires { value.object(); }) {
            return value.object()->pointer;
        } else {
            return elements_in(value) == 0 ? static_cast<void const*>(&empty_) : &*value.begin();
        }
    }
    /// Returns the pointer for a buffer that C changes. Its copies keep their content.
    template <class T> void* changed(List<T>& buffer)
    {
        if (!buffer.is_empty()) {
            detail::ListStorage::of(buffer).own();
        }
        return const_cast<void*>(pointer(buffer));
    }
    void* changed(Bytes& buffer)
    {
        return changed(const_cast<List<std::uint8_t>&>(buffer.to_list()));
    }
    template <class T, std::size_t size> void* changed(std::array<T, size>& buffer)
    {
        return buffer.data();
    }
    /// Returns a pointer to a copy of a string or a buffer, which the call's handles keep alive.
    template <class T> void const* kept(T const& value)
    {
        if constexpr (detail::OptionShape<T>) {
            return value ? kept(*value) : nullptr;
        } else {
            std::size_t const size = elements_in(value) * sizeof(*value.begin());
            char* const copy = new char[size + 1]{};
            auto const release = [](void* made) { delete[] static_cast<char*>(made); };
            kept_.push_back(std::make_shared<detail::CObject>(copy, release, locks_.merge()));
            std::copy_n(static_cast<char const*>(pointer(value)), size, copy);
            return copy;
        }
    }

    /// Records what the function has done to its arguments. Call it before taking the results.
    void returned()
    {
        if (std::any_of(handles_.begin(), handles_.end(), &is_holder_without_owner)) {
            keep_forever();
        }
        for (CArgument const& handle : handles_) {
            if (handle.use == CArgument::consumed && handle.object->is_owned()) {
                handle.object->end_ownership();
            }
            for (Object const& owner : owners_of(handle.object)) {
                bool const is_taken =
                    handle.use == CArgument::consumed || handle.use == CArgument::kept;
                (is_taken ? kept_ : holders_).push_back(owner);
                owner->generation += handle.use == CArgument::invalidates ? 1U : 0U;
            }
            if (handle.use == CArgument::consumed) {
                handle.object->needs.clear();
            }
        }
        for (Object const& holder : holders_) {
            for (Object const& object : kept_) {
                locks_.merge();
                holder->add_need(object);
            }
        }
    }

    /// Copies a returned string, and then calls `release` on it, unless that is null.
    Option<String> text(void* address, detail::CFree release = nullptr) const
    {
        std::unique_ptr<void, detail::CFree> const owned(release ? address : nullptr, release);
        return address ? some(String(static_cast<char const*>(address))) : none;
    }
    /// Works like `text`, for a `String` or `Bytes` of a known length.
    template <class T, class Length>
    Option<T> sized(void* address, Length length, detail::CFree release = nullptr)
    {
        std::unique_ptr<void, detail::CFree> const owned(release ? address : nullptr, release);
        if (address == nullptr || std::cmp_less(length, 0)) {
            return none;
        }
        return T(std::string_view(static_cast<char*>(address), static_cast<std::size_t>(length)));
    }
    /// Makes a handle that keeps the call's handles alive. Without `release` it is borrowed.
    template <class Handle> Option<Handle> handle(void* address, detail::CFree release = nullptr)
    {
        if (address == nullptr) {
            return none;
        }
        if (Object known = find_known(address)) {
            return Handle(std::move(known));
        }
        Object const made = alive_.emplace_back(
            std::make_shared<detail::CObject>(address, release, locks_.merge()));
        for (std::vector<Object> const* const objects : {&holders_, &kept_}) {
            for (Object const& object : *objects) {
                made->add_need(object);
            }
        }
        return Handle(made);
    }
    /// Makes a handle that does not refer to the call's handles.
    template <class Handle>
    Option<Handle> independent_handle(void* address, detail::CFree release = nullptr)
    {
        if (address == nullptr || find_known(address)) {
            return handle<Handle>(address, release);
        }
        auto family = std::make_shared<detail::CFamily>();
        return Handle(std::make_shared<detail::CObject>(address, release, std::move(family)));
    }

    /// Sets an output parameter.
    template <class T> void set(Option<T>& output, Option<T> value)
    {
        if constexpr (requires { output->object(); }) {
            alive_.push_back(output ? output->object() : nullptr);
        }
        output = std::move(value);
    }
    /// Returns a result that is not declared as an option. Panics with P005 if it is null.
    template <class T> T required(Option<T> result) const
    {
        if (!result) {
            panic("P005", function() + " returned a null pointer; declare its result with `?`",
                  where_);
        }
        return std::move(*result);
    }

private:
    using Object = std::shared_ptr<detail::CObject>;

    template <class T> static std::size_t elements_in(T const& buffer)
    {
        if constexpr (detail::OptionShape<T>) {
            return buffer ? elements_in(*buffer) : 0;
        } else {
            return static_cast<std::size_t>(buffer.end() - buffer.begin());
        }
    }

    // Returns the object itself if it is owned, and otherwise the owned objects that have lent it.
    static std::vector<Object> owners_of(Object const& object)
    {
        if (object->is_owned()) {
            return {object};
        }
        std::vector<Object> owners;
        for (auto const& need : object->needs) {
            owners.push_back(need.first);
        }
        return owners;
    }

    // Such a handle names an object of the library itself, whose end Janus never sees.
    static bool is_holder_without_owner(CArgument const& handle)
    {
        return handle.use != CArgument::kept && handle.object->release == nullptr &&
               handle.object->needs.empty();
    }

    // Keeps the `@kept` arguments until the process ends. So far, `kept_` has only the copies.
    void keep_forever() const
    {
        std::vector<Object> objects = kept_;
        for (CArgument const& handle : handles_) {
            if (handle.use == CArgument::kept) {
                for (Object const& owner : owners_of(handle.object)) {
                    objects.push_back(owner);
                }
            }
        }
        static detail::Lock lock;
        static auto* const permanent = new detail::CObject::Needs;
        for (Object const& object : objects) {
            detail::LockGuard const guard(lock);
            if (permanent->emplace(object, object->generation).second) {
                ++object->dependents;
            }
        }
    }

    // Finds an argument, or an object that one needs, so that no object gets a second owner.
    Object find_known(void* address) const
    {
        for (CArgument const& argument : handles_) {
            if (argument.object->pointer == address && !argument.object->is_gone()) {
                return argument.object;
            }
            for (auto const& need : argument.object->needs) {
                if (need.first->pointer == address && need.first->is_owned()) {
                    return need.first;
                }
            }
        }
        return nullptr;
    }

    void check(CArgument const& argument) const
    {
        detail::CObject const& object = *argument.object;
        if (object.pointer == nullptr) {
            refuse("P004", argument.name, "is an empty handle, which no C function has returned");
        }
        if (object.is_gone()) {
            refuse("P004", argument.name, "has been freed");
        }
        if (argument.use != CArgument::consumed) {
            return;
        }
        if (object.release == nullptr) {
            refuse("P004", argument.name, "is only borrowed, and so cannot be freed");
        }
        if (object.dependents > 0) {
            refuse("P004", argument.name, "is still used by another handle; free that one first");
        }
        for (CArgument const& other : handles_) {
            if (&other != &argument && other.object == argument.object) {
                refuse("P004", argument.name,
                       "is freed by the call, and so cannot be passed twice");
            }
        }
    }

    std::string function() const { return "`" + std::string(function_) + "`"; }
    [[noreturn]] void refuse(char const* code, char const* name, std::string const& reason) const
    {
        panic(code, function() + ": `" + name + "` " + reason, where_);
    }

    char const* function_;
    std::source_location where_;
    std::max_align_t empty_{};
    std::forward_list<std::string> texts_;
    // These four outlive `locks_`, because the destructor of an object takes its lock.
    std::vector<CArgument> handles_;
    std::vector<Object> kept_;    // what C may go on using through `holders_` and the results
    std::vector<Object> holders_; // the owners of the other arguments
    std::vector<Object> alive_;
    detail::CFamilyLocks locks_;
};

} // namespace janus
