"""Compares the client's CPU time per call in a burst with that of eight calls at once.

Set the NOVA_KMS_CLIENT_* variables, for example those that `nova-kms dev` prints, then:

    python benchmark.py [--calls 2000] [--mode asyncio|threads]

It measures the CPU time of the whole process. Threads are started first and released together, and
the first figure covers the time from their release until the last call has returned. The second
figure adds starting and ending the threads, which is the app's work and not the client's.
"""

from __future__ import annotations

import argparse
import asyncio
import os
import sys
import threading
import time
from typing import NamedTuple

from nova_kms import AsyncNovaKms, NovaKms, NovaKmsError

STEADY = 8
WARM_UP = 100
TIMEOUT = 120.0


class Run(NamedTuple):
    """The CPU seconds of the calls, those with the threads' start and end, and the failures."""

    calls: float
    with_threads: float
    failures: int


async def with_tasks(calls: int, at_once: int) -> Run:
    """Derives keys in ``at_once`` tasks. Their creation is part of both figures."""
    async with AsyncNovaKms.configured() as kms:

        async def work(first: int) -> int:
            successes = 0
            for number in range(first, calls, at_once):
                try:
                    await kms.derive(f"burst/{number}", timeout=TIMEOUT)
                    successes += 1
                except NovaKmsError as e:
                    print(e, file=sys.stderr)
            return successes

        start = time.process_time()
        successes = sum(await asyncio.gather(*map(work, range(at_once))))
        cpu = time.process_time() - start
    return Run(cpu, cpu, calls - successes)


def with_threads(calls: int, at_once: int) -> Run:
    """Derives keys in ``at_once`` threads."""
    begin, all_returned = threading.Event(), threading.Event()
    # Finished threads wait on a pipe. On Linux, threads that wait on locks slow down other locks.
    end_read, end_write = os.pipe()
    succeeded: list[int] = []
    returned: list[int] = []

    def work(kms: NovaKms, first: int) -> None:
        begin.wait()
        try:
            for number in range(first, calls, at_once):
                try:
                    kms.derive(f"burst/{number}", timeout=TIMEOUT)
                    succeeded.append(number)
                except NovaKmsError as e:
                    print(e, file=sys.stderr)
        finally:
            returned.append(first)
            if len(returned) == at_once:
                all_returned.set()
        os.read(end_read, 1)

    with NovaKms.configured() as kms:
        before_threads = time.process_time()
        threads = [
            threading.Thread(target=work, args=(kms, n), daemon=True) for n in range(at_once)
        ]
        for thread in threads:
            thread.start()
        before_calls = time.process_time()
        begin.set()
        all_returned.wait()
        cpu = time.process_time() - before_calls
        os.close(end_write)
        for thread in threads:
            thread.join()
        os.close(end_read)
        return Run(cpu, time.process_time() - before_threads, calls - len(succeeded))


def measure(mode: str, calls: int, at_once: int) -> Run:
    """Prints and returns one measurement."""
    start = time.monotonic()
    is_async = mode == "asyncio"
    run = asyncio.run(with_tasks(calls, at_once)) if is_async else with_threads(calls, at_once)
    print(
        f"{calls} calls, {at_once} at once: {run.calls * 1000 / calls:.2f} ms of CPU per call, "
        f"{time.monotonic() - start:.1f} s in all, {run.failures} failed"
    )
    return run


def main() -> int:
    """Runs both measurements. The exit status is 1 if a call failed."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--calls", type=int, default=2000)
    parser.add_argument("--mode", choices=("asyncio", "threads"), default="asyncio")
    options = parser.parse_args()
    measure(options.mode, WARM_UP, STEADY)
    steady = measure(options.mode, options.calls, STEADY)
    burst = measure(options.mode, options.calls, options.calls)
    print(f"CPU per call, burst against steady: {burst.calls / steady.calls:.2f}")
    if options.mode == "threads":
        ratio = burst.with_threads / steady.with_threads
        print(f"The same, including the start and end of the threads: {ratio:.2f}")
    return 1 if steady.failures or burst.failures else 0


if __name__ == "__main__":
    sys.exit(main())
