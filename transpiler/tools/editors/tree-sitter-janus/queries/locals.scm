; Helix gives each use of a name the colour of its definition.

[(function_declaration) (actor_declaration) (hook) (closure) (block) (arm)] @local.scope

(parameter name: (identifier) @local.definition.variable.parameter)
(closure_parameters (identifier) @local.definition.variable.parameter)
(binding pattern: (identifier) @local.definition.variable)

(_expression/identifier) @local.reference
