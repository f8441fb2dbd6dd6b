#pragma once
// Includes Lock, SpinLock and LockGuard for the runtime's own files. They are declared with the
// public headers, because some classes there hold a lock.

#include <janus/detail/seams/lock.hpp>
