#pragma once
// Embeds the scripts of JANUS_GDB_FOLDER in the one source file that includes this header. gdb
// looks for them only in ELF files.

#if defined(__ELF__)
// See "The .debug_gdb_scripts section" in gdb's manual: 4 says that Python follows, behind a line
// with its name.
asm(".pushsection \".debug_gdb_scripts\", \"MS\", %progbits, 1\n"
    ".byte 4\n"
    ".ascii \"gdb.inlined-janus\\n\"\n"
    ".incbin \"" JANUS_GDB_FOLDER "/printers.py\"\n"
    ".incbin \"" JANUS_GDB_FOLDER "/actors.py\"\n"
    ".byte 0\n"
    ".popsection");
#endif
