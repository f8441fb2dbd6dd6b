; For Helix.

[
  (actor_body)
  (arguments)
  (block)
  (case_list)
  (if_expression)
  (list_expression)
  (map_expression)
  (match_expression)
  (member_list)
  (parameters)
  (receive_statement)
  (select_expression)
  (struct_expression)
  (supervisor_body)
  (tuple_expression)
  (with_statement)
] @indent

["end" "}" ")" "]"] @outdent
(else_clause "else" @outdent)
(else_if_clause "else" @outdent)
