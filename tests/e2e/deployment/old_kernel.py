# SPDX-License-Identifier: MIT
"""usage: old_kernel.py PROGRAM [ARGUMENT …]     Becomes PROGRAM, for which the system calls that Linux 3.17 lacks fail with ENOSYS.

New calls get higher numbers. Newer flags of old calls still work. It needs root."""
import ctypes
import errno
import os
import platform
import signal
import struct
import sys

NEWEST_CALL = {"x86_64": 320, "aarch64": 279}[platform.machine()]  # kexec_file_load, memfd_create
LOAD, JUMP_IF_GREATER, RETURN = 0x20, 0x25, 0x06
FAIL, ALLOW = 0x50000, 0x7FFF0000
PR_SET_SECCOMP, SECCOMP_MODE_FILTER = 22, 2

rules = [(LOAD, 0, 0, 0), (JUMP_IF_GREATER, 0, 1, NEWEST_CALL), (RETURN, 0, 0, FAIL | errno.ENOSYS), (RETURN, 0, 0, ALLOW)]
code = ctypes.create_string_buffer(b"".join(struct.pack("HBBI", *rule) for rule in rules))
if ctypes.CDLL(None).prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, struct.pack("HP", len(rules), ctypes.addressof(code))):
    sys.exit("old_kernel.py: the kernel rejects the filter")
signal.signal(signal.SIGPIPE, signal.SIG_DFL)  # Python ignores it, and PROGRAM would inherit that
os.execv(sys.argv[1], sys.argv[1:])
