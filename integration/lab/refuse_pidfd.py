# SPDX-License-Identifier: MIT
"""refuse_pidfd.py ERRNO COMMAND...: runs a command as on a host where pidfd_open fails."""
import ctypes
import os
import sys

ALLOW, ERRNO = 0x7fff0000, 0x00050000  # see seccomp.h


def refuse(error: int) -> None:
    library = ctypes.CDLL("libseccomp.so.2")
    library.seccomp_init.restype = ctypes.c_void_p
    rules = ctypes.c_void_p(library.seccomp_init(ALLOW))
    call = library.seccomp_syscall_resolve_name(b"pidfd_open")
    assert library.seccomp_rule_add_array(rules, ERRNO | error, call, 0, None) == 0
    assert library.seccomp_load(rules) == 0


if __name__ == "__main__":
    refuse(int(sys.argv[1]))
    os.execvp(sys.argv[2], sys.argv[2:])
