"""Reserves ports of the loopback address for the scripts among the tests, as FreePort does for those in Java.

A port that is merely free now can be taken before its server has started, or while that restarts. So a process takes its
ports only from blocks whose first port it has bound, which the kernel grants to one process at a time. The blocks are
below the ports of outgoing connections.

As a program, it prints the first of BLOCK - 1 consecutive ports, and keeps them reserved until the reader closes the pipe.
"""
import random
import select
import socket
import sys
import threading

FIRST, END, BLOCK = 22000, 32000, 25

_lock = threading.Lock()
_guards = []
_unused = []


def is_free(port):
    with socket.socket() as tcp, socket.socket(type=socket.SOCK_DGRAM) as udp:
        tcp.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        try:
            tcp.bind(("127.0.0.1", port))
            udp.bind(("127.0.0.1", port))
            return True
        except OSError:
            return False


def _reserve_block():
    bases = list(range(FIRST, END, BLOCK))
    random.shuffle(bases)
    for base in bases:
        try:
            _guards.append(socket.create_server(("127.0.0.1", base)))
        except OSError:
            continue
        block = range(base + 1, base + BLOCK)
        if all(map(is_free, block)):
            return block
        _guards.pop().close()
    raise OSError(f"no free ports from {FIRST} to {END}")


def reserve(count):
    """Returns ports for TCP and UDP that no other test gets until they are released or this process ends."""
    with _lock:
        while len(_unused) < count:
            _unused.extend(_reserve_block())
        return [_unused.pop(0) for _ in range(count)]


def release(ports):
    """Lets this process use the ports again, except those of a server that has not ended yet."""
    with _lock:
        _unused.extend(filter(is_free, ports))


if __name__ == "__main__":
    sys.stdout.write(f"{_reserve_block()[0]}\n")
    sys.stdout.flush()
    closing = select.poll()
    closing.register(sys.stdout, select.POLLERR | select.POLLHUP)
    closing.poll()
