package org.consulkv.dns.forward;

import org.consulkv.base.binary.Bytes;
import org.consulkv.config.DnsConfig;
import org.consulkv.dns.message.DnsQuery;

/// A question that one agent forwards to another, with the settings that determine the answer.
///
/// @param message as the client sent it
/// @param sender the client's address, 4 or 16 bytes
/// @param node the name of the agent that received the question
/// @param token the secret of that agent's token for DNS; empty for none
/// @param mayForward whether the question may be forwarded to another datacenter
record ForwardedQuestion(
    Bytes message,
    boolean tcp,
    Bytes sender,
    String node,
    String token,
    boolean mayForward,
    String domain,
    DnsConfig config) {

  ForwardedQuestion {
    if (config.nodeTtl().isNegative()) {
      throw new IllegalArgumentException("the TTL of nodes is negative");
    }
  }

  /// @param query the decoded message
  ServiceResponses.Key key(DnsQuery query) {
    return new ServiceResponses.Key(
        Bytes.owning(query.canonical()), tcp, domain, config, token, true);
  }

  /// The question for the servers of another datacenter, which must not forward it again.
  ForwardedQuestion withoutForwarding() {
    return new ForwardedQuestion(message, tcp, sender, node, token, false, domain, config);
  }

  /// Never the token: this may end up in a log.
  @Override
  public String toString() {
    return "ForwardedQuestion[node=" + node + "]";
  }
}
