package org.consulkv.server.engine.error;

import org.consulkv.net.Ascii;

/// Why a request failed. Each protocol has its own representation; `http.route.ApiErrors` maps
/// kinds to HTTP statuses, and decides whether the request may have had an effect.
///
/// The names are an interface: agents send them to each other, and clients get their [#text]. The
/// kinds from [#UNKNOWN_TOKEN] on are only [reported][ApiException#reportedKind] to clients.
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
  EXCLUDED,

  /// The caller's token does not exist, or has expired.
  UNKNOWN_TOKEN,
  /// The token may be valid, but no server can check it now.
  UNVERIFIED_TOKEN,
  /// The request needs a value that was replaced before its token, which may only read, had access.
  BEFORE_ACCESS,
  /// The agent's configuration forbids the request, whatever its token.
  BLOCKED,
  /// The request is about access control, which is off.
  ACL_DISABLED,
  /// The request needs a feature that the configuration has turned off.
  DISABLED,
  /// The request needs a later state version.
  UPGRADE_PENDING,
  /// The client has sent plain HTTP to a port for HTTPS.
  TLS_REQUIRED,
  /// The client's address has too many connections or streams.
  TOO_MANY_CONNECTIONS,
  /// The request would take a lock from its holder, and does not ask for that.
  LOCKED,
  /// The request requires a safety snapshot, and none can be saved.
  NO_UNDO,
  /// The request is for one agent, and may have reached another.
  MISDIRECTED,
  /// The request has succeeded, and its status reports bad health.
  UNHEALTHY;

  private final String text = Ascii.lower(name()).replace('_', '-');

  /// The name that clients see, such as `no-leader`.
  public String text() {
    return text;
  }
}
