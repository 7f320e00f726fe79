package org.consulkv.dns.listener;

import org.consulkv.config.api.DnsConfig;
import org.consulkv.dns.listener.QueryHandler.Responder;
import org.consulkv.dns.lookup.Zone;
import org.consulkv.dns.message.DnsQuery;
import org.consulkv.dns.message.DnsResponse;
import org.consulkv.dns.message.ResponseBuilder;
import org.consulkv.dns.recursion.Recursor;
import org.xbill.DNS.Name;
import org.xbill.DNS.Rcode;

/// Answers queries for names outside the agent's domains: asks the recursors, or refuses if none
/// are configured.
///
/// Threading: confined to its event loop.
final class RecursionHandler {
  private final Recursor recursor;

  RecursionHandler(Recursor recursor) {
    this.recursor = recursor;
  }

  void answer(DnsConfig dns, DnsQuery query, Name name, byte[] message, Responder responder) {
    ResponseBuilder responses = new ResponseBuilder(dns, false);
    if (dns.recursors().isEmpty()) {
      DnsResponse refusal =
          Zone.isReverse(name)
              ? responses.failure(query, Rcode.SERVFAIL)
              : responses.refusal(query, Rcode.REFUSED);
      responder.reply(refusal, message);
      return;
    }
    recursor.ask(
        responder.caller(),
        dns,
        message,
        query.tcp(),
        answer -> {
          if (answer.isPresent()) {
            responder.relay(answer.get());
          } else {
            responder.reply(responses.failure(query, Rcode.SERVFAIL), message);
          }
        });
  }
}
