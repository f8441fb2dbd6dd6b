#pragma once
#include <string>

inline std::string greet(std::string const& name)
{
    return "hello " + name;
}
