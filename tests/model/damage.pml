/*
 * Raft with damaged logs: elections with doubts, and repair. README.md explains the abstractions.
 *
 * Parameters: SERVERS, TERMS (at most 4), REPAIR (0 or 1) and VARIANT.
 */

/* The rule, and its variants. Each variant changes the lines that name it. */
#define RULE                   0
#define CUT_AND_FORGET         1
#define ANSWERS_WITHOUT_TERM   2
#define ANY_MESSAGE_ENDS_DOUBT 3
#define DOUBT_OF_LAST_ENTRY    4
#define LAST_TERM_IS_COMPLETE  5
#define DAMAGED_LEADER_VOUCHES 6
#define COMMIT_BEFORE_SYNC     7
#define FIRM_VOTES_ONLY        8
#define REPAIR_IN_SAME_TERM    9
#define REPAIR_FROM_OLD_STATE  10
#define LOST_VOTE_IS_IGNORED   11
#define INDIRECT_COMMITS       12
#define IS(variant) (VARIANT == variant)

#define MAJORITY  (SERVERS / 2 + 1)
#define MAX(a, b) ((a) > (b) -> (a) : (b))
#define EACH(i)   for (i : 0 .. SERVERS - 1)

/*
 * A log is a set of bits, two for each term: the leader's first entry, and a client's write. Later entries are higher
 * bits, so Raft's "at least as up to date" is >=.
 */
#define FIRST_ENTRY(t)     (1 << (2 * (t) - 2))
#define WRITE(t)           (2 * FIRST_ENTRY(t))
#define LAST_TERM(log)     ((log >= 1) + (log >= 4) + (log >= 16) + (log >= 64))
#define PREFIX(log, bits)  (log & ((1 << (bits)) - 1))
#define HAS(log, entries)  ((log & (entries)) == (entries))

#define FOLLOWER  0
#define CANDIDATE 1
#define LEADER    2
#define DAMAGED   3 /* waits for repair */

typedef Server {
  byte log;           /* synced and intact */
  unsigned term : 3;
  unsigned doubt : 3; /* it may have lost entries that it acknowledged in terms up to this one */
  unsigned role : 2;
  unsigned led : 3;   /* the last term in which it was leader */
  bit acked           /* it has sent an acknowledgement of the write, which damage does not take back */
}

/* The votes that were granted to one candidate. */
typedef Tally {
  byte votes[TERMS + 1]; /* by the doubt of the voter */
  byte complete          /* the greatest COMPLETE_THROUGH of the voters */
}

#define NEXT 0 /* the index in tally[] of an election after all others */

Server server[SERVERS];
Tally tally[TERMS + 1];
bool started[TERMS + 1]; /* the term has had a candidate */
byte sent[TERMS + 1];    /* the log that the leader of each term has sent, or 0; it stays in the network forever */
byte write_term;         /* the term of the one write that is observed, or 0 */
bool acknowledged;       /* the client has its answer */
byte promised;           /* acknowledged entries of which an intact copy has existed ever since */

byte s, t, bits; /* the choices of one step: a server, a term, the length of a prefix */
hidden byte i, j, k, count, firm, wins, copies, keeps_writes, elects_leader;
hidden int swapped;

#define me server[s]

/* Elections */

#define COMPLETE_THROUGH(v) MAX(LAST_TERM(v.log) - (IS(LAST_TERM_IS_COMPLETE) -> 0 : 1), v.led)

inline vote(voter, candidate, election) {
  if
  :: voter.role != DAMAGED && candidate.log >= voter.log ->
    tally[election].votes[voter.doubt]++;
    tally[election].complete = MAX(tally[election].complete, COMPLETE_THROUGH(voter))
  :: else
  fi
}

/* Sets wins: a majority of firm votes, or the votes of all. */
inline count_votes(election) {
  count = 0;
  firm = 0;
  for (k : 0 .. TERMS) {
    count = count + tally[election].votes[k];
    firm = firm + (k <= tally[election].complete -> tally[election].votes[k] : 0)
  }
#if IS(ANSWERS_WITHOUT_TERM)
  EACH(k) { count = count + (count >= MAJORITY && server[k].term < election && server[k].log <= me.log) }
#endif
  wins = firm >= MAJORITY || (count == SERVERS && !IS(FIRM_VOTES_ONLY))
}

