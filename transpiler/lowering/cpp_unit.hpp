//! The model of one module in C++: the declarations of its header and the definitions of its source
//! file, in output order. Lowering fills it in and emit only prints it. These are plain values.
#pragma once

#include "lowering/cpp_code.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace janus::lowering::cpp {

using Lines = std::vector<std::string>;

struct Field {
    Lines doc;
    std::string type;
    std::string name;        // in C++
    std::string stored_name; // in Janus
    std::optional<Expr> initial;
    bool stored = true;                // part of `serialize`
    std::string stored_as = {};        // another name in the stored form, or "#7"
    bool session = false;              // part of `janus_session`
    std::string default_function = {}; // the static function that `initial` calls
    bool local = false;                // holds a function, which cannot be stored
    bool has_default = false;          // the program gives the field a default
    std::string json_name = {};        // empty if it equals the Janus name
    bool is_secret = false;
    bool is_recursive = false; // can hold the type that it belongs to
};

struct Function {
    Lines doc;                 // above the declaration
    Lines comments;            // above the definition
    std::string class_head;    // the template head of the enclosing class, if any
    std::string template_head; // "template <class T>", may be empty
    std::string owner;         // the class of which the function is a member
    std::string result;
    std::string name;
    std::vector<Parameter> parameters;
    std::string suffix; // " const", " const override"
    bool is_static = false;
    bool in_header = false;    // the body goes into the header, as for templates
    bool maps_lines = false;   // has `#line` even in the header, because C++ reports mistakes in it
    bool is_operation = false; // C++ finds it through the types of its parameters, not by name
    bool declared = true;      // has a declaration before its definition
    bool is_private = false;   // is declared in the source file instead of the header
    std::vector<Stmt> body;
    std::uint32_t place = 0; // the offset in the Janus file, which orders the definitions
    source::Span written;    // from the head to `end`; empty for a generated function
};

/// A line outside of every namespace, for which the C++ compiler reports errors at `span`.
struct Check {
    source::Span span; // empty if the line cannot have an error
    std::string text;
};

struct Case {
    Lines doc;
    std::string name;
    std::string stored_name;
    std::string stored_as; // see `Field::stored_as`
    std::string json_name; // empty if it equals the Janus name
    std::vector<Field> fields;
    std::string reply_field; // empty if the case has no reply
    std::string number;      // the value of an enum case
};

/// What a field of a `@settings` struct needs to become an option.
struct Setting {
    Lines help;
    bool is_required = false;
};

enum class DataKind : std::uint8_t { structure, sum, enumeration, unique, forward, trait };

struct DataType {
    DataKind kind{};
    std::string name;
    std::string name_space; // the unit's own, or that of a sibling module that shares the header
    std::string janus_name;
    std::string stored_name; // "chat.Message"
    std::string qualified;   // "chat::Message"
    std::string template_head;
    std::string template_arguments; // "<T>"
    Lines doc;

    std::vector<Field> fields;
    std::vector<Case> cases;
    std::vector<Function> methods; // static functions, or the virtual functions of a trait
    Lines method_impls;            // for each method of a trait, the `janus::Impl` that provides it
    std::string held;              // the name of the type parameter of a trait's `Of`
    std::string wire_name;         // from `@name` on a message, or empty
    std::vector<std::string> former_names; // from `@was` on a message
    std::string codec_name;                // of an error that has a `janus::ErrorCodec`
    std::string json_tag;                  // from `@json(tag: …)`, or empty
    bool error = false;
    bool message = false;
    bool flags = false;
    bool foreign = false;             // declared in C++, so only its `type_info` is generated
    bool has_custom_equality = false; // with `janus_equal`
    bool defers_equality = false;     // its fields can only be compared once all types are known
    bool is_plain = false;            // holds no resource unless a type argument does
    bool is_frame = false; // holds the variables of a workflow, so only the source defines it
    std::optional<std::vector<Setting>> settings; // for `@settings`, one for each field
};

