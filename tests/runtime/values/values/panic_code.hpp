#pragma once
// Returns the code of the panic that an expression raises, or an empty string if it raises none.

#include <string>

#include <janus/values/panic.hpp>

template <class F> std::string panic_code(F&& function)
{
    try {
        function();
    } catch (janus::Panic const& panic) {
        return panic.code();
    }
    return {};
}
