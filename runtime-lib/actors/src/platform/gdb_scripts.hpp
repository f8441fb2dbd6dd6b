#pragma once
// Embeds the scripts of JANUS_GDB_FOLDER in the one source file that includes this header. gdb
// looks for them only in ELF files.

#if defined(__ELF__) && defined(JANUS_GDB_FOLDER)
// See "The .debug_gdb_scripts section" in gdb's manual. The byte 4 introduces inline Python, whose
// first line is the script's name.
asm(".pushsection \".debug_gdb_scripts\", \"MS\", %progbits, 1\n"
    ".byte 4\n"
    ".ascii \"gdb.inlined-janus\\n\"\n"
    ".incbin \"" JANUS_GDB_FOLDER "/printers.py\"\n"
    ".incbin \"" JANUS_GDB_FOLDER "/actors.py\"\n"
    ".incbin \"" JANUS_GDB_FOLDER "/summaries.py\"\n"
    ".incbin \"" JANUS_GDB_FOLDER "/lines.py\"\n"
    ".incbin \"" JANUS_GDB_FOLDER "/calls.py\"\n"
    ".incbin \"" JANUS_GDB_FOLDER "/expressions.py\"\n"
    ".incbin \"" JANUS_GDB_FOLDER "/stepping.py\"\n"
    ".byte 0\n"
    ".popsection");
#endif
