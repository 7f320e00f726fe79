package org.consulkv.membership.pool;

import org.consulkv.base.binary.Bytes;
import org.consulkv.base.digest.Sha256;
import org.jspecify.annotations.Nullable;

/// A member of the LAN pool that runs, and its statement of the key for which it requests a
/// certificate.
///
/// @param address its IP address
/// @param ofConsul whether gossip describes it as an agent of HashiCorp Consul
/// @param statement the payload of its ack; empty for Consul, which states nothing; null if it has
///   accepted the connection without answering
public record RunningMember(String address, boolean ofConsul, @Nullable Bytes statement) {
  /// The statement of an agent that requests no certificate.
  static final Bytes NO_KEY = Bytes.owning(new byte[1]);

  /// The statement of an agent that requests a certificate for this key.
  static Bytes statementOf(Bytes publicKey) {
    return Bytes.owning(Sha256.of(publicKey.toArray()));
  }

  /// Whether it may have sent a request for this key in our protocol.
  public boolean mayHaveRequested(Bytes publicKey) {
    return statement != null && statement.equals(statementOf(publicKey));
  }

  /// Whether it may have sent a request in Consul's protocol.
  ///
  /// @param ip the address of the caller
  /// @param renewal whether the caller has a certificate in this member's name
  public boolean mayHaveCalledFrom(String ip, boolean renewal) {
    return ofConsul
        && (statement == null || statement.isEmpty())
        && (renewal || address.equals(ip));
  }
}