/// A member of an `Impl`, spelled as code outside of every namespace sees it.
struct ImplMethod {
    enum class Form : std::uint8_t {
        pointer,        // to the function `target`
        returning_unit, // like `pointer`, for a `void` function whose generic callers need a value
        virtual_call,   // of the member `target` of a `&dyn`
        awaited_virtual_call, // like `virtual_call`, for a method that waits
    };
    Form form{};
    Function signature;
    std::string target;
};

/// A specialisation of `janus::Impl`: the methods with which one type implements one trait.
struct Impl {
    std::string template_head;
    std::string specialisation; // "janus::Impl<shapes::Shape, shapes::Disc>"
    std::vector<ImplMethod> methods;
};

/// The fields that a grain exposes to queries and to SQL.
struct View {
    std::string name;                 // of the SQL view, or empty
    std::vector<std::string> columns; // the initialisers of `janus::ViewColumn`
    std::vector<std::string> indexes; // initialisers of `janus::ViewIndex`, unless inherited
    /// The exposed members of the class, without the key. Empty if the base class lists them.
    std::vector<std::string> members;
};

/// The messages that clients can send to a grain, each named like "TableMsg.Play".
struct Api {
    std::string name; // of the grain, as clients write it
    std::vector<std::string> calls;
    std::vector<std::string> views;
    std::vector<std::string> inputs;
    std::vector<std::string> reads; // the calls that can do nothing but reply
    std::string tick_ms;            // empty if it is not set
    std::string grace_ms;           // empty if it is not set
    bool reads_viewers = false;
    std::vector<std::string> error_fields; // each is a `janus::ErrorField`
};

/// The `janus::WorkflowTable` of a workflow, and the enum over which `janus_resume` switches.
struct StepTable {
    using Initialisers = std::vector<std::string>; // designated, as in ".needs = {\"hold\"}"

    std::string hash;
    std::vector<Initialisers> steps;
    std::vector<Initialisers> deferred;
    std::string position_type;
    std::vector<std::string> positions;
};

struct Actor {
    std::string name;
    std::string qualified;
    std::string template_head;      // "template <class T>", may be empty
    std::string template_arguments; // "<T>"
    Lines doc;
    Lines comments;
    std::string base;            // the base class of a workflow; empty for any other actor
    std::string section;         // "actor Counter"
    std::string message;         // type of a message
    std::string aliased_message; // if set, the class declares `message` as an alias of this type
    std::string traits_message;  // `message` as spelled outside of the namespace
    std::vector<Parameter> parameters;
    std::vector<Field> constants; // the constructor's parameters as members
    std::vector<Field> state;
    std::vector<Function> hooks;     // public
    std::vector<Function> functions; // private, in order of definition; `handle` comes first
    std::vector<Stmt> loop;          // the body of the loop in `run`; empty if `run` is inherited
    std::string inbox;               // the name of the parameter of `run`
    bool grain = false;
    bool durable = false;
    bool has_tables = false;
    bool initial_state_varies = false;
    bool upgraded_state_varies = false;
    bool has_transient_state = false; // a migration would reset a variable, or drop a `Reply`
    bool is_movable = false;          // @placement(.movable)
    bool is_pinned = false;           // @placement(.pinned)
    std::string parameter_types;      // separated by commas; for a grain, they form its key
    std::string signature;            // empty unless the actor may start on another node
    std::vector<std::string> capabilities;
    std::vector<std::string> mailbox; // options that are not the default: ".capacity = 100"
    std::string reductions;
    bool shares_variables = false;
    std::vector<std::string> pledges;          // "janus::Pledge::net_connect"
    std::vector<std::string> reentrant;        // messages: "PeerMsg.Get"
    std::vector<std::string> atomic;           // messages that begin a transaction
    std::vector<std::string> writing_messages; // messages that may change the stored state
    std::vector<std::string> repeatable_messages;
    bool posts = false;
    std::string returned; // the type of the message in `on_returned`; empty without that hook
    std::string workflow; // the type of `Workflow[In, Out]`; empty for any other actor
    std::optional<StepTable> step_table;
    std::string max_post_attempts;
    bool is_droppable = false;
    std::string key_retention_ms;
    std::string idle_timeout_ms;
    std::string expiry_ms;
    std::string revision;
    std::string persist; // empty for the default, which persists after every turn
    std::string persist_interval_ms;
    bool refuses_unknown = false;          // stored state with unknown fields is rejected
    std::string schema;                    // JSON; empty unless it is a grain that stores something
    std::vector<std::string> stored_types; // as string literals; see `stored_types_of`
    std::vector<std::string> secret_key;   // "true" or "false" for each part; empty without secrets
    std::string stored_name;
    std::optional<View> view;
    std::optional<Api> api;

