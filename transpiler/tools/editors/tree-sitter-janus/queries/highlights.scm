; The names of the captures are Neovim's. `./dev editors helix` translates those that differ in
; Helix. In both editors, the last pattern that matches a node wins. Regular expressions use only
; character classes, because Neovim reads them in Vim's dialect.

(identifier) @variable
((identifier) @type (#match? @type "^[A-Z]"))
((identifier) @constant (#match? @constant "^[A-Z][A-Z0-9_]+$"))
((identifier) @variable.builtin (#eq? @variable.builtin "self"))
(parameter name: (identifier) @variable.parameter)
(named_argument name: (identifier) @variable.parameter)
(label) @label

(type_identifier) @type
((type_identifier) @type.builtin (#match? @type.builtin "^[a-z]"))
(module_path (identifier) @module)
(named_type module: (identifier) @module)
(namespace_declaration name: (identifier) @module)

(field_declaration name: (identifier) @variable.member)
(field_value name: (identifier) @variable.member)
(field_pattern name: (identifier) @variable.member pattern: (_))
(option name: (identifier) @variable.member)
((member_expression name: (identifier) @variable.member) (#match? @variable.member "^[a-z_]"))

(function_declaration name: (identifier) @function)
(extern_declaration name: (identifier) @function)
(builtin_call name: (identifier) @function.builtin)
((call_expression function: (identifier) @function.call) (#match? @function.call "^[a-z_]"))
((call_expression function: (member_expression name: (identifier) @function.method.call))
  (#match? @function.method.call "^[a-z_]"))

(case_declaration name: (identifier) @constructor)
(case_expression name: (identifier) @constructor)
(case_pattern name: (identifier) @constructor)
((arm pattern: (identifier) @constructor) (#match? @constructor "^[A-Z]"))
((or_pattern (identifier) @constructor) (#match? @constructor "^[A-Z]"))

(number) @number
(boolean) @boolean
(null) @constant.builtin
(character) @character
(string) @string
(interpolated_string) @string
(escape_sequence) @string.escape
(format_specifier) @string.special
(comment) @comment
(doc_comment) @comment.documentation

["(" ")" "[" "]" "{" "}"] @punctuation.bracket
["," ";" ":" "::" "." "?."] @punctuation.delimiter
(interpolation ["{" "}"] @punctuation.special)
[
  "=" ":=" "+=" "-=" "*=" "/=" "%=" "&=" "|=" "^=" "<<=" ">>=" "==" "!=" "<" "<=" ">" ">=" "+" "++"
  "-" "*" "**" "/" "%" "&" "|" "^" "~" "<<" ">>" "!" "?" "??" "|>" ".." "..<" "..=" "->" "=>" "<-"
] @operator

(annotation "@" @attribute name: (identifier) @attribute)
(directive) @attribute

[
  "after" "async" "await" "child" "const" "defer" "do" "does" "end" "ensures" "errdefer" "from"
  "implements" "invariant" "let" "migrate" "nursery" "receive" "requires" "spawn" "test" "to"
  "using" "var" "where" "with"
] @keyword
[
  "on_activate" "on_crash" "on_deactivate" "on_down" "on_migrate" "on_reminder"
  "on_authorize" "on_join" "on_leave" "on_returned" "on_run" "on_start" "on_stop" "on_tick"
] @keyword
[
  "actor" "enum" "error" "flags" "grain" "impl" "message" "namespace" "struct" "supervisor" "trait"
  "type"
] @keyword.type
["comptime" "dyn" "extern" "mut" "shared" "unique" (visibility)] @keyword.modifier
["fn" "func"] @keyword.function
["graft" "import" "module" "use"] @keyword.import
["and" "as" "in" "not" "or"] @keyword.operator
["case" "default" "else" "if" "match" "select" "timeout" "unless" "when"] @keyword.conditional
["break" "continue" "for" "loop" "while"] @keyword.repeat
["return" "yield"] @keyword.return
["catch" "fail"] @keyword.exception
