#!/usr/bin/env bash
# libnftables 1.0.6 (Debian 12), Linux 7.3: a transaction that deletes something returns at once, and nft_ctx_free() pays for it.
#
# Expected: freeing a context takes microseconds, whatever was done with it. Seen: after a deletion it takes 10 to 30 ms, all of them in close(2) of the
# netlink socket, where the kernel waits until the deleted objects are destroyed. A program that makes a context for each transaction, under one lock,
# gets no more than some 50 deletions a second, even in different namespaces.
# It needs root, python3 and libnftables1, and works in a network namespace that it makes.
set -euo pipefail
dpkg-query --show --showformat='libnftables ${Version}\n' libnftables1
unshare --net python3 - <<'PYTHON'
import ctypes, statistics, sys, time

library = ctypes.CDLL("libnftables.so.1")
library.nft_ctx_new.restype = ctypes.c_void_p
library.nft_ctx_free.argtypes = [ctypes.c_void_p]
library.nft_run_cmd_from_buffer.argtypes = [ctypes.c_void_p, ctypes.c_char_p]

def free_after(command):
    context = library.nft_ctx_new(0)
    if library.nft_run_cmd_from_buffer(context, command.encode()) != 0:
        sys.exit(f"nft refuses: {command}")
    began = time.perf_counter()
    library.nft_ctx_free(context)
    return (time.perf_counter() - began) * 1000

rounds = [(free_after("add table ip t"), free_after("delete table ip t")) for _ in range(21)]
added, deleted = map(statistics.median, zip(*rounds))
print(f"nft_ctx_free: {added:.2f} ms after an addition, {deleted:.2f} ms after a deletion")
sys.exit(deleted < 20 * added)
PYTHON
