"""The judges of recorded calls, judged: good ones pass, and in each bad one the fault is found."""

import collections
import itertools
import random
import threading
import time
import unittest

from harness.budget import SEED

from cluster.history_checks import late_checks, longest_without_leader
from cluster.linearizable import NEVER, follow_register, order_of

Call = collections.namedtuple("Call", "begin end asked answer")
START = (1, "a")


def write(begin, end, value, answer, wanted=None):
    return Call(begin, end, ("write", value, wanted), answer)


def read(begin, end, *answer):
    return Call(begin, end, ("read",), answer)


class Histories(unittest.TestCase):
    def good(self, *calls):
        order = order_of(calls, follow_register, START)
        self.assertIsNotNone(order)
        for before, after in itertools.combinations(order, 2):
            self.assertLess(before.begin, after.end, "the order turns time round")

    def bad(self, *calls):
        self.assertIsNone(order_of(calls, follow_register, START))

    def test_one_call_after_the_other_sees_what_was_before(self):
        self.good()
        self.good(read(0, 1, 1, "a"), write(2, 3, "b", (2, "b")), read(4, 5, 2, "b"))

    def test_an_old_value_after_the_answer_to_a_write_is_found(self):
        self.bad(write(0, 1, "b", (2, "b")), read(2, 3, 1, "a"))

    def test_a_read_beside_a_write_may_see_either(self):
        for seen in ((1, "a"), (2, "b")):
            self.good(write(0, 9, "b", (2, "b")), read(2, 3, *seen))

    def test_what_one_reader_saw_no_later_one_may_miss(self):
        self.bad(write(0, 9, "b", (2, "b")), read(1, 2, 2, "b"), read(3, 4, 1, "a"))

    def test_a_write_that_is_lost_is_found(self):
        self.bad(write(0, 1, "b", (2, "b")), write(2, 3, "c", (2, "c")))

    def test_a_write_that_was_done_twice_is_found(self):
        self.bad(write(0, 1, "b", (2, "b")), read(2, 3, 3, "b"))

    def test_what_nobody_knows_may_come_at_once_later_or_never(self):
        unknown = write(0, NEVER, "b", None)
        self.good(unknown, read(1, 2, 1, "a"))
        self.good(unknown, read(1, 2, 2, "b"))
        self.good(unknown, read(1, 2, 1, "a"), read(3, 4, 2, "b"))
        self.good(unknown, write(1, 2, "c", (2, "c")), read(3, 4, 3, "b"))

    def test_what_nobody_knows_comes_only_once_and_does_not_go_again(self):
        unknown = write(0, NEVER, "b", None)
        self.bad(unknown, read(1, 2, 2, "b"), read(3, 4, 1, "a"))
        self.bad(unknown, write(1, 2, "c", (3, "c")), read(3, 4, 4, "b"))

    def test_what_nobody_knows_does_not_come_before_it_was_asked(self):
        self.bad(read(0, 1, 2, "b"), write(2, NEVER, "b", None))

    def test_a_condition_holds_for_its_revision_alone(self):
        self.good(write(0, 1, "b", (2, "b"), 1), write(2, 3, "c", "refused", 1))
        self.bad(write(0, 1, "b", (2, "b")), write(2, 3, "c", (3, "c"), 1))
        self.bad(write(0, 1, "b", "refused", 1))
        self.good(write(0, 9, "b", "refused", 1), write(1, 8, "c", (2, "c")))

    def test_two_that_both_won_the_same_revision_are_found(self):
        self.bad(write(0, 9, "b", (2, "b"), 1), write(0, 9, "c", (2, "c"), 1))


Check = collections.namedtuple("Check", "begin end answer outcome")


def check(begin, end, code):
    return Check(begin, end, {"code": code}, "done")


class LateChecks(unittest.TestCase):
    """A key is suspended at seq 5, resumed at 7 and revoked at 9: asked for at 10, 20 and 30."""

    life = [(0, "valid", 0), (5, "suspended", 10), (7, "valid", 20), (9, "revoked", 30)]
    changes = [(12, 5), (32, 9)]  # a resumption promises nothing of the other nodes

    def late(self, *checks):
        return late_checks(self.life, self.changes, checks)

    def test_accepted_after_the_revocation_was_answered_is_late(self):
        late = check(33, 34, "valid")
        self.assertEqual(self.late(check(33, 34, "revoked"), late), [late])

    def test_until_the_answer_either_is_good(self):
        self.assertEqual(self.late(check(31, 40, "valid"), check(31, 40, "revoked")), [])

    def test_a_suspension_is_known_until_the_resumption_was_asked_for(self):
        late, good = check(13, 19, "valid"), check(13, 21, "valid")
        self.assertEqual(self.late(late, good, check(25, 26, "suspended")), [late])

    def test_what_nobody_has_asked_for_yet_is_not_known(self):
        early = check(1, 2, "suspended")
        self.assertEqual(self.late(early), [early])

    def test_an_answer_that_names_a_later_event_of_others_means_the_same_state(self):
        changes = [(32, 15)]  # the revocation was found done already
        self.assertEqual(late_checks(self.life, changes, [check(33, 34, "revoked")]), [])
        self.assertEqual(len(late_checks(self.life, changes, [check(33, 34, "valid")])), 1)

    def test_the_time_without_a_leader_is_that_between_two_answers_of_one(self):
        spends = [check(0, 1, ""), check(5, 9, ""), check(1, 2, ""), check(2, 3, "")]
        self.assertEqual(longest_without_leader(spends), 6)


class Register:
    """A ledger of one value on two nodes. The second hears of each write; a stale one too late."""

    def __init__(self, is_stale):
        self.lock, self.is_stale = threading.Lock(), is_stale
        self.state = self.shown = START

    def write(self, value):
        with self.lock:
            if self.is_stale:
                self.shown = self.state
            self.state = (self.state[0] + 1, value)
            if not self.is_stale:
                self.shown = self.state
            return self.state

    def read(self):
        with self.lock:
            return self.shown


class Recorded(unittest.TestCase):
    """Calls of several threads, recorded as those to a cluster are."""

    def record(self, is_stale, threads=4, rounds=60):
        register, calls = Register(is_stale), []
        gate = threading.Barrier(threads)

        def ask(number):
            choice = random.Random(f"{SEED} {number}")
            gate.wait()
            for n in range(rounds):
                value = f"{number}-{n}"
                asked = choice.choice([("write", value, None), ("read",)])
                begin = time.monotonic()
                answer = register.write(value) if asked[0] == "write" else register.read()
                calls.append(Call(begin, time.monotonic(), asked, answer))

        workers = [threading.Thread(target=ask, args=(n,)) for n in range(threads)]
        for worker in workers:
            worker.start()
        for worker in workers:
            worker.join()
        return calls

    def test_a_node_that_is_up_to_date_passes(self):
        self.assertIsNotNone(order_of(self.record(is_stale=False), follow_register, START))

    def test_a_node_that_serves_an_old_answer_is_found(self):
        self.assertIsNone(order_of(self.record(is_stale=True), follow_register, START))
