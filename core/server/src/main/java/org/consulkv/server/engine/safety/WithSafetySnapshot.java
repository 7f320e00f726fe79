package org.consulkv.server.engine.safety;

/// The result of a write, and the snapshot that was saved before it.
public record WithSafetySnapshot<R>(R result, SafetySnapshot snapshot) {}
