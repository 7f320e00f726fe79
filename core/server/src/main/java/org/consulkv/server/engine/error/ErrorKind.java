package org.consulkv.server.engine.error;

/// Why a request failed. Each protocol has its own representation; `http.call.ApiErrors` maps kinds
/// to HTTP statuses.
public enum ErrorKind {
  /// The request is malformed.
  BAD_REQUEST,
  /// The caller has no permission.
  FORBIDDEN,
  /// Something that the request refers to does not exist.
  NOT_FOUND,
  /// The request refers to a past state that is no longer retained.
  GONE,
  /// The request would undo changes that its sender may not know of; nothing was changed.
  CONFLICT,
  /// The request, or a part of it, is larger than a limit.
  TOO_LARGE,
  /// This client sends too many requests or uses too many resources; it can retry later.
  TOO_MANY_REQUESTS,
  /// The server is overloaded; nothing was changed.
  OVERLOADED,
  /// The agent that has to make the change does not answer.
  UNREACHABLE,
  /// No server of the datacenter could be reached; nothing was changed.
  NO_SERVER,
  /// There is no leader; nothing was changed.
  NO_LEADER,
  /// A server's disk or memory is full: writes are refused, reads still work.
  STORAGE,
  /// The result of a write was lost: it may have been applied, or may still be.
  UNKNOWN_OUTCOME,
  /// The request was refused with an error message of Consul.
  REFUSED,
  /// A bug.
  INTERNAL,
  /// The request needs a feature of Consul that consul-kv excludes.
  EXCLUDED
}
