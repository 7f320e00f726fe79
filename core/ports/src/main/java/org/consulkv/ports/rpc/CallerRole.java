package org.consulkv.ports.rpc;

/// The role that the certificate of a connection proves for the caller. Each role includes those
/// before it.
public enum CallerRole {
  /// No trusted certificate.
  ANONYMOUS,
  /// A client agent, or a server of another datacenter.
  AGENT,
  /// A server of this datacenter. Without `verify_incoming`, every caller has this role.
  SERVER
}
