package org.consulkv.dns.answer;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.consulkv.base.binary.Bytes;
import org.consulkv.dns.lookup.Question;
import org.consulkv.dns.lookup.Zone;
import org.consulkv.dns.lookup.ZoneSettings;
import org.consulkv.routing.operation.RemoteOperation;
import org.consulkv.routing.operation.RemoteOperation.Trait;
import org.consulkv.server.discovery.catalog.InstanceSubject;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.operation.Action;
import org.consulkv.server.engine.operation.Context;
import org.consulkv.server.engine.permission.Permission;
import org.consulkv.server.engine.view.ResultSubject;
import org.consulkv.server.engine.view.View;
import org.consulkv.state.catalog.CatalogQueries.Health;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.Name;
import org.xbill.DNS.Type;

/// Finds the records for a name on a server. It is a key of the agent's cache, so it contains
/// nothing that differs between clients which get the same records, such as the transport or the
/// spelling.
///
/// @param name in lower case, as in a DNS message
/// @param node of the calling agent; empty for a service, so that agents share the result
/// @param asker the client's address; empty unless the [result depends on
///   it][LookupResult#dependsOnAsker]
public record RemoteLookup(Bytes name, int type, ZoneSettings settings, String node, Bytes asker)
    implements Action<LookupResult>,
        ResultSubject.Whole<LookupResult>,
        InstanceSubject<LookupResult> {
  /// DNS clients do not wait longer.
  static final Duration TIMEOUT = Duration.ofSeconds(5);

  /// With its length, as in a DNS message.
  private static final String QUERY_LABEL = "\5query";

  /// Most of a request are the TTLs of services.
  private static final int MAX_REQUEST_BYTES = 64 << 10;

  public static final RemoteOperation<RemoteLookup, LookupResult> DECLARATION =
      RemoteOperation.action(DnsCalls.LOOK_UP)
          .internal()
          .with(Trait.PROMPT)
          .accepting(MAX_REQUEST_BYTES)
          .within(TIMEOUT)
          .shortIf(LookupResult::isShort)
          .bounded((_, result) -> result.forOneMessage());

  /// @param asker null for a result that any client may get
  static RemoteLookup of(LookupRequest request, String node, @Nullable InetAddress asker) {
    return new RemoteLookup(
        Bytes.owning(request.zone().representative(request.question()).toWireCanonical()),
        request.question().type(),
        request.zone().config(),
        request.topic().service().isPresent() ? "" : node,
        asker == null ? Bytes.EMPTY : Bytes.owning(asker.getAddress()));
  }

  /// Without an asker, it has the unspecified address, which no node has.
  Question question() {
    try {
      return new Question(
          new Name(name.shared()),
          type,
          InetAddress.getByAddress(asker.isEmpty() ? new byte[4] : asker.shared()));
    } catch (IOException e) {
      throw new ApiException(ErrorKind.BAD_REQUEST, "malformed name or address", e);
    }
  }

  Zone zone(String datacenter) {
    try {
      return Zone.of(settings, datacenter);
    } catch (IllegalArgumentException e) {
      throw new ApiException(ErrorKind.BAD_REQUEST, "malformed domain", e);
    }
  }

  @Override
  public boolean isQuery() {
    return true;
  }

  /// True for every name with the label of prepared queries.
  @Override
  public boolean mayFailOver() {
    return new String(name.shared(), ISO_8859_1).contains(QUERY_LABEL);
  }

  /// The lookup sees only what the caller may read.
  @Override
  public Permission permission(Context context) {
    return Permission.NONE;
  }

  @Override
  public CompletableFuture<LookupResult> run(Context context) {
    return context
        .capability(CatalogAnswers.class)
        .answer(this, context.caller(), context.secret());
  }

  /// The cache never reuses an empty result. But a token that may not read the servers always gets
  /// the zone without NS records, so that result counts as found.
  @Override
  public boolean isEmpty(List<LookupResult> rows) {
    LookupResult result = rows.getFirst();
    return type == Type.NS ? result.isMiss() : result.choices().isEmpty();
  }

  @Override
  public List<Health> instances(View<LookupResult> view) {
    return toResult(view).choices().stream().flatMap(choice -> choice.local().stream()).toList();
  }

  @Override
  public View<LookupResult> withInstances(View<LookupResult> view, List<Health> corrected) {
    return toView(view.head(), toResult(view).withHealthy(corrected, settings.onlyPassing()));
  }
}
