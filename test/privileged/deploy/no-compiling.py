"""Runs a command that may not make memory executable, as systemd does for a service with MemoryDenyWriteExecute=yes.

usage: no-compiling.py COMMAND [ARGUMENT...]
Source: systemd src/shared/seccomp-util.c seccomp_memory_deny_write_execute; seccomp(2), linux/filter.h.
"""
import ctypes
import os
import platform
import struct
import sys

SET_NO_NEW_PRIVS, SET_SECCOMP, FILTER = 38, 22, 2
ALLOW, REFUSE = 0x7FFF0000, 0x00050000 | 1
LOAD, IS, ANY_BIT, RETURN = 0x20, 0x15, 0x45, 0x06
MMAP, MPROTECT = {'x86_64': (9, 10), 'aarch64': (222, 226)}[platform.machine()]
NUMBER_AT, PROTECTION_AT = 0, 32
WRITE, EXECUTE = 2, 4

program = [
    (LOAD, 0, 0, NUMBER_AT),
    (IS, 4, 0, MPROTECT),
    (IS, 0, 5, MMAP),
    (LOAD, 0, 0, PROTECTION_AT),
    (ANY_BIT, 0, 3, WRITE),
    (ANY_BIT, 1, 2, EXECUTE),
    (LOAD, 0, 0, PROTECTION_AT),
    (ANY_BIT, 1, 0, EXECUTE),
    (RETURN, 0, 0, ALLOW),
    (RETURN, 0, 0, REFUSE),
]
code = ctypes.create_string_buffer(b''.join(struct.pack('HBBI', *line) for line in program))
header = ctypes.create_string_buffer(struct.pack('HxxxxxxP', len(program), ctypes.addressof(code)))
libc = ctypes.CDLL(None, use_errno=True)
if libc.prctl(SET_NO_NEW_PRIVS, 1, 0, 0, 0) or libc.prctl(SET_SECCOMP, FILTER, ctypes.byref(header)):
    sys.exit(os.strerror(ctypes.get_errno()))
os.execvp(sys.argv[1], sys.argv[1:])
