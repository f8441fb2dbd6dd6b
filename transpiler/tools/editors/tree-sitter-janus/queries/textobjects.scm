; For Helix. An arm of a `receive` counts as a function, and an actor as a class.

(function_declaration body: (_) @function.inside) @function.around
(hook body: (_) @function.inside) @function.around
(closure body: (_) @function.inside) @function.around
(receive_statement (arm body: (_) @function.inside) @function.around)

(actor_declaration body: (_) @class.inside) @class.around
(enum_declaration body: (_) @class.inside) @class.around
(impl_declaration body: (_) @class.inside) @class.around
(struct_declaration body: (_) @class.inside) @class.around
(supervisor_declaration body: (_) @class.inside) @class.around
(trait_declaration body: (_) @class.inside) @class.around

(test_declaration body: (_) @test.inside) @test.around

(parameters ((_) @parameter.inside . ","? @parameter.around) @parameter.around)
(arguments ((_) @parameter.inside . ","? @parameter.around) @parameter.around)

[(arm) (case_declaration) (field_declaration) (field_value)] @entry.around

[(comment) (doc_comment)] @comment.inside
(comment)+ @comment.around
(doc_comment)+ @comment.around
