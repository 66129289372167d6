"""Passes frames between two TAP devices after a delay, until standard input ends.

Usage: slow_link.py TAP TAP MILLISECONDS
"""

import collections
import fcntl
import os
import select
import struct
import sys
import time

TUNSETIFF = 0x400454CA
TAP_WITHOUT_HEADER = 0x0002 | 0x1000
LONGEST_FRAME = 65536


def attach(name: str) -> int:
    """Return a descriptor for the frames of an existing device."""
    device = os.open("/dev/net/tun", os.O_RDWR)
    fcntl.ioctl(device, TUNSETIFF, struct.pack("16sH", name.encode(), TAP_WITHOUT_HEADER))
    return device


def relay(first: int, second: int, delay: float) -> None:
    """Pass frames both ways, each after the delay in seconds."""
    waiting: collections.deque[tuple[float, int, bytes]] = collections.deque()
    while True:
        timeout = max(0.0, waiting[0][0] - time.monotonic()) if waiting else None
        for ready in select.select([first, second, 0], [], [], timeout)[0]:
            if ready == 0:
                return
            target = second if ready == first else first
            waiting.append((time.monotonic() + delay, target, os.read(ready, LONGEST_FRAME)))
        while waiting and waiting[0][0] <= time.monotonic():
            _, target, frame = waiting.popleft()
            os.write(target, frame)


if __name__ == "__main__":
    relay(attach(sys.argv[1]), attach(sys.argv[2]), int(sys.argv[3]) / 1000)
