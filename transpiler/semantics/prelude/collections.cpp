#include "semantics/prelude/prelude.hpp"

namespace janus::semantics {

/// Declares collections and iterators. shared_methods.cpp adds the methods that they share.
std::string_view prelude_collections()
{
    return R"JANUS(
@value @cpp("janus::List")
struct List[T] {
    func new() -> [T]
    func init() -> [T]
    @cpp("with_allocator") func init(allocator: Allocator) -> [T]
    @property func len(self) -> i64
    @property func length(self) -> i64
    @property func is_empty(self) -> bool
    @changes func push(self, value: T)
    @changes @cpp("push") func append(self, value: T)
    @changes @cpp("push") func add(self, value: T)
    @changes func pop(self) -> ?T
    @changes func insert(self, index: i64, value: T)
    @changes func remove(self, index: i64) -> T
    @changes func clear(self)
    @changes func extend(self, more: [T])
    @changes func sort(self) where T: Ord
    @changes func reverse(self)
    @waitable @changes func sort_by[R: Comparison](self, less: fn(T, T) -> R)
    @yields @waitable @changes func sort_by_key[K: Ord](self, f: fn(T) -> K)
    @changes func sort_desc_by_msb(self) where T: Numeric
    @yields @changes func swap(self, i: i64, j: i64)
    @yields @changes func truncate(self, length: i64)
    @yields @changes func dedup(self) where T: Eq
    @yields @waitable @changes func retain(self, f: fn(T) -> bool)
    func get(self, index: i64) -> ?T
    func slice(self, start: i64, stop: i64) -> [T]
    func index_of(self, value: T) -> ?i64 where T: Eq
    @yields func binary_search(self, value: T) -> ?i64 where T: Ord
    @yields @waitable func partition_point(self, f: fn(T) -> bool) -> i64
    @yields func chunks(self, size: i64) -> [[T]]
    @yields func windows(self, size: i64) -> [[T]]
    @property func first(self) -> ?T
    @property func last(self) -> ?T
    func copy(self) -> [T]
}

@value @cpp("janus::Range")
struct Range[T: Numeric] {
    @property func len(self) -> i64
    @property func is_empty(self) -> bool
}

@cpp("janus::Iter")
struct Iter[T] {
    func next(self) -> ?T
    @cpp("to_list") func collect(self) -> [T]
}

@value @cpp("janus::HashMap")
struct HashMap[K: Hash, V] {
    func new() -> HashMap[K, V]
    func init() -> HashMap[K, V]
    @cpp("with_allocator") func init(allocator: Allocator) -> HashMap[K, V]
    func range(self, low: K, high: K) -> [(K, V)] where K: Ord
}

@value @cpp("janus::SortedMap")
struct SortedMap[K: Ord, V] {
    func new() -> SortedMap[K, V]
    func from[S: Iterable[(K, V)]](pairs: S) -> SortedMap[K, V]
    @property func first(self) -> ?(K, V)
    @cpp("first") func first_key_value(self) -> ?(K, V)
    @property func last(self) -> ?(K, V)
    @cpp("last") func last_key_value(self) -> ?(K, V)
    func floor(self, key: K) -> ?(K, V)
    func ceiling(self, key: K) -> ?(K, V)
    func range(self, low: K, high: K) -> [(K, V)]
    func range(self, keys: Range[K]) -> [(K, V)]
    @changes func pop_first(self) -> ?(K, V)
    @changes func pop_last(self) -> ?(K, V)
}

@value @cpp("janus::Set")
struct Set[T: Hash] {
    func new() -> Set[T]
    func from[S: Iterable[T]](items: S) -> Set[T]
    func init() -> Set[T]
    @cpp("with_allocator") func init(allocator: Allocator) -> Set[T]
    @property func len(self) -> i64
    @property func is_empty(self) -> bool
    @changes func insert(self, value: T) -> bool
    @changes @cpp("insert") func add(self, value: T) -> bool
    @changes func remove(self, value: T) -> bool
    @yields @waitable @changes func retain(self, f: fn(T) -> bool)
    func contains(self, value: T) -> bool
    @cpp("contains") func has(self, value: T) -> bool
    @cpp("union_with") func union(self, other: Set[T]) -> Set[T]
    func intersect(self, other: Set[T]) -> Set[T]
    @cpp("intersect") func intersection(self, other: Set[T]) -> Set[T]
    func difference(self, other: Set[T]) -> Set[T]
    func is_subset(self, other: Set[T]) -> bool
    @changes func clear(self)
}

@value @cpp("janus::Deque")
struct Deque[T] {
    func new() -> Deque[T]
    func init() -> Deque[T]
    @cpp("with_allocator") func init(allocator: Allocator) -> Deque[T]
    @property func len(self) -> i64
    @property func is_empty(self) -> bool
    @changes func push_back(self, value: T)
    @changes func push_front(self, value: T)
    @changes func pop_back(self) -> ?T
    @changes func pop_front(self) -> ?T
    @changes func push(self, value: T)
    @changes func pop(self) -> ?T
    @changes func enqueue(self, value: T)
    @changes func dequeue(self) -> ?T
    @yields @waitable @changes func retain(self, f: fn(T) -> bool)
    @property func front(self) -> ?T
    @property func back(self) -> ?T
    func peek(self) -> ?T
    func get(self, index: i64) -> ?T
    @changes func clear(self)
}

@value @cpp("janus::PriorityQueue")
struct PriorityQueue[T: Ord] {
    func new() -> PriorityQueue[T]
    func from[S: Iterable[T]](items: S) -> PriorityQueue[T]
    @property func len(self) -> i64
    @property func is_empty(self) -> bool
    @changes func push(self, value: T)
    @changes func pop(self) -> ?T
    @changes func pop_min(self) -> ?T
    func peek(self) -> ?T
    func peek_min(self) -> ?T
    @waitable @changes func retain(self, f: fn(T) -> bool)
    @changes func clear(self)
}
)JANUS";
}

} // namespace janus::semantics
