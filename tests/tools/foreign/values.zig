const std = @import("std");
const Allocator = std.mem.Allocator;

pub const janus_simulable = .{"sum"};
pub const janus_blocking = .{"sort"};
pub const janus_bytes = .{"invert"};

pub const Point = struct { tag: u8, x: f64, name: []const u8 };
pub const Spot = Point;
pub const Color = enum(u8) { red = 1, green = 7, _ };
pub const Huge = enum(u64) { low = 5, end = 1 << 40 };
pub const Tree = union(enum) { empty, leaf: Point, branches: []const Tree };
pub const Mixed = struct {
    class: ??bool,
    end: [2]i128,
    pair: struct { f32, Huge },
    bits: packed struct { on: bool, level: u3 },
    letters: []const u21,
    label: ?[:0]const u8,
};

pub fn sum(numbers: []const i64) i64 {
    var total: i64 = 0;
    for (numbers) |number| total += number;
    return total;
}
pub fn at(numbers: []const i64, index: usize) i64 {
    return numbers[index];
}
pub fn parse(text: []const u8) !i64 {
    if (text.len == 0) return error.Zero;
    return std.fmt.parseInt(i64, text, 10);
}
pub fn require(condition: bool) error{Unmet}!void {
    if (!condition) return error.Unmet;
}
pub fn match(text: []const u8, part: []const u8) ?usize {
    return std.mem.indexOf(u8, text, part);
}
pub fn shout(allocator: Allocator, words: []const []const u8) ![]const []const u8 {
    var all: std.ArrayList([]const u8) = .empty;
    for (words) |word| try all.append(allocator, try std.ascii.allocUpperString(allocator, word));
    return all.toOwnedSlice(allocator);
}
pub fn shift(point: *const Point, by: ?f64) Point {
    return .{ .tag = point.tag + 1, .x = point.x + (by orelse 1), .name = point.name[1..] };
}
pub fn rename(point: *Point, name: [*:0]const u8) void {
    point.name = std.mem.span(name);
}
pub fn sort(numbers: []i64) void {
    std.sort.insertion(i64, numbers, {}, std.sort.asc(i64));
}
pub fn invert(bytes: []const u8, into: []u8) []const u8 {
    for (bytes, into) |byte, *inverted| inverted.* = ~byte;
    return into[1..];
}
pub fn next(color: Color) Color {
    return @enumFromInt(@intFromEnum(color) + 6);
}
pub fn sameTree(tree: Tree) Tree {
    return tree;
}
pub fn sameMixed(mixed: Mixed) Mixed {
    return mixed;
}
pub fn divide(a: i128, b: i128) struct { quotient: i128, product: i128 } {
    return .{ .quotient = @divTrunc(a, b), .product = a * b };
}
pub fn level(value: u3) c_int {
    return value;
}
pub fn nothing() void {}

/// Zig passes these wrongly if they cross the C ABI by value.
const Words = extern struct { first: u64, second: u64 };
pub export fn afterFloats(a: f64, b: f64, c: f64, d: f64, e: f64, words: Words) u64 {
    return if (a + b + c + d + e == 15) words.first * 10 + words.second else 0;
}

/// Allocates more than the address space holds, but frees it in between.
pub fn churn(allocator: Allocator) !bool {
    for (0..(1 << 17) + 1) |_| {
        const memory = allocator.rawAlloc(1 << 30, .@"64", 0) orelse return error.OutOfMemory;
        defer allocator.rawFree(memory[0 .. 1 << 30], .@"64", 0);
        if (@intFromPtr(memory) % 64 != 0) return false;
    }
    return true;
}

/// Has a large frame, and calls the mathematical functions that Zig's own runtime would replace.
pub fn exponential(x: f64) f64 {
    var large: [1 << 13]f64 = @splat(x);
    std.mem.doNotOptimizeAway(&large);
    return @exp(large[1]);
}

/// std.json rounds numbers like this.
pub fn rounded(x: f64) i128 {
    return @intFromFloat(@round(@as(f128, x) / 3));
}

// None of these affects a program that does not use it.
pub const removed = @compileError("use sum instead");
pub const limit = 5;
pub fn generic(value: anytype) @TypeOf(value) {
    return value;
}
pub fn pointer() *u32 {
    unreachable;
}
pub fn broken() i64 {
    return "text";
}
fn hidden() void {}
