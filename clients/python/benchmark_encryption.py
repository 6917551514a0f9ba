"""Compares the time of ``encrypt`` and ``decrypt`` with and without an erasable key.

    nova-kms dev --port 0 -- python benchmark_encryption.py [--seconds 40]

One caller encrypts and decrypts 1 KiB. The variants take turns in every order, so that they meet
the same node and machine. The first half of the time warms the node up, and is not counted.
"""

from __future__ import annotations

import argparse
import itertools
import statistics
import time
from collections import defaultdict

from nova_kms import NovaKms

KEY = "benchmark"
VARIANTS = [("plain", None), ("erasable key", KEY)]
DATA = bytes(1024)


def measure(kms: NovaKms, seconds: float) -> dict[tuple[str, str], list[float]]:
    """Returns the seconds of each call, by its method and variant."""
    times = defaultdict(list)
    end = time.monotonic() + seconds
    while time.monotonic() < end:
        for variant, key in itertools.chain(*itertools.permutations(VARIANTS)):
            start = time.perf_counter()
            ciphertext = kms.encrypt(DATA, erasable_key=key)
            between = time.perf_counter()
            kms.decrypt(ciphertext, erasable_key=key)
            times["decrypt", variant].append(time.perf_counter() - between)
            times["encrypt", variant].append(between - start)
    return times


def main() -> None:
    """Prints the medians, and their ratios to the calls without an erasable key."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--seconds", type=float, default=40)
    half = parser.parse_args().seconds / 2
    with NovaKms.configured() as kms:
        kms.create_erasable_key(KEY)
        measure(kms, half)
        times = measure(kms, half)
    for (method, variant), calls in sorted(times.items()):
        median = statistics.median(calls)
        ratio = median / statistics.median(times[method, "plain"])
        print(f"{method}, {variant}: {median * 1000:.2f} ms, ratio {ratio:.2f}, {len(calls)} calls")


if __name__ == "__main__":
    main()
