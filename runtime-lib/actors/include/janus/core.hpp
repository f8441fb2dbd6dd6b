#pragma once
// Declares values, and actors that send and receive. Every generated header includes this file. A
// generated source file defines JANUS_GENERATED and includes the other headers that it needs.
// Hand-written C++ that includes a module's header gets all of Janus.

// This repeats the version check of cmake/JanusCompilers.cmake for builds that do not use CMake.
#if defined(__clang__) ? __clang_major__ < 20 : defined(__GNUC__) && __GNUC__ < 16
#error "Janus needs g++ 16 or clang 20, or newer ones"
#endif

#include <janus/actor_ref.hpp>
#include <janus/detail/actor/cancellation.hpp>
#include <janus/detail/actor/confined.hpp>
#include <janus/detail/actor/inner_receive.hpp>
#include <janus/detail/actor/resume.hpp>
#include <janus/detail/message/actor_traits.hpp>
#include <janus/detail/message/asking.hpp>
#include <janus/detail/message/behaviour.hpp>
#include <janus/detail/message/fair_turn.hpp>
#include <janus/detail/message/message.hpp>
#include <janus/detail/message/pledge.hpp>
#include <janus/detail/message/sending.hpp>
#include <janus/detail/platform/c_symbol.hpp>
#include <janus/detail/task/spawn_blocking.hpp>
#include <janus/log.hpp>
#include <janus/mailbox.hpp>
#include <janus/process.hpp>
#include <janus/reply.hpp>
#include <janus/spawn.hpp>
#include <janus/task.hpp>
#include <janus/values.hpp>
#include <janus/values/arithmetic/mathematics.hpp>
#include <janus/values/language/deferred.hpp>
#include <janus/values/language/foreign.hpp>
#include <janus/values/language/lazy.hpp>
#include <janus/values/language/scope_exit.hpp>
#include <janus/values/pid.hpp>
#include <janus/values/prelude.hpp>

#ifndef JANUS_GENERATED
#include <janus/actor.hpp>
#endif
