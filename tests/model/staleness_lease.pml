/* The lease protocol, for the model checker spin. README.md says what is left out, and how to run it.
 *
 * Three voters, and one change. One of them, `holder`, answers checks; leases of the others could only
 * make the change wait. An index is one bit: whether the change is in it. Each branch of the loop is a
 * step of one node or two, and any other may come in between, time as well: so a message may be late,
 * lost or come twice, and a thread or a machine may stand still anywhere.
 */

#ifndef LEADERS
#define LEADERS 2  /* one after the other, each in a term of its own */
#endif
#define LEASE 2    /* ticks of the holder's clock, which may stand still for one tick meanwhile */

#ifdef NO_ALLOWANCE_FOR_CLOCKS
#define LEASE_AT_MOST LEASE
#else
#define LEASE_AT_MOST (LEASE + 1)
#endif

#ifdef NEW_LEADER_DOES_NOT_WAIT
#define EARLIER_LEASES 0
#else
#define EARLIER_LEASES LEASE_AT_MOST
#endif

#ifdef REMOVED_NODE_FORGOTTEN
#define COUNTS(l) (!knows_removal[l])
#else
#define COUNTS(l) true
#endif

#ifdef OLD_LEADER_FORGETS
#define REMEMBERS(l) false
#else
#define REMEMBERS(l) is_done[l]  /* else nobody will ask */
#endif

/* Before that, what a leader has applied may lack a change that an earlier leader has answered. */
#ifdef GRANT_BEFORE_OWN_ENTRY
#define MAY_GRANT(l) true
#else
#define MAY_GRANT(l) own_applied[l]
#endif

/* The least index of a grant: what the leader has applied. But a node that has restarted may have said
 * that it shows more than that, and have lost it. It gets at least what was committed at its first ask. */
#ifdef RESTART_IGNORED
#define LEAST_INDEX(l) shows[l]
#else
#define LEAST_INDEX(l) (shows[l] || has_restarted && l != holder && stores[l])
#endif

#if defined(LEASE_AFTER_LOOK_UP) || defined(LEASE_NOT_CHECKED)
#define MAY_BEGIN true
#else
#define MAY_BEGIN (lease_left > 0)  /* else it is refused */
#endif

#define no 0
#define asked 1
#define in_round 2

#define MAX(a, b) ((a) > (b) -> (a) : (b))
#define LESS(left) left = (left > 0 -> left - 1 : 0)

byte holder;

/* Of each node. */
byte newest_term;
byte promised[3];        /* the newest term that it knows of */
byte leads[3];           /* the term in which it believes to lead, or 0 */
bit own_applied[3];      /* it leads, and has applied an entry of its own term */
bit stores[3];           /* the change is in its log, and in its commit index if own_applied */
bit shows[3];            /* the change is applied; for one that leads, or is the holder */
bit knows_removal[3];    /* the holder is no member any more */
bit committed;           /* the change is */

/* What a leader has in its book about the holder. */
byte below[3];           /* time left to its last lease for an index without the change */
byte pending[3];         /* the same of one that is asked for, if it may become such a one */
byte wants[3];
bit has_change[3];       /* the index of the round that it waits for */
bit was_told[3];         /* that it shows the change */
bit is_done[3];          /* it has committed the change, and somebody is about to ask */
bit waits[3];            /* it will say that the change is known everywhere */
bit answered;            /* it was said */

/* The holder's side. */
byte ask_left;           /* time left to a lease that began with its last ask */
byte lease_left;
bit granted, granted_with_change;  /* what it has asked for last */
bit has_restarted;       /* after it showed the change */
byte ran;                /* ticks since its clock stood still */

/* One check: how long it may go on, and whether it saw a state that lacks what was answered. */
bit checks, saw_too_little;
byte check_left;

/* No grant is on its way, and none will come; but some may have been sent. */
inline forget_ask(l) {
    below[l] = MAX(below[l], pending[l]);
    pending[l] = 0; wants[l] = no; has_change[l] = 0
}

inline grant(l) {
    if
    :: has_change[l] ->
        pending[l] = 0;
        granted_with_change = (lease_left < ask_left)
    :: else -> granted = (lease_left < ask_left)
    fi;
    forget_ask(l)
}

inline hear_of_term(n, term) {
    if
    :: leads[n] != 0 && leads[n] < term ->
        leads[n] = 0; own_applied[n] = 0; shows[n] = (n == holder && shows[n]);
        forget_ask(n);
        below[n] = (waits[n] || REMEMBERS(n) -> below[n] : 0)
    :: else
    fi;
    promised[n] = MAX(promised[n], term)
}

inline take_ask(l) {
    wants[l] = asked;
    pending[l] = (shows[l] || answered || l == holder -> 0 : LEASE_AT_MOST);
#ifdef ROUND_BEFORE_RECEIPT
    if
    :: own_applied[l] -> has_change[l] = LEAST_INDEX(l); grant(l)
    :: else
    fi
#endif
}

inline say_known_everywhere() {
    answered = 1;
    below[0] = 0; below[1] = 0; below[2] = 0; pending[0] = 0; pending[1] = 0; pending[2] = 0;
    was_told[0] = 0; was_told[1] = 0; was_told[2] = 0; waits[0] = 0; waits[1] = 0; waits[2] = 0;
    is_done[0] = 0; is_done[1] = 0; is_done[2] = 0
}

#define IS_MEMBER(n, l) (n != holder || !knows_removal[l])
#define FOLLOWS(v, l) (leads[l] != 0 && promised[v] <= leads[l] && IS_MEMBER(v, l))

/* What l does with the consent of v: the two are a majority of three voters, and of two. In order:
 * l is elected; it commits and applies an entry of its own term; the change; the removal; v confirms
 * the round that l has begun, whose grant may have any index up to the commit index. */
