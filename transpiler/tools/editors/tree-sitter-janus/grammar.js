// The tree-sitter grammar of Janus. It accepts every program that janusc parses, and a few more,
// because an editor needs the structure and leaves the errors to the language server. The decisions
// that janusc makes by looking ahead (transpiler/syntax/grammar) are made in src/scanner.c.
//
// tree-sitter repeats the states of a rule for each set of the scanner's tokens that can follow the
// rule. Two habits keep the parser small. Every statement and member ends with a token, which the
// scanner supplies before `end` and `}`. And the inside of brackets is one hidden rule.

const binaryOperators = [
  ['|>'],
  ['or', '||'],
  ['??'],
  ['and', '&&'],
  ['==', '!='],
  ['<', '<=', '>', '>='],
  ['|'],
  ['^'],
  ['&'],
  ['<<', '>>'],
  [], // ranges
  ['+', '-', '++'],
  ['*', '/', '%'],
  ['**'],
];
const LOWEST = 1;
const BINARY = 2;
const RANGE = BINARY + 10;
const PREFIX = BINARY + binaryOperators.length;
const SUFFIX = PREFIX + 1;

// These words are names unless the scanner finds that a keyword fits. The order is the scanner's.
const contextualWords = [
  'actor', 'after', 'case', 'child', 'comptime', 'dyn', 'ensures', 'errdefer', 'error', 'flags',
  'graft', 'grain', 'invariant', 'loop', 'message', 'module', 'mut', 'namespace', 'receive',
  'requires', 'shared', 'supervisor', 'test', 'type', 'unique', 'use', 'yield',
];
const hooks = [
  'on_start', 'on_stop', 'on_crash', 'on_activate', 'on_deactivate', 'on_migrate', 'on_down',
  'on_reminder', 'on_returned', 'on_authorize', 'on_join', 'on_leave', 'on_tick', 'on_run',
];

const word = ($, ...texts) => choice(...texts.map(text => alias($[`_word_${text}`], text)));
const separated = (separator, rule) => seq(rule, repeat(seq(separator, rule)));
const commaList = rule => seq(separated(',', rule), optional(','));
const enclosed = content => seq('do', content, 'end');
const braced = content => seq('{', content, '}');
const rangeOperator = () => choice('..', '..<', '..=');
const typeName = $ => field('name', alias($.identifier, $.type_identifier));
const key = $ => alias($._key, $.identifier);
const typeAnnotation = $ => seq(':', field('type', $._type));
const initializer = $ => seq(choice('=', ':='), field('value', $._expression));

