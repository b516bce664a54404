#pragma once
/*
 * The Raft engine: consensus as a machine that does nothing by itself. It has no thread, no clock and
 * no I/O. Whoever stands above it knows this header and nothing of what is behind it (etcd's
 * raft.RawNode with AsyncStorageWrites, in Go).
 *
 * Ticks, messages and proposals go in at any time. The caller runs three things side by side:
 *   - Output: engine_take_output gives messages, which may all leave at once, and answers to reads.
 *   - One write: engine_take_ready gives what is to be stored and applied. The caller stores snapshot,
 *     hard state, entries and the effect of the committed entry in one write, and calls engine_advance.
 *     Only then is there another ready. A crash must leave a prefix of these writes.
 *   - One sync: engine_synced says up to which ready the disk is durable. Until then the engine holds
 *     back each message that promises something about the disk, and doesn't count its own copy.
 *
 * Threads: calls for one engine come from one thread at a time; different engines are independent. Who
 * calls often does so in engine_run.
 * Memory: what is passed in is copied before the call returns. What a ready or an output points to
 * belongs to the engine, and lasts until the next of either is taken.
 * Units: time in ticks, whatever the caller makes of them; sizes in bytes. Node ids and indexes are
 * from 1 on; 0 is none.
 * Faults: the library panics where its invariants are broken, such as by a disk that lost what was
 * acknowledged. That is caught here: the call, and every later one, answers engine_broken, and
 * engine_failure says why. Nothing may be concluded from a broken engine; the process should end.
 */
#include <stddef.h>
#include <stdint.h>

