"""Whether calls that ran at once can be put in one order that explains every answer.

The order may not turn two calls round of which one had ended before the other began. It is looked
for as Wing and Gong do, with Lowe's memory of what was tried: the same calls done, the same state.
"""

import math

NEVER = math.inf  # the end of a call whose answer nobody knows: it may take effect later, or never


def order_of(calls, follow, state):
    """One order of `calls` that explains them, or None if there is none.

    Each call has `begin` and `end`. `follow(state, call)` is the state after the call, or None if
    it can't have been answered like this in that state.
    """
    calls = sorted(calls, key=lambda call: call.begin)
    answered = sum(1 << n for n, call in enumerate(calls) if call.end != NEVER)
    tried = {(0, state)}
    path = [(0, state, _next_ones(calls, 0))]
    order = []
    while path:
        done, state, next_ones = path[-1]
        if done & answered == answered:
            return order
        for number in next_ones:
            after = follow(state, calls[number])
            place = (done | 1 << number, after)
            if after is not None and place not in tried:
                tried.add(place)
                path.append((*place, _next_ones(calls, place[0])))
                order.append(calls[number])
                break
        else:
            path.pop()
            if order:
                order.pop()
    return None


def _next_ones(calls, done):
    """The calls, not done yet, before which no other one had ended; those with an answer first."""
    first_end, unknown = NEVER, []
    candidates = []
    number = (~done & (done + 1)).bit_length() - 1  # the first that is not done
    while number < len(calls) and calls[number].begin <= first_end:
        call = calls[number]
        if not done >> number & 1:
            (unknown if call.end == NEVER else candidates).append(number)
            first_end = min(first_end, call.end)
        number += 1
    return iter([n for n in candidates + unknown if calls[n].begin <= first_end])


def follow_register(state, call):
    """A value with a revision, which grows by one at each write.

    A call's `asked` is ("write", value, the revision that it is for, or None) or ("read",). Its
    `answer` is the (revision, value) after it; "refused", where the revision was another one; or
    None, if nobody knows.
    """
    revision, _ = state
    if call.asked[0] == "read":
        return state if call.answer == state else None
    _, value, wanted = call.asked
    if call.answer == "refused":
        return state if wanted not in (None, revision) else None
    if wanted not in (None, revision):
        return None
    after = (revision + 1, value)
    return after if call.answer in (None, after) else None
