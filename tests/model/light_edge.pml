/* The read leases of one run of a light edge, for the model checker spin. README.md says what is
 * left out, and how to run it.
 *
 * There are two leaders, and one revocation. The second leader is another voter, or the first one
 * after a restart. The first doesn't learn that it was replaced, but commits and confirms nothing
 * any more. A feed head is one bit: whether a check under it could still accept the key.
 */

#define LEASE 2                    /* ticks of the edge's clock, which may lose one meanwhile */
#define LEASE_AT_MOST (LEASE + 1)

/* Defining one of these names leaves out a part of the protocol. */
#ifndef EARLIER_LEASES_IGNORED
#define EARLIER_LEASES_IGNORED 0
#endif
#ifndef GRANT_WITHOUT_ROUND
#define GRANT_WITHOUT_ROUND 0
#endif
#ifndef HEAD_NOT_AWAITED
#define HEAD_NOT_AWAITED 0
#endif
#ifndef ENDED_RUN_DROPPED
#define ENDED_RUN_DROPPED 0
#endif
#ifndef ENDED_RUN_GRANTED
#define ENDED_RUN_GRANTED 0
#endif
#ifndef FORMER_WORKSPACE_IGNORED
#define FORMER_WORKSPACE_IGNORED 0
#endif
#ifndef RETURN_WHILE_ANSWERING
#define RETURN_WHILE_ANSWERING 0
#endif

#define MAX(a, b) ((a) > (b) -> (a) : (b))
#define LESS(left) left = (left > 0 -> left - 1 : 0)

bit leader;
bit has_returned;      /* the call that revoked the key */

/* The ledger, as each node shows it. */
bit started[2];
bit ended[2];          /* the run was forgotten, replaced, or removed with its group */
bit narrowed[2];       /* the group has lost the key's workspace */
bit revoked[2];
#define HEAD(l) (narrowed[l] || revoked[l])

/* Each node's books. */
byte below[2];         /* time left to the last lease for the old head */
byte pending[2];       /* the same for a lease that is asked for */
byte counts[2];        /* for how long an ended run still counts */
bit asked[2], confirmed[2];
bit is_safe[2];        /* the edge has confirmed the new head, or returned its lease */

/* The edge. */
bit shows, stops;
byte ask_left, lease_left;
bit granted[2];        /* for the old head and for the new one */
byte ran;              /* ticks since its clock lost one */

inline close_ask(l) {
    below[l] = MAX(below[l], pending[l]);
    pending[l] = 0; asked[l] = 0; confirmed[l] = 0
}

inline see_end(l) {
    ended[l] = 1;
    counts[l] = (ENDED_RUN_DROPPED -> 0 : LEASE_AT_MOST)
}

#define MAY_GRANT(l) (started[l] && (!ended[l] || ENDED_RUN_GRANTED))
#define MUST_WAIT(l) (started[l] && !is_safe[l] && below[l] + pending[l] > 0 &&                  \
                      (!ended[l] || counts[l] > 0) && !(narrowed[l] && FORMER_WORKSPACE_IGNORED))

/* In order: it hears an ask; a majority confirms it; it grants; it hears that the edge is safe; it
 * answers the revocation. A slow edge, or one with a replaced token, is simply never granted. */
#define NODE(l)                                                                                  \
    :: d_step { l <= leader && ask_left > 0 && !asked[l] && MAY_GRANT(l) ->                      \
        asked[l] = 1; pending[l] = (HEAD(l) -> 0 : LEASE_AT_MOST) }                              \
    :: d_step { asked[l] && (l == leader || GRANT_WITHOUT_ROUND) -> confirmed[l] = 1 }           \
    :: d_step { confirmed[l] && MAY_GRANT(l) ->                                                  \
        granted[HEAD(l)] = 1; pending[l] = (HEAD(l) -> 0 : pending[l]); close_ask(l) }           \
    :: d_step { l <= leader && (shows || stops) -> is_safe[l] = 1 }                              \
    :: d_step { revoked[l] && !MUST_WAIT(l) -> has_returned = 1 }

active proctype fleet() {
    ran = LEASE;
    do
    NODE(0) NODE(1)

    :: started[leader] = 1
    :: narrowed[leader] = 1
    :: revoked[leader] = 1
    :: d_step { started[leader] && !ended[leader] -> see_end(leader) }

    /* The second leader sees the run's end at any time before it decides anything. */
    :: d_step { ended[0] && !ended[1] -> see_end(1) }
    :: d_step { leader == 0 && ended[1] == ended[0] ->
        leader = 1; started[1] = started[0]; narrowed[1] = narrowed[0]; revoked[1] = revoked[0];
        below[1] = (EARLIER_LEASES_IGNORED -> 0 : LEASE_AT_MOST) }

    :: atomic {
        LESS(below[0]); LESS(below[1]); LESS(pending[0]); LESS(pending[1]);
        LESS(counts[0]); LESS(counts[1]);
        if
        :: ran == LEASE -> ran = 0
        :: true -> ran = (ran < LEASE -> ran + 1 : LEASE); LESS(ask_left); LESS(lease_left)
        fi }

    /* The edge asks, takes a lease, receives the feed from any voter, or stops. */
    :: d_step { !stops ->
        ask_left = LEASE; granted[0] = 0; granted[1] = 0; close_ask(0); close_ask(1) }
    :: d_step { !stops && (granted[0] || granted[1] && (shows || HEAD_NOT_AWAITED)) ->
        lease_left = MAX(lease_left, ask_left) }
    :: d_step { revoked[leader] -> shows = 1 }
    :: d_step { stops = 1; lease_left = (RETURN_WHILE_ANSWERING -> lease_left : 0) }

    :: d_step { has_returned && lease_left > 0 -> assert(shows) }
    od
}
