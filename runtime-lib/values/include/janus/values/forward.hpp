#pragma once
// Forward declarations of the value types.

namespace janus {

struct AskError;
class Bytes;
class Duration;
class Error;
struct ExitReason;
class String;
class Timestamp;
struct None;
struct ParseError;
struct Unit;

template <class T> class Box;
template <class T> class Deque;
template <class M> class GrainRef;
template <class M> class Group;
template <class T> class Iter;
template <class T> class List;
template <class T> class Option;
template <class T> class PriorityQueue;
template <class T> class Serialized;
template <class T> class Set;
template <class T> class Slice;
template <class T> class Task;
template <class E> struct Failure;
template <class K, class V> class HashMap;
template <class K, class V> class SortedMap;
template <class T, class Tag> class Unique;
template <class T, class E = AskError> class Result;
template <class Signature> class Function;

} // namespace janus
