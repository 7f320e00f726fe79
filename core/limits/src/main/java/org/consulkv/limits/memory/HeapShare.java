package org.consulkv.limits.memory;

/// The shares of the heap, apart from a server's state. [MemoryPlan] applies them to a process.
///
/// The arguments are the scope, the divisors of the heap on a server and on a client agent (0 if
/// that role does not use the share), and the maximum in MiB. `docs/reference/operations.md` has
/// the same table.
public enum HeapShare {
  /// Requests, frames and gossip that are being received or parsed.
  INPUT(Scope.PROCESS, 8, 8),

  /// Responses that are being sent. With their buffers outside the heap they may use twice as much.
  OUTPUT(Scope.PROCESS, 16, 16),

  /// Calls of agents, streams of HTTP/2, subscriptions and long queries that wait. This is the
  /// guaranteed part; see [MemoryPlan#openRequests].
  OPEN_REQUESTS(Scope.PROCESS, 64, 64),

  /// Replaced rows that streamed responses still refer to. This is the guaranteed part; see
  /// [MemoryPlan#replacedRowsBytes].
  REPLACED_ROWS(Scope.PROCESS, 256, 0),

  /// Commands that wait to be written to the log.
  LOG_QUEUE(Scope.AGENT, 64, 0, 128),

  /// The most recent entries of the log, for followers that are behind.
  LOG_CACHE(Scope.AGENT, 64, 0, 48),

  /// The previous values of rows that were changed or deleted recently.
  CHANGE_LOG(Scope.AGENT, 128, 0, 16),

  /// The members of gossip.
  MEMBERS(Scope.AGENT, 32, 32, 32),

  /// Services and checks that are registered with the agent through the API.
  REGISTRATIONS(Scope.AGENT, 64, 8),

  /// The own checks of keys that the agent runs.
  KEY_CHECKS(Scope.AGENT, 64, 8),

  /// The probes that the leader runs, for agentless instances and for keys.
  SERVER_CHECKS(Scope.AGENT, 64, 0),

  /// Parsed and compiled rules of policies.
  RULES(Scope.AGENT, 64, 0),

  /// Tokens that the primary datacenter has resolved.
  PRIMARY_TOKENS(Scope.AGENT, 256, 0),

  /// Tokens that a server of this datacenter has resolved.
  REMOTE_TOKENS(Scope.AGENT, 512, 32),

  /// Encoded responses to reads, with their queries.
  RESPONSES(Scope.AGENT, 64, 64, 64),

  /// The cache of reads: all views of a client agent, and those of other datacenters on a server.
  CACHE(Scope.AGENT, 128, 9),
  /// The ids of the rows of the views that a server sends, and of their recent changes. This is the
  /// guaranteed part; see [MemoryPlan#viewHistoryBytes].
  VIEW_HISTORY(Scope.AGENT, 128, 0),

  /// The settings of proxies, and empty values, as Consul's agents sent them.
  PROXIES(Scope.AGENT, 512, 0, 64),

  /// The DNS answers that an agent has built from its state or its views.
  DNS_ANSWERS(Scope.AGENT, 96, 64, 128);

  /// The way in which the agents of one process have a share together.
  enum Scope {
    /// They use one account.
    PROCESS,
    /// Each gets an equal part.
    AGENT
  }

  final Scope scope;
  final int serverDivisor;
  final int clientDivisor;
  final int maxMebibytes;

  HeapShare(Scope scope, int serverDivisor, int clientDivisor) {
    this(scope, serverDivisor, clientDivisor, Integer.MAX_VALUE);
  }

  HeapShare(Scope scope, int serverDivisor, int clientDivisor, int maxMebibytes) {
    this.scope = scope;
    this.serverDivisor = serverDivisor;
    this.clientDivisor = clientDivisor;
    this.maxMebibytes = maxMebibytes;
  }

  /// The present size for one agent of this process.
  public long bytes() {
    return MemoryPlan.PROCESS.bytes(this);
  }
}