#ifdef __cplusplus
extern "C" {
#endif

/* Voters and learners together. */
#define ENGINE_MEMBERS_MAX 128
#define ENGINE_READ_CONTEXT_BYTES_MAX 64

enum {
    engine_done = 0,
    engine_not_leader = 1, /* the call is for a leader */
    engine_no_leader = 2,  /* nobody to ask */
    engine_busy = 3,       /* too much is uncommitted, leadership moves, or a change is under way */
    engine_refused = 4,    /* an argument is against the contract */
    engine_broken = 5,
};

enum { engine_follower = 0, engine_candidate = 1, engine_leader = 2, engine_pre_candidate = 3 };
enum { engine_entry_normal = 0, engine_entry_change = 1 };
enum { engine_add_voter = 0, engine_remove = 1, engine_add_learner = 2 };
enum { engine_probe = 0, engine_replicate = 1, engine_snapshot_sent = 2 };

typedef struct {
    uint8_t* data;
    size_t size;
} engine_bytes;

typedef struct {
    uint64_t* ids;
    size_t count;
} engine_nodes;

typedef struct {
    uint64_t node;
    uint32_t election_ticks;  /* without a leader for so long to twice that, a node asks for votes */
    uint32_t heartbeat_ticks; /* less than that */
    uint64_t message_entries_bytes_max; /* of entries in a message; one entry may be more */
    uint32_t messages_in_flight_max;    /* with entries, to one node */
    uint64_t uncommitted_bytes_max;     /* one entry may be more, if it is alone */
    uint64_t entry_bytes_max;
} engine_config;

typedef struct {
    uint64_t term, vote, commit;
} engine_hard_state;

typedef struct {
    uint64_t index, term;
    uint32_t kind;
    engine_bytes data; /* as it was proposed, or the engine's own form of a change */
    /* Of a change; filled in for the committed entry of a ready only. */
    uint32_t change;
    uint64_t change_node;
} engine_entry;

typedef struct {
    uint64_t index, term;
    engine_nodes voters, learners;
} engine_snapshot;

/* What is on the disk at a start. `base` is the newest entry that is no longer there, or the snapshot
 * that the log goes on from, with the members as of `applied`; 0 in a node that is new. */
typedef struct {
    engine_hard_state hard_state;
    engine_snapshot base;
    engine_entry* entries; /* base.index + 1, base.index + 2, ... */
    size_t entries_count;
    uint64_t applied;
} engine_stored;

typedef struct {
    uint64_t to;
    /* Not 0: the receiver wants the state as of this index, which goes beside the message; afterwards
     * the sender calls engine_report_snapshot. */
    uint64_t snapshot_index;
    engine_bytes bytes; /* for the receiver's engine_step */
} engine_message;

/* A read that was asked for with this context may be answered when `index` is applied. */
typedef struct {
    engine_bytes context;
    uint64_t index;
} engine_read;

typedef struct {
    uint64_t number;   /* from 1 on, for engine_synced */
    int32_t must_sync; /* a sync must follow; a commit index alone needs none */
    /* An only voter counts these entries as committed, so the sync must come before engine_advance. */
    int32_t commits_itself;
    int32_t has_hard_state, has_snapshot, has_committed;
    engine_hard_state hard_state;
    engine_snapshot snapshot; /* replaces the log and the state, which the caller has fetched */
    engine_entry* entries;    /* the first may be in the log already: all from there on is replaced */
    size_t entries_count;
    engine_entry committed; /* the next one to apply; it is in this ready or in an earlier one */
} engine_ready;

typedef struct {
    engine_message* messages;
    size_t messages_count;
    engine_read* reads;
    size_t reads_count;
} engine_output;

/* Written by each call before it returns, so that to look costs no call: each has its price, since
 * the runtime behind all this is woken for it. All 0 where the engine is broken. */
typedef struct {
    uint64_t term, leader, commit, applied;
    uint64_t transferring_to;
    uint32_t role;
    int32_t applied_own_term; /* what is applied reaches into the current term */
    int32_t has_ready;        /* engine_take_ready would give something; 0 while a ready is under way */
    int32_t has_output;       /* the same for engine_take_output */
} engine_status;

typedef struct {
    uint64_t node;
    uint64_t match; /* that far its log is known to be the leader's; 0 from other than a leader */
    uint32_t state;
    int32_t is_learner, recently_active;
} engine_member;

/* In start.c. Starts the runtime behind all this; to be called before any other call, on any thread,
 * as often as one likes. No signal's disposition is changed, and its threads take none. */
void engine_start(void);

/* Runs `body` on a thread of the runtime's own, and returns when it has ended. Any other thread
 * has to be made one of the runtime's before it can call. `body` throws nothing.
 * What is thread-local there may outlive it. */
typedef void (*engine_body)(void* context);
void engine_run(engine_body body, void* context);

/* For tests: makes the choice of election timeouts repeatable; one source for all engines of the
 * process. Not while another thread calls an engine. */
void engine_seed(uint64_t seed);

/* engine_done and a new engine, or engine_refused and why, ended by a zero byte. `status` lasts until
 * engine_destroy. */
int32_t engine_create(engine_config config, engine_stored stored, engine_status* status,
                      uint64_t* engine, char* why, size_t why_size);
void engine_destroy(uint64_t engine);
/* Why the engine is broken; empty if it is not. */
void engine_failure(uint64_t engine, char* why, size_t why_size);

/* Votes wait for disks, so each failed election doubles the timeout of the next, up to sixteen
 * times its length. */
int32_t engine_tick(uint64_t engine);
/* Leaves elections to others: it asks for votes only after so many ticks without a leader, and does
 * not take over when a leader tells it to. It votes, follows and leads as before. 0: no longer. */
int32_t engine_stand_back(uint64_t engine, uint32_t ticks);
/* Asks for votes now, as a timeout would; not while a snapshot is being taken over. */
int32_t engine_campaign(uint64_t engine);
/* Refuses what is no message to this node from another one. What comes late, twice or from a node
 * that is no member is done: it changes nothing. */
int32_t engine_step(uint64_t engine, engine_bytes message);
/* One entry; it may be lost without a word if leadership is. Not empty: that is the leader's own. */
int32_t engine_propose(uint64_t engine, engine_bytes data);
/* One member more or less, and only when the last change and an entry of this term are applied. A
 * learner can become a voter; a voter can't become a learner, and the last voter can't go. */
int32_t engine_propose_change(uint64_t engine, uint32_t change, uint64_t node);
/* Confirmed by a majority, never by a clock. The answer may not come: the caller has a deadline, or
 * asks again. An answer may be to any call with its context, on any node and before a restart too,
 * so only the repeat of a read may share its context. */
int32_t engine_read_index(uint64_t engine, engine_bytes context);
int32_t engine_transfer(uint64_t engine, uint64_t to);
int32_t engine_report_unreachable(uint64_t engine, uint64_t node);
int32_t engine_report_snapshot(uint64_t engine, uint64_t node, int32_t arrived);

int32_t engine_take_output(uint64_t engine, engine_output* output);
/* Refused while a ready is under way. */
int32_t engine_take_ready(uint64_t engine, engine_ready* ready);
/* Refused if no ready is under way. */
int32_t engine_advance(uint64_t engine);
/* The readies up to this one are durable. Refused unless it was advanced. */
int32_t engine_synced(uint64_t engine, uint64_t ready);
/* Forgets the entries up to this one, which is applied. Who needs them gets a snapshot. */
int32_t engine_compact(uint64_t engine, uint64_t through);

/* `members` has room for ENGINE_MEMBERS_MAX; by id. */
int32_t engine_get_members(uint64_t engine, engine_member* members, size_t* count);

#ifdef __cplusplus
}
#endif
