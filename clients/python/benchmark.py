"""Compares the client's CPU time per call in a burst with that of eight calls at once.

Set the NOVA_KMS_CLIENT_* variables, for example those that `nova-kms dev` prints, then:

    python benchmark.py [--calls 2000] [--mode asyncio|threads]
"""

from __future__ import annotations

import argparse
import asyncio
import sys
import time
from concurrent.futures import ThreadPoolExecutor

from nova_kms import AsyncNovaKms, NovaKms, NovaKmsError

STEADY = 8
WARM_UP = 100
TIMEOUT = 120.0


async def with_tasks(calls: int, at_once: int) -> int:
    """Derives keys in ``at_once`` tasks and returns the number of failures."""
    async with AsyncNovaKms.configured() as kms:

        async def work(first: int) -> int:
            failures = 0
            for number in range(first, calls, at_once):
                try:
                    await kms.derive(f"burst/{number}", timeout=TIMEOUT)
                except NovaKmsError:  # noqa: PERF203
                    failures += 1
            return failures

        return sum(await asyncio.gather(*map(work, range(at_once))))


def with_threads(calls: int, at_once: int) -> int:
    """Derives keys in ``at_once`` threads and returns the number of failures."""
    with NovaKms.configured() as kms, ThreadPoolExecutor(at_once) as threads:
        futures = [threads.submit(kms.derive, f"burst/{n}", timeout=TIMEOUT) for n in range(calls)]
        return sum(future.exception() is not None for future in futures)


def measure(mode: str, calls: int, at_once: int) -> tuple[float, int]:
    """Prints and returns the CPU milliseconds per call, and the number of failures."""
    cpu, wall = time.process_time(), time.monotonic()
    is_async = mode == "asyncio"
    failures = asyncio.run(with_tasks(calls, at_once)) if is_async else with_threads(calls, at_once)
    per_call = (time.process_time() - cpu) * 1000 / calls
    print(
        f"{calls} calls, {at_once} at once: {per_call:.2f} ms of CPU per call, "
        f"{time.monotonic() - wall:.1f} s in all, {failures} failed"
    )
    return per_call, failures


def main() -> int:
    """Runs both measurements. The exit status is 1 if a call failed."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--calls", type=int, default=2000)
    parser.add_argument("--mode", choices=("asyncio", "threads"), default="asyncio")
    options = parser.parse_args()
    measure(options.mode, WARM_UP, STEADY)
    steady, failed_steady = measure(options.mode, options.calls, STEADY)
    burst, failed_in_burst = measure(options.mode, options.calls, options.calls)
    print(f"CPU per call, burst against steady: {burst / steady:.2f}")
    return 1 if failed_steady or failed_in_burst else 0


if __name__ == "__main__":
    sys.exit(main())