inline clear(election) {
  for (k : 0 .. TERMS) { tally[election].votes[k] = 0 }
  tally[election].complete = 0
}

inline become(v, new_role) {
  if
  :: v.role == CANDIDATE -> clear(v.term)
  :: else
  fi;
  v.role = new_role
}

inline enter_term() {
  if
  :: me.term < t -> become(me, FOLLOWER); me.term = t
  :: else
  fi
}

inline stand() {
  enter_term();
  become(me, CANDIDATE);
  started[t] = true;
  vote(me, me, t)
}

inline answer_candidate() {
  enter_term();
  EACH(i) {
    if
    :: server[i].role == CANDIDATE && server[i].term == t -> vote(me, server[i], t)
    :: else
    fi
  }
}

inline lead_if_elected() {
  count_votes(me.term);
  if
  :: wins -> become(me, LEADER); me.led = me.term; sent[me.term] = me.log | FIRST_ENTRY(me.term)
  :: else
  fi
}

/* Replication */

inline send_write() {
  write_term = me.term;
  sent[me.term] = sent[me.term] | WRITE(me.term)
}

/* Syncs a prefix of the log of the leader of t. The leader does so too, before or after its followers. */
inline append() {
  enter_term();
  me.log = (HAS(me.log, PREFIX(sent[t], bits)) -> me.log : PREFIX(sent[t], bits));
  me.acked = me.acked || (t == write_term && HAS(me.log, WRITE(t)));
  me.doubt = (LAST_TERM(me.log) > me.doubt || IS(ANY_MESSAGE_ENDS_DOUBT) -> 0 : me.doubt)
}

inline commit_if_replicated() {
  count = 0;
  EACH(i) { count = count + server[i].acked }
  if
  :: count >= MAJORITY && (me.acked || IS(COMMIT_BEFORE_SYNC)) ->
    acknowledged = true;
    promised = (IS(INDIRECT_COMMITS) -> sent[me.term] : WRITE(me.term))
  :: else
  fi
}

/* Damage and repair */

/* Restarts with a damaged end of the log. If all of v.log is intact, the damage was a torn write. */
inline cut(v, intact) {
  become(v, FOLLOWER);
  v.log = intact;
#if IS(DOUBT_OF_LAST_ENTRY)
  v.doubt = MAX(v.doubt, MAX(1, LAST_TERM(v.log)));
#elif !IS(CUT_AND_FORGET)
  v.doubt = v.term;
#endif
  v.led = (IS(DAMAGED_LEADER_VOUCHES) -> v.led : 0) /* it is not above the doubt */
}

inline cut_power() {
  EACH(i) {
    if
    :: server[i].role != DAMAGED -> cut(server[i], server[i].log)
    :: else
    fi
  }
}

inline lose_log() {
  become(me, DAMAGED);
  me.log = 0;
  me.doubt = 0;
  me.led = 0
}

/* The greatest term of the other servers replaces the lost one. */
inline lose_vote() {
  lose_log();
  me.term = 0;
#if IS(LOST_VOTE_IS_IGNORED)
  for (i : 1 .. TERMS) { clear(i) } /* a tally has no names, and would count a repeated vote twice */
#else
  EACH(i) { me.term = MAX(me.term, server[i].term) }
#endif
}

/* A snapshot is a prefix of a leader's log. Its last entry must be of a term above that of the damaged server. */
#if IS(REPAIR_IN_SAME_TERM)
#define MAY_REPAIR (LAST_TERM(PREFIX(sent[t], bits)) >= me.term)
#elif IS(REPAIR_FROM_OLD_STATE)
#define MAY_REPAIR (t > me.term)
#else
#define MAY_REPAIR (LAST_TERM(PREFIX(sent[t], bits)) > me.term)
#endif

inline repair() {
  become(me, FOLLOWER);
  me.term = t;
  me.log = PREFIX(sent[t], bits)
}

/* The properties, which hold after every step */

