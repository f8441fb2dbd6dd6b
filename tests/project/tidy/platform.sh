# The check `platform`. Sourced by tidy.sh.

# Code that is specific to Linux, macOS or one CPU must stay in the two folders named `platform`.
check_platform() {
    portable_files() {
        own_files runtime-lib transpiler -- .cpp .hpp |
            grep -v -e '/platform/' -e '^transpiler/lowering/spelling/c_[a-z]*_names\.cpp$'
    }
    local headers='(linux|asm|mach|mach-o)/.*|malloc|elf|link|endian|cpuid|.*intrin|arm_[a-z]*'
    headers+='|sys/(epoll|event|eventfd|signalfd|timerfd|inotify|prctl|syscall|vfs|statfs|sysinfo)'
    headers+='|sys/(sendfile|auxv|sysctl)'
    local calls='syscall|prctl|pipe2|dup3|accept4|ppoll|(event|signal)fd|close_range|execvpe|sbrk'
    calls+='|(epoll|timerfd|inotify|pidfd|memfd)_[a-z_0-9]*|sched_[gs]et(affinity|cpu)|getrandom'
    calls+='|madvise|mremap|mallopt|malloc_trim|fallocate|renameat2|statfs|statx|sendfile'
    calls+='|pthread_[a-z_]*_np|kqueue|__builtin_ia32_[a-z_0-9]*|_mm_[a-z_0-9]*|__rdtscp?'
    local names='CLOCK_(BOOTTIME|[A-Z]*_COARSE)|F_OFD_[A-Z]*|SOCK_(CLOEXEC|NONBLOCK)|TIOCOUTQ'
    names+='|TCP_(KEEP[A-Z]*|USER_TIMEOUT|CORK|QUICKACK)|O_(PATH|TMPFILE|DIRECT)|POLLRDHUP'
    names+='|SI_KERNEL|st_[acm]tim(espec)?|__(linux|APPLE|GLIBC|ELF|x86_64|aarch64)__'
    local edge='[^A-Za-z0-9_]'
    portable_files | find_in_code "^ *# *include *<($headers)[.]h>" \
        'a header that is not portable, outside of platform/'
    portable_files | find_in_code "(^|$edge)(($calls) *[(]|($names)($edge|\$))" \
        'a call or name that is not portable, outside of platform/'
    portable_files | find_in_code '"/(proc|sys)/|"lib[a-z]*[.]so|"-Wl,|"-fuse-ld' \
        'a path or linker flag that is not portable, outside of platform/'
    portable_files | find_in_code "(^|$edge)(asm|__asm__)( volatile)? *[(] *\"[^\"]" \
        'assembly outside of platform/'
}
