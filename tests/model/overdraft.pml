/* One quota with an overdraft, on two nodes: docs/contributing/leases.md.
   No order of steps allows more than the limit, one overdraft for each node, and what crashes lose. */

#define NODES 2
#define LIMIT 3
#define OVERDRAFT 2

byte charged;  /* in the ledger */
byte allowed;  /* by anyone */
byte lost;     /* in declared gaps */

active [NODES] proctype node() {
    byte known, saved;   /* what it has heard of `charged`: in memory, and on disk */
    byte answer;         /* a balance on its way, which may be old when it arrives */
    byte seen;           /* what a check has read before it pays */
    byte open, sealed;   /* `sealed` is also the report on disk */
    byte recorded_at;    /* `charged` after that report, or 0 if the ledger lacks it */
    bool has_crashed;

end:
    do
#ifdef BALANCE_BEFORE_LOCK
    :: seen = known
#define BALANCE seen
#else
#define BALANCE known
#endif
    :: d_step {
           open + sealed < OVERDRAFT && BALANCE + open + sealed < LIMIT ->
           open++;
           allowed++;
           assert(allowed <= LIMIT + NODES * OVERDRAFT + lost)
       }
    :: d_step {  /* the leader decides a check */
           charged < LIMIT ->
           charged++;
           allowed++;
           assert(allowed <= LIMIT + NODES * OVERDRAFT + lost)
       }
    :: d_step { sealed == 0 && open > 0 -> sealed = open; open = 0 }
    :: d_step { sealed > 0 && recorded_at == 0 -> charged = charged + sealed; recorded_at = charged }
    :: d_step { answer < charged && answer < LIMIT -> answer = (charged < LIMIT -> charged : LIMIT) }
    :: d_step { answer > known -> known = answer }
    :: d_step { saved < known -> saved = known }
    :: d_step {
#if defined(SETTLED_WHEN_CONFIRMED)
           recorded_at > 0 ->
#elif defined(SETTLED_BEFORE_SAVED)
           recorded_at > 0 && (known >= recorded_at || known == LIMIT) ->
#else
           recorded_at > 0 && (saved >= recorded_at || saved == LIMIT) ->
#endif
           sealed = 0;
           recorded_at = 0
       }
    :: d_step {  /* it is killed, and starts from its disk */
           !has_crashed && _pid == 0 ->
           has_crashed = true;
           lost = lost + open;
           open = 0;
           known = saved;
#ifdef REPORTS_NOT_RECOVERED
           charged = charged + (recorded_at == 0 -> sealed : 0);
           sealed = 0;
           recorded_at = 0;
#endif
           answer = 0
       }
    od
}
