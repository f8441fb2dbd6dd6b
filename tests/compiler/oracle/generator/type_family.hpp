//! The types that a run of consecutive seeds shares. A C++ compiler spends most of its time on
//! instantiating templates, so programs that are compiled together should use the same types.
#pragma once

#include "dice.hpp"
#include "types.hpp"

namespace janus::oracle {

struct TypeFamily {
    /// The seeds from `n * size` to `n * size + size - 1` belong to family `n`.
    static constexpr std::uint64_t size = 100;

    explicit TypeFamily(std::uint64_t number);

    Types records;
    Types sums;
    /// Collections, options and tuples. Most of them are nested.
    Types composites;
    /// The types at which generic code is instantiated. They are of every kind.
    Types type_arguments;
    /// The text of the module `types`, which declares the records and the sums.
    std::string module;
};

TypePointer random_integer_type(Dice& dice);
TypePointer random_scalar_type(Dice& dice);

} // namespace janus::oracle
