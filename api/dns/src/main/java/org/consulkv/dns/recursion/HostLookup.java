package org.consulkv.dns.recursion;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.consulkv.config.api.DnsConfig;
import org.consulkv.dns.limit.DnsLimits;
import org.consulkv.limits.caller.CallerId;
import org.xbill.DNS.CNAMERecord;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

/// Asks the recursors for the addresses of one host name. Of their responses, it keeps only the
/// chain of aliases that starts at that name, and the addresses at its end.
///
/// Threading: confined to the event loop of its [Recursor].
public final class HostLookup {
  /// A longer chain is taken to be circular.
  private static final int MAX_ALIASES = 16;

  /// Queries after the first repeat a truncated one, continue a chain, or ask for IPv6.
  private static final int MAX_QUERIES = 6;

  private final Recursor recursor;
  private final CallerId caller;
  private final DnsConfig config;
  private final boolean takesAnyFamily;
  private final List<Record> chain = new ArrayList<>();
  private Name name;
  private int queries;

  private HostLookup(
      Recursor recursor, CallerId caller, DnsConfig config, Name host, boolean takesAnyFamily) {
    this.recursor = recursor;
    this.caller = caller;
    this.config = config;
    this.takesAnyFamily = takesAnyFamily;
    name = host;
  }

  /// Returns the aliases in their order, followed by the addresses, as far as they were found.
  ///
  /// @param type `A`, `AAAA`, or `ANY` for IPv6 addresses only if there are no others
  public static CompletableFuture<List<Record>> start(
      Recursor recursor, CallerId caller, DnsConfig config, Name host, int type) {
    return new HostLookup(recursor, caller, config, host, type == Type.ANY)
        .ask(type == Type.ANY ? Type.A : type, false);
  }

  private CompletableFuture<List<Record>> ask(int type, boolean tcp) {
    if (++queries > MAX_QUERIES) {
      return end(List.of());
    }
    Message query = new Message(0); // The recursor chooses the id.
    query.getHeader().setFlag(Flags.RD);
    query.addRecord(Record.newRecord(name, type, DClass.IN), Section.QUESTION);
    var response = new CompletableFuture<Optional<byte[]>>();
    recursor.ask(caller, config, query.toWire(), tcp, response::complete);
    return response.thenCompose(bytes ->
        bytes.flatMap(HostLookup::parse).map(it -> read(it, type)).orElseGet(() -> end(List.of())));
  }

  private CompletableFuture<List<Record>> read(Message response, int type) {
    List<Record> records = response.getSection(Section.ANSWER);
    int known = chain.size();
    while (find(records, Type.CNAME).stream().findFirst().orElse(null)
        instanceof CNAMERecord alias) {
      if (chain.size() == MAX_ALIASES) {
        return CompletableFuture.completedFuture(List.of());
      }
      chain.add(alias);
      name = alias.getTarget();
    }
    List<Record> addresses = find(records, type);
    if (!addresses.isEmpty() || response.getRcode() == Rcode.NXDOMAIN) {
      return end(addresses);
    }
    if (response.getHeader().getFlag(Flags.TC)) {
      return ask(type, true);
    }
    // A server that has followed the chain to its end says so with an SOA record (RFC 2308, 2.2).
    boolean isComplete =
        chain.size() == known
            || response.getSection(Section.AUTHORITY).stream()
                .anyMatch(it -> it.getType() == Type.SOA);
    if (!isComplete) {
      return ask(type, false);
    }
    return takesAnyFamily && type == Type.A ? ask(Type.AAAA, false) : end(List.of());
  }

  private List<Record> find(List<Record> records, int type) {
    return records.stream()
        .filter(it -> it.getType() == type && it.getName().equals(name))
        .limit(DnsLimits.ADDRESSES_PER_HOST)
        .toList();
  }

  private CompletableFuture<List<Record>> end(List<Record> addresses) {
    chain.addAll(addresses);
    return CompletableFuture.completedFuture(List.copyOf(chain));
  }

  private static Optional<Message> parse(byte[] response) {
    try {
      return Optional.of(new Message(response));
    } catch (IOException | IllegalArgumentException _) {
      return Optional.empty(); // as if no recursor had answered
    }
  }
}
