"""The queue of the blocking client is fair, keeps its limit and loses no turn."""

from __future__ import annotations

import signal
import sys
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from typing import Any

import pytest

from nova_kms.turns import Turns


def test_waiting_threads_are_not_overtaken() -> None:
    turns, order = Turns(1), []

    def take(number: int) -> None:
        assert turns.acquire(60)
        order.append(number)
        turns.release()

    assert turns.acquire(0)
    with ThreadPoolExecutor(5) as pool:
        for number in range(5):
            waiter = pool.submit(take, number)
            while len(turns._waiting) <= number and not waiter.done():
                time.sleep(0)
        turns.release()
        take(5)

    assert order == [0, 1, 2, 3, 4, 5]


def test_limit_holds_and_no_turn_is_lost_while_waits_time_out() -> None:
    turns, inside = Turns(3), threading.BoundedSemaphore(3)

    def compete(number: int) -> None:
        for _ in range(100):
            if turns.acquire(60 if number % 2 else 0):
                assert inside.acquire(blocking=False)
                inside.release()
                turns.release()
            else:
                assert number % 2 == 0

    interval = sys.getswitchinterval()
    sys.setswitchinterval(1e-6)
    try:
        with ThreadPoolExecutor(16) as pool:
            list(pool.map(compete, range(16)))
    finally:
        sys.setswitchinterval(interval)

    assert [turns.acquire(0) for _ in range(4)] == [True, True, True, False]


@pytest.mark.parametrize("turn_has_come", [False, True])
def test_interrupted_wait_loses_no_turn(turn_has_come: bool) -> None:
    turns = Turns(1)

    def interrupt(*received: Any) -> None:
        if turns._waiting:
            if turn_has_come:
                turns.release()
            raise InterruptedError

    assert turns.acquire(0)
    before = signal.signal(signal.SIGALRM, interrupt)
    signal.setitimer(signal.ITIMER_REAL, 0.05, 0.05)
    try:
        with pytest.raises(InterruptedError):
            turns.acquire(60)
    finally:
        signal.setitimer(signal.ITIMER_REAL, 0)
        signal.signal(signal.SIGALRM, before)
    if not turn_has_come:
        turns.release()

    assert [turns.acquire(0), turns.acquire(0)] == [True, False]
