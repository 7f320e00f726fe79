package org.consulkv.dns.forward;

import java.net.InetAddress;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.consulkv.base.binary.Bytes;
import org.consulkv.dns.lookup.Answer;
import org.consulkv.dns.lookup.Lookup;
import org.consulkv.dns.lookup.QueryExecutor;
import org.consulkv.dns.lookup.Question;
import org.consulkv.dns.lookup.Zone;
import org.consulkv.dns.message.DnsQuery;
import org.consulkv.dns.message.ResponseBuilder;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.ports.rpc.RpcException.Reason;
import org.consulkv.server.discovery.catalog.CatalogReader;
import org.xbill.DNS.Record;

/// Looks up the encoded response to a question about a service, which other agents cache and watch.
///
/// @param datacenter of this server
/// @param serial returns the current serial number of the zone
record ServiceQuestionQuery(ForwardedQuestion asked, String datacenter, LongSupplier serial)
    implements Function<CatalogReader, Bytes> {
  /// @throws RpcException if the question is not about a service
  ServiceQuestionQuery {
    Optional<DnsQuery> query = query(asked);
    Record record = query.map(DnsQuery::question).orElse(null);
    if (query.isEmpty()
        || record == null
        || !lookup(asked, datacenter, 0).isAboutService(question(query.get(), record))) {
      throw new RpcException(Reason.REFUSED, "the DNS question is not about a service");
    }
  }

  @Override
  public Bytes apply(CatalogReader catalog) {
    DnsQuery query = query(asked).orElseThrow();
    Record record = java.util.Objects.requireNonNull(query.question());
    Answer found =
        lookup(asked, datacenter, serial.getAsLong())
            .answer(catalog, question(query, record))
            .orElseThrow();
    boolean recursion = !asked.config().recursors().isEmpty();
    return new ResponseBuilder(asked.config(), recursion).answer(query, record, found).encoded();
  }

  private static Optional<DnsQuery> query(ForwardedQuestion asked) {
    return DnsQuery.read(asked.message().shared(), asked.tcp());
  }

  private static Lookup lookup(ForwardedQuestion asked, String datacenter, long serial) {
    Zone zone = Zone.of(asked.domain(), datacenter, asked.config());
    return new Lookup(zone, QueryExecutor.NONE, serial);
  }

  private static Question question(DnsQuery query, Record record) {
    return new Question(
        record.getName(), record.getType(), query.asker(InetAddress.getLoopbackAddress()));
  }
}