module.exports = grammar({
  name: 'janus',

  word: $ => $.identifier,

  extras: $ => [/[\s\uFEFF]/, $.comment, $.doc_comment, $.directive],

  // src/scanner.c explains these tokens.
  externals: $ => [
    $._line_end,
    $._signature_continues,
    $._let_else_follows,
    $._on_same_line,
    $._shared_end,
    $._arms_follow,
    $._argument_comma,
    $._literal_brace,
    $._map_brace,
    $._end_as_name,
    $._key,
    $.array_size,
    'end',
    $._during_recovery,
    ...contextualWords.map(text => $[`_word_${text}`]),
  ],

  supertypes: $ => [$._expression, $._type, $._pattern, $._declaration],

  rules: {
    source_file: $ => optional($._statements),

    _statements: $ => repeat1(choice($.annotation, ';', seq($._statement, $._statement_end))),
    _statement_end: $ => choice($._line_end, ';'),
    // Accepting what can follow an expression in a statement lets both share their states.
    _member_end: $ => choice($._line_end, ';', ',', alias($._argument_comma, ',')),
    _statement: $ => choice(
      $._declaration,
      $.binding,
      $.defer_statement,
      $.receive_statement,
      $._simple_statement,
    ),
    _simple_statement: $ => choice(
      $.expression_statement,
      $.while_statement,
      $.for_statement,
      $.using_statement,
      $.with_statement,
    ),

    // Declarations

    _declaration: $ => choice(
      $.module_declaration,
      $.import_declaration,
      $.function_declaration,
      $.struct_declaration,
      $.enum_declaration,
      $.trait_declaration,
      $.impl_declaration,
      $.type_declaration,
      $.extern_declaration,
      $.actor_declaration,
      $.supervisor_declaration,
      $.test_declaration,
      $.namespace_declaration,
    ),

    annotation: $ => seq(
      '@',
      field('name', $.identifier),
      optional(alias($._adjacent_arguments, $.arguments)),
    ),
    _adjacent_arguments: $ => seq(token.immediate('('), optional($._argument_list), ')'),
    visibility: _ => 'pub',

    module_declaration: $ => seq(word($, 'module'), $.module_path),
    import_declaration: $ => choice(
      seq(
        choice('import', word($, 'use')),
        choice($.module_path, seq($.identifier, $.string)),
        optional(seq('as', field('alias', $.identifier))),
      ),
      seq(word($, 'graft'), field('alias', $.identifier), '=', $.identifier, $.string),
    ),
    module_path: $ => seq($.identifier, repeat(seq('.', choice($.identifier, $.imported_names)))),
    imported_names: $ => seq('{', optional(commaList($.identifier)), '}'),

    function_declaration: $ => seq(
      optional($.visibility),
      optional('async'),
      $._function_head,
      repeat(seq(optional($._signature_continues), $.function_clause)),
      optional(seq(optional($._signature_continues), field('body', $.block))),
    ),
    _function_head: $ => seq(
      'func',
      repeat(seq(field('owner', alias($.identifier, $.type_identifier)), '.')),
      field('name', $.identifier),
      optional($.type_parameters),
      $.parameters,
      optional($._result),
    ),
    _result: $ => seq('->', field('result', $._type)),
    function_clause: $ => prec.right(choice(
      seq('with', $.identifier, optional(seq('where', $._expression))),
      seq('where', separated(',', $.type_parameter)),
      seq(choice('requires', 'ensures'), $._expression),
    )),
    parameters: $ => seq('(', optional($._parameter_list), ')'),
    _parameter_list: $ => commaList($.parameter),
    parameter: $ => seq(
      repeat($.annotation),
      repeat(choice(word($, 'comptime', 'mut'), '&')),
      field('name', $.identifier),
      optional(typeAnnotation($)),
      optional(seq('=', field('value', $._expression))),
    ),
    type_parameters: $ => seq('[', $._type_parameter_list, ']'),
    _type_parameter_list: $ => commaList($.type_parameter),
    type_parameter: $ => prec(1, seq(typeName($), optional($._bounds))),
    _bounds: $ => seq(':', separated('+', $._type)),

    struct_declaration: $ => seq(
      optional($.visibility),
      'struct',
      separated('.', typeName($)),
      optional($.type_parameters),
      optional(seq(optional($._signature_continues), field('body', $.member_list))),
    ),
    member_list: $ => braced(optional($._members)),
    _members: $ => repeat1(choice(
      $.annotation,
      seq(choice($.field_declaration, $.function_declaration), $._member_end),
    )),
    field_declaration: $ => seq(
      optional($.visibility),
      field('name', key($)),
      typeAnnotation($),
      optional(seq('=', field('value', $._expression))),
    ),

    enum_declaration: $ => seq(
      optional($.visibility),
      field('kind', choice('enum', word($, 'message', 'error', 'flags'))),
      typeName($),
      optional($.type_parameters),
      field('body', $.case_list),
    ),
    case_list: $ => braced(optional($._cases)),
    _cases: $ => repeat1(choice($.annotation, seq($.case_declaration, $._member_end))),
    case_declaration: $ => seq(
      field('name', $.identifier),
      optional(choice(
        seq('(', optional(commaList(seq(repeat($.annotation), $._type))), ')'),
        $.member_list,
        seq('=', field('value', $._expression)),
      )),
    ),

    trait_declaration: $ => seq(
      optional($.visibility),
      'trait',
      typeName($),
      optional($.type_parameters),
      optional($._bounds),
      field('body', $.member_list),
    ),
    impl_declaration: $ => seq(
      optional($.visibility),
      'impl',
      optional($.type_parameters),
      optional(seq(field('trait', $.named_type), 'for')),
      field('type', $._type),
      field('body', $.member_list),
    ),
    type_declaration: $ => seq(
      optional($.visibility),
      word($, 'type'),
      typeName($),
      optional($.type_parameters),
      '=',
      optional(word($, 'unique')),
      field('type', $._type),
    ),
    extern_declaration: $ => seq(
      optional($.visibility),
      'extern',
      choice($._function_head, seq(choice(word($, 'type'), 'enum'), typeName($))),
      repeat(choice(seq('=', $.string), field('body', $.case_list))),
    ),
    test_declaration: $ => seq(
      word($, 'test'),
      field('name', $.string),
      field('body', $.block),
    ),
    namespace_declaration: $ => seq(
      optional($.visibility),
      word($, 'namespace'),
      field('name', $.identifier),
      field('body', alias($._namespace_body, $.block)),
    ),
    _namespace_body: $ => braced(optional($._statements)),

    // Actors and supervisors

    actor_declaration: $ => seq(
      optional($.visibility),
      field('kind', word($, 'actor', 'grain')),
      typeName($),
      optional($.type_parameters),
      optional($.parameters),
      repeat(seq(choice('implements', 'does', 'with'), separated(',', $._type))),
      field('body', $.actor_body),
    ),
    actor_body: $ => choice(
      enclosed(repeat($._actor_line)),
      seq('do', repeat($._actor_line), $.receive_statement, $._shared_end),
    ),
    _actor_line: $ => choice($.annotation, ';', seq($._actor_member, $._statement_end)),
    _actor_member: $ => choice(
      $.binding, $.hook, $.migration, $.function_declaration, $.receive_statement,
    ),
    hook: $ => seq(field('name', choice(...hooks)), optional($.parameters), field('body', $.block)),
    migration: $ => seq('migrate', 'from', $.number, 'to', $.number, field('body', $.block)),

    receive_statement: $ => seq(
      word($, 'receive'),
      optional(field('name', $.identifier)),
      enclosed(optional($._receive_content)),
    ),
    _receive_content: $ => seq(
      choice(seq($._arms_follow, $._arms), $._statements),
      optional(seq($.after_clause, $._statement_end)),
    ),
    after_clause: $ => seq(word($, 'after'), $._expression, $._arm_body),

    supervisor_declaration: $ => seq(
      optional($.visibility),
      word($, 'supervisor'),
      typeName($),
      optional($.parameters),
      repeat(seq(',', $.option)),
      field('body', $.supervisor_body),
    ),
    supervisor_body: $ => enclosed(repeat(choice(
      $.annotation,
      seq(choice($.child, $.option, $.function_declaration), $._member_end),
    ))),
    child: $ => seq(word($, 'child'), $._expression),
    option: $ => seq(field('name', $.identifier), ':', field('value', $._expression)),

    // Statements

    block: $ => enclosed(optional($._statements)),

    binding: $ => seq(
      optional($.visibility),
      choice('let', 'const', 'var'),
      field('pattern', $._alternatives),
      optional(typeAnnotation($)),
      optional(seq(initializer($), repeat($._spawn_option))),
      optional(choice($.guard, $.let_else)),
    ),
    let_else: $ => seq($._let_else_follows, 'else', $.expression_statement),
    expression_statement: $ => seq(
      choice($._expression, $.contract),
      repeat($._spawn_option),
      repeat($.guard),
    ),
    contract: $ => seq(word($, 'requires', 'ensures', 'invariant'), $._expression),
    _spawn_option: $ => seq(alias($._argument_comma, ','), $.named_argument),
    guard: $ => seq(choice('when', 'unless'), $._expression),
    defer_statement: $ => seq(
      choice('defer', word($, 'errdefer')),
      repeat($.annotation),
      $._simple_statement,
    ),

    _label: $ => seq(alias($.identifier, $.label), ':'),
    while_statement: $ => seq(
      optional($._label),
      choice(seq('while', field('condition', $._condition)), word($, 'loop')),
      field('body', $.block),
    ),
    for_statement: $ => seq(
      optional($._label),
      'for',
      separated(',', field('pattern', $._pattern)),
      'in',
      field('value', $._expression),
      optional($.guard),
      field('body', $.block),
    ),
    using_statement: $ => seq(
      'using',
      optional(word($, 'shared')),
      field('name', $.identifier),
      optional(typeAnnotation($)),
      '=',
      field('value', $._expression),
      field('body', $.block),
    ),
    with_statement: $ => seq(
      'with',
      separated(',', seq($._expression, optional(seq('<-', $._expression)))),
      enclosed(seq(optional($._statements), optional($._with_else))),
    ),
    _with_else: $ => seq(
      'else', optional(alias($._error_name, $.closure_parameters)), optional($._statements),
    ),
    _error_name: $ => prec(1, closureParameters($)),

    // Branches

    _condition: $ => choice($._expression, $.let_condition),
    let_condition: $ => seq('let', field('pattern', $._alternatives), '=', $._expression),
    if_expression: $ => seq(
      'if',
      field('condition', $._condition),
      enclosed(seq(optional($._statements), repeat($.else_if_clause), optional($.else_clause))),
    ),
    else_if_clause: $ => seq(
      'else', $._on_same_line, 'if', field('condition', $._condition),
      'do', optional($._statements),
    ),
    else_clause: $ => seq('else', optional($._statements)),

    match_expression: $ => seq(
      'match',
      field('value', $._expression),
      enclosed(optional($._arms)),
    ),
    _arms: $ => repeat1(choice($.annotation, seq($.arm, choice($._statement_end, ',')))),
    arm: $ => seq(
      '|',
      field('pattern', $._alternatives),
      optional($.guard),
      $._arm_body,
    ),
    _arm_body: $ => field('body', seq('=>', repeat($.annotation), $._simple_statement)),

    select_expression: $ => seq('select', enclosed(optional($._select_cases))),
    _select_cases: $ => repeat1(seq($.select_case, $._statement_end)),
    select_case: $ => seq(
      choice(seq(word($, 'case'), $._expression), seq('timeout', $.arguments), 'default'),
      field('body', $.block),
    ),

    // Expressions

    _expression: $ => choice(
      $.identifier,
      alias($._end_as_name, $.identifier),
      $._literal,
      $.interpolated_string,
      $.case_expression,
      $.tuple_expression,
      $.list_expression,
      $.map_expression,
      $.struct_expression,
      $.member_expression,
      $.index_expression,
      $.call_expression,
      $.builtin_call,
      $.unary_expression,
      $.binary_expression,
      $.range_expression,
      $.assignment_expression,
      $.cast_expression,
      $.propagate_expression,
      $.catch_expression,
      $.context_expression,
      $.spawn_expression,
      $.nursery_expression,
      $.jump_expression,
      $.closure,
      $.block,
      $.if_expression,
      $.match_expression,
      $.select_expression,
    ),

    case_expression: $ => seq('.', field('name', $.identifier)),
    tuple_expression: $ => seq('(', optional($._elements), ')'),
    list_expression: $ => seq('[', optional($._elements), ']'),
    _elements: $ => seq(separated(choice(',', ';'), $._value_or_type), optional(',')),
    map_expression: $ => seq(alias($._map_brace, '{'), optional($._field_values), '}'),
    struct_expression: $ => prec(SUFFIX, seq(
      field('type', $._expression),
      alias($._literal_brace, '{'),
      optional($._field_values),
      '}',
    )),
    _field_values: $ => repeat1(seq(
      choice($.field_value, $._expression), $._member_end,
    )),
    field_value: $ => seq(
      field('name', choice(key($), $._literal, $.tuple_expression)),
      ':',
      // An anonymous struct type among type arguments is parsed as a map.
      field('value', choice($._expression, alias($._field_type, $.type_argument))),
    ),
    _field_type: $ => seq(choice('?', $.array_size), $._type),

    member_expression: $ => prec(SUFFIX, seq(
      field('value', choice($._expression, alias('nursery', $.identifier))),
      choice('.', '?.', '.?.'),
      choice(field('name', $.identifier), alias(/\d+/, $.number), '*', '?'),
    )),
    index_expression: $ => prec(SUFFIX, seq(
      field('value', $._expression),
      choice(token.immediate('['), '?.['),
      $._indexes,
      ']',
    )),
    _indexes: $ => choice(
      $._value_or_type,
      seq(optional($._value_or_type), choice(',', ':', '::'), optional($._indexes)),
    ),
    call_expression: $ => prec(SUFFIX, seq(field('function', $._expression), $.arguments)),
    // At the start of a statement, `@` begins an annotation instead.
    builtin_call: $ => seq(alias(token(prec(-1, '@')), '@'), field('name', $.identifier)),
    arguments: $ => seq('(', optional($._argument_list), ')'),
    _argument_list: $ => commaList($._argument),
    _argument: $ => choice($._value_or_type, $.named_argument, $.operator_reference),
    named_argument: $ => seq(field('name', key($)), ':', field('value', $._expression)),
    operator_reference: _ => choice(/\([-+*\/^&|]\)/, '+', '-', '*', '/', '^', '&', '|'),
    // A type among values is parsed as an expression, unless it cannot be one.
    _value_or_type: $ => choice($._expression, alias($._type_only, $.type_argument)),
    _type_only: $ => choice(
      seq(choice('?', '!', '*', $.array_size, seq('&', word($, 'dyn'))), $._type),
      seq($._expression, '!', $._type),
      $.function_type,
    ),

    unary_expression: $ => prec(PREFIX, seq(
      choice(
        '-', '~', '**', 'not', 'await', word($, 'comptime'), seq('&', optional(word($, 'mut'))),
      ),
      $._expression,
    )),
    binary_expression: $ => choice(...binaryOperators.flatMap((operators, level) =>
      operators.map(operator => prec.left(BINARY + level, seq(
        field('left', $._expression),
        field('operator', operator),
        field('right', $._expression),
      ))))),
    range_expression: $ => choice(
      prec.left(RANGE, seq(optional($._expression), rangeOperator(), $._expression)),
      prec.left(RANGE - 1, seq($._expression, rangeOperator())),
      // These tokens keep `first()?..last` from being read with a `?.`.
      prec.left(RANGE, seq($._expression, choice('?..', '?..<', '?..='), $._expression)),
      prec.left(RANGE - 1, seq($._expression, '?..')),
    ),
    assignment_expression: $ => prec.right(LOWEST, seq(
      field('left', $._expression),
      choice('=', '+=', '-=', '*=', '/=', '%=', '&=', '|=', '^=', '<<=', '>>='),
      field('right', $._expression),
    )),
    cast_expression: $ => prec(SUFFIX, seq($._expression, 'as', field('type', $._type_operand))),
    propagate_expression: $ => prec(SUFFIX, seq($._expression, '?')),
    catch_expression: $ => prec.right(LOWEST, seq($._expression, 'catch', $._expression)),
    context_expression: $ => prec.left(SUFFIX, seq($._expression, 'with', $._expression)),
    spawn_expression: $ => prec(PREFIX, seq(choice('spawn', 'async'), $._expression)),
    nursery_expression: $ => seq('nursery', optional($._nursery_head), field('body', $.block)),
    _nursery_head: $ => repeat1(choice($.arguments, $._context, $.closure_parameters)),
    _context: $ => prec.right(seq('with', separated('.', $._context_step))),
    _context_step: $ => prec.right(seq($.identifier, optional($.arguments))),
    jump_expression: $ => prec.right(choice(
      seq(choice('return', 'fail', word($, 'yield')), optional($._expression)),
      seq(choice('break', 'continue'), optional(alias($.identifier, $.label))),
    )),

    closure: $ => prec.right(choice(
      seq($.closure_parameters, field('body', $._expression)),
      seq($._closure_head, field('body', $.block)),
    )),
    _closure_head: $ => seq('func', $.parameters, optional($._result)),
    closure_parameters: $ => closureParameters($),
    _closure_parameter: $ => seq(
      $._pattern,
      optional(seq(':', separated('!', field('type', $._type_operand)))),
    ),

    // Patterns

    _alternatives: $ => choice($._pattern, $.or_pattern),
    or_pattern: $ => seq($._pattern, repeat1(seq('|', $._pattern))),
    _pattern: $ => choice(
      $.identifier,
      $._literal,
      $.negated_pattern,
      $.case_pattern,
      $.tuple_pattern,
      $.list_pattern,
      $.fields_pattern,
      $.range_pattern,
      $.rest_pattern,
      $.binding_pattern,
      $.bits_pattern,
    ),
    negated_pattern: $ => seq(choice('-', '!', '!-'), $._literal),
    case_pattern: $ => prec.right(choice(
      seq($._case_path, optional($._payload_pattern)),
      prec(1, seq(field('name', $.identifier), $._payload_pattern)),
    )),
    _case_path: $ => seq(
      optional(separated('.', alias($.identifier, $.type_identifier))),
      '.',
      field('name', $.identifier),
    ),
    _payload_pattern: $ => choice($.tuple_pattern, $.fields_pattern),
    tuple_pattern: $ => seq('(', optional($._pattern_list), ')'),
    _pattern_list: $ => commaList($._alternatives),
    list_pattern: $ => seq('[', optional($._pattern_list), ']'),
    fields_pattern: $ => seq('{', repeat(choice($.field_pattern, $.rest_pattern, ',')), '}'),
    field_pattern: $ => seq(
      field('name', $.identifier),
      optional(seq(':', field('pattern', $._alternatives))),
    ),
    range_pattern: $ => prec.left(1, seq($._pattern, rangeOperator(), $._pattern)),
    rest_pattern: $ => prec.right(seq('..', optional($.identifier))),
    binding_pattern: $ => prec.right(seq(field('name', $.identifier), '@', $._pattern)),
    bits_pattern: $ => seq(
      '<<',
      commaList(choice(seq($.identifier, ':', $.number), seq('...', $.identifier))),
      '>>',
    ),

    // Types

    _type: $ => choice($._type_operand, $.result_type, $.union_type),
    _type_operand: $ => choice(
      $.named_type,
      $.optional_type,
      $.list_type,
      $.reference_type,
      $.tuple_type,
      $.function_type,
      $.struct_type,
    ),
    named_type: $ => prec.right(seq(
      repeat(seq(field('module', $.identifier), '.')),
      typeName($),
      optional($.type_arguments),
    )),
    type_arguments: $ => seq(token.immediate('['), optional($._type_list), ']'),
    optional_type: $ => prec(4, seq('?', $._type_operand)),
    list_type: $ => prec(4, choice(
      seq('[', $._type, ']'),
      seq($.array_size, optional('const'), $._type_operand),
    )),
    reference_type: $ => prec(4, seq(
      choice('&', '*', '~'),
      optional(choice('const', word($, 'mut', 'dyn'))),
      $._type_operand,
    )),
    tuple_type: $ => seq('(', optional($._type_list), ')'),
    function_type: $ => prec.right(seq(
      optional('async'),
      'fn',
      '(',
      optional($._parameter_types),
      ')',
      optional(seq('->', field('result', $._type))),
    )),
    _parameter_types: $ => commaList($._parameter_type),
    _parameter_type: $ => seq(optional(seq($.identifier, ':')), $._type),
    _type_list: $ => commaList($._type),
    struct_type: $ => $.member_list,
    result_type: $ => prec.right(1, seq(optional($._type), '!', $._type)),
    union_type: $ => prec.left(2, seq($._type, '|', $._type)),

    // Tokens

    _literal: $ => choice($.number, $.string, $.character, $.boolean, $.null),
    boolean: _ => choice('true', 'false'),
    null: _ => 'null',
    number: _ => /\d[\d_]*(\.\d[\d_]*)?([eE][+-]\d)?\w*/,
    character: _ => /'(\\.[^'\n]*|[^\\\n])'/,
    string: $ => choice(
      /"""([^"]|"[^"]|""[^"])*""""*/,
      seq(
        choice('"', 'b"', 're"'),
        repeat(choice(token.immediate(prec(2, /[^"\\]+/)), $.escape_sequence)),
        token.immediate('"'),
      ),
    ),
    interpolated_string: $ => seq(
      '$"',
      repeat(choice(
        // If these two were one token, a comment would win in a text such as `#{n}`.
        token.immediate(prec(2, /[^"\\{]+/)),
        token.immediate(prec(2, /\{\{/)),
        $.escape_sequence,
        $.interpolation,
      )),
      token.immediate('"'),
    ),
    interpolation: $ => seq(
      token.immediate(prec(1, '{')),
      $._expression,
      optional($.format_specifier),
      '}',
    ),
    format_specifier: _ => /:([^:}"\n][^}"\n]*)?/,
    escape_sequence: _ => token.immediate(/\\(u\{[0-9a-fA-F]*\}|x[0-9a-fA-F]{2}|.|\n)/),

    identifier: _ => /[A-Za-z_]\w*/,
    doc_comment: _ => /\/\/(!.*|\/([^\/\n].*)?)/,
    comment: _ => token(choice(/(\/\/|#).*/, /\/\*[^*]*\*+([^\/*][^*]*\*+)*\//)),
    directive: _ => /\{\.profile *:[^\n}]*\}/,
  },
});

function closureParameters($) {
  return choice('||', seq('|', optional(separated(',', $._closure_parameter)), '|'));
}
