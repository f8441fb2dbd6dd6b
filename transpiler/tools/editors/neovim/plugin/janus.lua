-- Janus for Neovim 0.11 or later. `./dev editors neovim` adds the parser and its queries.
vim.filetype.add({ extension = { jan = 'janus' } })
vim.lsp.enable('janus')
