# SPDX-License-Identifier: MIT
"""refuse_netlink.py PROTOCOL ERRNO COMMAND...: runs a command as on a kernel where opening a
netlink socket of that protocol fails."""
import ctypes
import os
import socket
import sys

ALLOW, ERRNO, EQUAL = 0x7fff0000, 0x00050000, 4  # see seccomp.h


class Compare(ctypes.Structure):
    _fields_ = [("argument", ctypes.c_uint), ("operation", ctypes.c_int),
                ("value", ctypes.c_uint64), ("unused", ctypes.c_uint64)]


def refuse(protocol: int, error: int) -> None:
    library = ctypes.CDLL("libseccomp.so.2")
    library.seccomp_init.restype = ctypes.c_void_p
    rules = ctypes.c_void_p(library.seccomp_init(ALLOW))
    compares = (Compare * 2)(Compare(0, EQUAL, socket.AF_NETLINK), Compare(2, EQUAL, protocol))
    call = library.seccomp_syscall_resolve_name(b"socket")
    assert library.seccomp_rule_add_array(rules, ERRNO | error, call, 2, compares) == 0
    assert library.seccomp_load(rules) == 0


if __name__ == "__main__":
    refuse(int(sys.argv[1]), int(sys.argv[2]))
    os.execvp(sys.argv[3], sys.argv[3:])
