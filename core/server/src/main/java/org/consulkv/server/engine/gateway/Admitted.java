package org.consulkv.server.engine.gateway;

import org.consulkv.server.engine.permission.Caller;

/// The result of [Gateway#admit]: a request that was audited and counted, that this agent answers,
/// and whose caller is authenticated. Only the gateway can create one.
///
/// A front end may keep it across a wait of its own, because the gateway checks before each
/// operation that the caller's token is still the same.
///
/// Threading: immutable, so thread-safe.
public final class Admitted {
  final History history;
  private final Envelope envelope;
  private final Caller caller;

  Admitted(Envelope envelope, Caller caller, History history) {
    this.envelope = envelope;
    this.caller = caller;
    this.history = history;
  }

  public Envelope envelope() {
    return envelope;
  }

  /// The caller with the permissions that it had at the admission.
  public Caller caller() {
    return caller;
  }

  /// The same request for the datacenter that its body names.
  public Admitted addressedTo(String datacenter) {
    return new Admitted(envelope.with(envelope.target().in(datacenter)), caller, history);
  }

  /// The same request after a part of its response came from this server, so that its reads must
  /// not be sent to the leader.
  public Admitted stayingHere() {
    return new Admitted(envelope.with(envelope.target().readingHere()), caller, history);
  }
}