inline forget_destroyed_entries() {
  copies = 0;
  EACH(i) { copies = copies | server[i].log }
  promised = promised & copies
}

inline check() {
  /* Every leader of a later term has the write, whether it was elected before the acknowledgement or after it. */
  keeps_writes = true;
  for (i : write_term + 1 .. TERMS) { keeps_writes = keeps_writes && (!sent[i] || HAS(sent[i], promised)) }

  /* So has every server that could win the next election. There is one, unless a server waits for repair. */
  elects_leader = false;
  EACH(i) {
    EACH(j) { vote(server[j], server[i], NEXT) }
    count_votes(NEXT);
    clear(NEXT);
    keeps_writes = keeps_writes && (!wins || HAS(server[i].log, promised));
    elects_leader = elects_leader || wins || server[i].role == DAMAGED
  }
  assert(keeps_writes);
  assert(elects_leader)
}

/* The search */

#define RANK(v)     (v.log << 12 | v.term << 9 | v.doubt << 6 | v.led << 3 | v.role << 1 | v.acked)
#define SWAP(field) swapped = server[i].field; server[i].field = server[j].field; server[j].field = swapped

/* Merges equivalent states: forgets what cannot matter again, and sorts the servers, which nothing refers to. */
inline normalize() {
  count = 0;
  EACH(i) { count = count + (server[i].role == LEADER && server[i].term == write_term && !acknowledged) }
  EACH(i) { server[i].acked = server[i].acked && count > 0 }
  EACH(i) {
    for (j : i + 1 .. SERVERS - 1) {
      if
      :: RANK(server[i]) < RANK(server[j]) -> SWAP(log); SWAP(term); SWAP(doubt); SWAP(led); SWAP(role); SWAP(acked)
      :: else
      fi
    }
  }
  s = 0; t = 0; bits = 0
}

inline print_servers() {
  EACH(i) {
    printf("  [role %d term %d doubt %d log %x]", server[i].role, server[i].term, server[i].doubt, server[i].log)
  }
  printf("\n")
}

#define STEP(name, guard, action) d_step { guard -> printf(name); printf(" (server %d)\n", s); action; skip }
#define RUNS            (me.role != DAMAGED)
#define ENDS_ENTRY(log) (bits == 0 || HAS(log, 1 << (bits - 1))) /* selects each prefix once */

active proctype cluster() {
  d_step {
    EACH(i) { server[i].term = 1 }
    me.role = LEADER; me.led = 1; started[1] = true; sent[1] = FIRST_ENTRY(1)
  }
  do
  :: d_step { check() }
  :: atomic {
      do :: s < SERVERS - 1 -> s++ :: break od;
      if
      :: STEP("count votes", me.role == CANDIDATE, lead_if_elected())
      :: STEP("write", me.role == LEADER && !write_term, send_write())
      :: STEP("commit", me.role == LEADER && me.term == write_term && !acknowledged, commit_if_replicated())
      :: STEP("power cut", s == 0, cut_power())
      :: STEP("lose log", REPAIR && RUNS, lose_log())
      :: STEP("lose vote", REPAIR, lose_vote())
      :: RUNS ->
        do
        :: me.log >> bits -> bits++
        :: STEP("cut", ENDS_ENTRY(me.log), cut(me, PREFIX(me.log, bits))); break
        od
      :: t = MAX(1, me.term);
        do :: t < TERMS -> t++ :: break od;
        do
        :: STEP("stand", bits == 0 && RUNS && t > me.term && !started[t], stand()); break
        :: STEP("vote", bits == 0 && RUNS && t > me.term && started[t], answer_candidate()); break
        :: STEP("append", sent[t] && ENDS_ENTRY(sent[t]) && RUNS && t > me.doubt, append()); break
        :: STEP("repair", sent[t] && ENDS_ENTRY(sent[t]) && !RUNS && MAY_REPAIR, repair()); break
        :: sent[t] >> bits -> bits++
        :: else -> break
        od
      fi;
      skip; /* a break cannot jump to a d_step */
      d_step { forget_destroyed_entries(); normalize(); print_servers() }
    }
  od
}
