# Translates the names of Neovim's captures in highlights.scm to those of Helix.
s/@boolean/@constant.builtin.boolean/g
s/@character/@constant.character/g
s/@comment\.documentation/@comment.line.documentation/g
s/@keyword\.conditional/@keyword.control.conditional/g
s/@keyword\.exception/@keyword.control.exception/g
s/@keyword\.import/@keyword.control.import/g
s/@keyword\.repeat/@keyword.control.repeat/g
s/@keyword\.return/@keyword.control.return/g
s/@keyword\.modifier/@keyword.storage.modifier/g
s/@keyword\.type/@keyword.storage.type/g
s/@module/@namespace/g
s/@number/@constant.numeric/g
s/@string\.escape/@constant.character.escape/g
s/@variable\.member/@variable.other.member/g
