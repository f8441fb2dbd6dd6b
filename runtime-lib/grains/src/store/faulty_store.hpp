#pragma once
// Wraps a store for simulations, and injects the faults that real stores have. A request may be
// delayed or refused, or its outcome may be reported as unknown.

#include <memory>

#include <janus/seams.hpp>
#include <janus/store.hpp>

namespace janus::detail {

std::unique_ptr<Store> make_faulty(std::unique_ptr<Store> store, Faults& faults);

} // namespace janus::detail