    /// Returns whether the header only names the class, which the source file then defines.
    [[nodiscard]] bool is_opaque() const { return template_head.empty(); }
};

/// One entry of a supervisor's list, with its comments.
struct ListedChild {
    Lines comments;
    std::string trailing;
    Expr value;
};

struct Supervisor {
    std::string name;
    std::string qualified;
    std::string stored_name;
    Lines doc;
    Lines comments;
    std::string section;
    std::vector<Parameter> parameters;
    std::vector<Field> constants;
    std::vector<Function> overrides; // defined in the class
    std::vector<Function> functions; // private
    Function children;               // defined in the source file; its body precedes the list
    std::vector<ListedChild> listed;
    Lines closing; // comments after the last child
};

struct Global {
    Lines doc;
    std::string type;
    std::string name;
    Expr value;
    bool constant = false;    // inline constexpr
    bool is_per_node = false; // may change, so each node of a process has a copy
    bool is_private = false;  // is defined in the source file, and its value runs no code
};

/// Refers to one definition of the source file. They are printed in the order of the Janus file.
struct Definition {
    enum class Kind : std::uint8_t { function, actor, supervisor };
    Kind kind{};
    std::size_t index = 0; // into the unit's list of that kind
};

/// The entry of a `test` block in the program's list of tests.
struct Test {
    std::string title;
    std::string function; // in the namespace of the module
    std::uint32_t line = 0;
    std::vector<std::string> settings; // the functions that return the test's settings
};

/// The schema of an imported generic grain, with type arguments that its own module cannot see.
struct ImportedSchema {
    std::string name; // of the C++ variable
    std::string stored_name;
    std::string schema;
    std::string revision;
    std::vector<std::string> stored_types;
};

struct Unit {
    std::string module_path;                // "chat/room"
    std::string name_space;                 // "chat::room"
    Lines doc;                              // the `//!` comments of the module
    std::vector<std::string> includes;      // modules whose headers the header needs
    Lines foreign_declarations;             // forward declarations of types of sibling modules
    std::vector<std::string> late_includes; // modules that only the bodies of its templates need
    bool is_reentered = false;              // its first include may include this header in turn
    std::vector<std::string> source_includes;
    std::vector<std::string> foreign_headers;                        // use cpp "…"
    std::map<std::string, std::string, std::less<>> library_headers; // by the name after `janus::`

    std::vector<DataType> anonymous_structs;
    std::vector<DataType> types;
    bool types_elsewhere = false; // the header of a sibling module defines the types
    std::vector<Global> globals;
    std::vector<Function> functions;
    std::vector<Impl> impls;
    std::vector<Actor> actors;
    std::vector<ImportedSchema> imported_schemas;
    std::vector<Supervisor> supervisors;
    std::vector<Definition> definitions;
    /// The indices of the `functions` that check and call C++ functions. They end the source file.
    std::vector<std::size_t> extern_wrappers;
    std::vector<Check> checks;
    Lines opening_comments;  // at the top of the file
    Lines closing_comments;  // after the last declaration
    std::string main;        // qualified name of the function `main` runs; empty: no main
    bool runs_tests = false; // `int main` runs the tests
    bool needs_named_store = false;
    std::string readiness; // a case of `janus::Readiness`, or empty for the default
    std::vector<Test> tests;
    std::vector<std::string> not_simulable; // C++ functions that the simulator cannot run
    std::uint32_t number = 0;               // the number of the file, which orders the tests
    std::string program_name;
};

} // namespace janus::lowering::cpp