#define PAIR(l, v)                                                                              \
    :: atomic { newest_term < LEADERS && leads[l] == 0 && IS_MEMBER(l, l) && IS_MEMBER(v, l) && \
                stores[v] <= stores[l] && knows_removal[v] <= knows_removal[l] ->               \
        assert(!committed || stores[l]);                                                        \
        newest_term++;                                                                          \
        hear_of_term(v, newest_term);                                                           \
        promised[l] = newest_term; leads[l] = newest_term; waits[l] = 0; is_done[l] = 0;        \
        below[l] = (answered || l == holder -> 0 : EARLIER_LEASES) }                            \
    :: atomic { FOLLOWS(v, l) && !own_applied[l] ->                                             \
        hear_of_term(v, leads[l]);                                                              \
        own_applied[l] = 1; stores[v] = stores[l]; knows_removal[v] = knows_removal[l];         \
        shows[l] = stores[l]; is_done[l] = shows[l] && !answered }                              \
    :: atomic { FOLLOWS(v, l) && own_applied[l] && !committed ->                                \
        hear_of_term(v, leads[l]);                                                              \
        committed = 1; stores[l] = 1; stores[v] = 1; knows_removal[v] = knows_removal[l] }      \
    :: atomic { FOLLOWS(v, l) && own_applied[l] && !knows_removal[l] && l != holder ->          \
        hear_of_term(v, leads[l]);                                                              \
        knows_removal[l] = 1; knows_removal[v] = 1; stores[v] = stores[l];                      \
        pending[l] = 0; forget_ask(l) }                                                         \
    :: atomic { FOLLOWS(v, l) && wants[l] == in_round ->                                        \
        hear_of_term(v, leads[l]);                                                              \
        if :: has_change[l] = stores[l] :: skip fi;                                             \
        grant(l) }

/* What l does alone. In order: it applies the change, which a removed node does not hear of; it is asked
 * whether that is known everywhere, perhaps after it was deposed; it is asked for a lease; it begins a
 * round; it is told that the holder shows the change; it answers. */
#define NODE(l)                                                                                 \
    :: atomic { committed && !shows[l] && (stores[l] && own_applied[l] ||                       \
                l == holder && leads[l] == 0 && !is_removed) ->                                 \
        stores[l] = 1; shows[l] = 1; is_done[l] = own_applied[l] && !answered }                 \
    :: atomic { is_done[l] -> is_done[l] = 0; waits[l] = 1 }                                    \
    :: atomic { ask_left > 0 && leads[l] != 0 && wants[l] == no && IS_MEMBER(holder, l) ->      \
        take_ask(l) }                                                                           \
    :: atomic { MAY_GRANT(l) && wants[l] == asked ->                                            \
        wants[l] = in_round; has_change[l] = LEAST_INDEX(l) }                                   \
    :: atomic { shows[holder] && !was_told[l] && !answered && l != holder -> was_told[l] = 1 }  \
    :: atomic { waits[l] && (l == holder || was_told[l] || below[l] + pending[l] == 0 ||        \
                             !COUNTS(l)) ->                                                     \
        say_known_everywhere() }

#define is_removed (knows_removal[0] || knows_removal[1] || knows_removal[2])

active proctype cluster() {
    /* The first leader, or one of the others, who are alike. */
    if
    :: holder = 0
    :: holder = 1
    fi;
    newest_term = 1; promised[0] = 1; promised[1] = 1; promised[2] = 1;
    leads[0] = 1; own_applied[0] = 1;
    ran = LEASE;

    do
    PAIR(0, 1) PAIR(0, 2) PAIR(1, 0) PAIR(1, 2) PAIR(2, 0) PAIR(2, 1)
    NODE(0) NODE(1) NODE(2)

    /* Time goes on; for the holder perhaps not. */
    :: atomic {
        LESS(below[0]); LESS(below[1]); LESS(below[2]);
        LESS(pending[0]); LESS(pending[1]); LESS(pending[2]);
        if
        :: ran == LEASE -> ran = 0
        :: true ->
            ran = (ran < LEASE -> ran + 1 : LEASE);
            LESS(ask_left); LESS(lease_left);
#ifndef CLOCK_BEFORE_LOOK_UP
            LESS(check_left);
#endif
            if
            :: ask_left == 0 -> granted = 0; granted_with_change = 0
            :: else
            fi
        fi }

    /* The holder asks for a lease; it has one when it shows what that was granted for. */
    :: atomic { ask_left < LEASE ->
        ask_left = LEASE; granted = 0; granted_with_change = 0;
        forget_ask(0); forget_ask(1); forget_ask(2) }
    :: atomic { granted || granted_with_change && shows[holder] ->
        lease_left = ask_left; granted = 0; granted_with_change = 0 }

    /* It crashes, and shows less than it had said. */
    :: atomic { leads[holder] == 0 && shows[holder] ->
        shows[holder] = 0; has_restarted = 1; waits[holder] = 0; is_done[holder] = 0;
        ask_left = 0; lease_left = 0; granted = 0; granted_with_change = 0;
        checks = 0; saw_too_little = 0; check_left = 0 }

    /* A check: the lease, the look-up, the clock. */
    :: atomic { !checks && MAY_BEGIN -> checks = 1; check_left = lease_left }
    :: atomic { checks && !saw_too_little ->
        if
        :: answered && !shows[holder] -> saw_too_little = 1
        :: else -> checks = 0; check_left = 0
        fi }
    :: atomic { saw_too_little ->
#ifdef LEASE_AFTER_LOOK_UP
        check_left = lease_left;
#endif
#ifdef LEASE_NOT_CHECKED
        check_left = 1;
#endif
        assert(check_left == 0);
        checks = 0; saw_too_little = 0 }
    od
}
