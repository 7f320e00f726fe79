package org.consulkv.http.catalog;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.consulkv.http.call.Headers;
import org.consulkv.http.read.ReadResult;
import org.consulkv.http.read.ResponseFormat;
import org.consulkv.server.blocking.BlockingQuery;
import org.consulkv.state.Indexed;
import org.consulkv.state.Snapshot;
import org.consulkv.state.catalog.CatalogQueries;
import org.consulkv.state.catalog.CatalogQueries.Health;
import org.consulkv.state.catalog.CatalogTables;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.configentry.GatewayQueries;
import org.consulkv.state.radix.WatchSet;
import org.jspecify.annotations.Nullable;

/// The queries of `GET /v1/health`.
final class HealthReads {
  private static final ResponseFormat<List<Check>> CHECKS =
      ResponseFormat.list((json, check) -> CatalogJson.check(json, check, true));
  private static final ResponseFormat<List<Health>> INSTANCES =
      ResponseFormat.list(InstanceJson::health);

  private HealthReads() {}

  /// Selects checks: those of a node, of a service, or with a status.
  sealed interface CheckSelection {
    Indexed<List<Check>> in(Snapshot snapshot, WatchSet watches);

    record OnNode(String node) implements CheckSelection {
      @Override
      public Indexed<List<Check>> in(Snapshot snapshot, WatchSet watches) {
        return CatalogQueries.nodeChecks(snapshot, watches, node);
      }
    }

    record OfService(String service) implements CheckSelection {
      @Override
      public Indexed<List<Check>> in(Snapshot snapshot, WatchSet watches) {
        return CatalogQueries.serviceChecks(snapshot, watches, service);
      }
    }

    /// @param state the status; empty for all checks
    record InState(Optional<String> state) implements CheckSelection {
      @Override
      public Indexed<List<Check>> in(Snapshot snapshot, WatchSet watches) {
        return CatalogQueries.checksInState(snapshot, watches, state);
      }
    }
  }

  record Checks(CheckSelection selection, ListOptions<Check> listOptions, boolean pretty)
      implements BlockingQuery<ReadResult<List<Check>>> {
    @Override
    public Indexed<ReadResult<List<Check>>> evaluate(Snapshot snapshot, WatchSet watches) {
      Indexed<List<Check>> found = selection.in(snapshot, watches);
      List<Check> checks =
          listOptions.of(
              snapshot,
              found.value(),
              check -> CatalogQueries.nodeOf(snapshot, check).orElse(null));
      long index =
          Math.max(
              found.index(), ListOptions.watchNodeMeta(snapshot, watches, listOptions.nodeMeta()));
      return new Indexed<>(index, new ReadResult<>(checks, CHECKS, pretty));
    }

    @Override
    public @Nullable Object version(Snapshot snapshot) {
      return listOptions.isInNaturalOrder() && listOptions.nodeMeta().isEmpty()
          ? snapshot.version(CatalogTables.CHECKS)
          : null;
    }
  }

  /// Which instances a request for a service returns.
  enum Target {
    /// The instances of the service.
    DIRECT,
    /// The instances that the service mesh uses to reach it: proxies, and services with native
    /// support.
    CONNECT,
    /// The instances of the ingress gateways in front of it.
    INGRESS
  }

  record Instances(
      String service,
      Target target,
      boolean passingOnly,
      List<String> tags,
      ListOptions<Health> listOptions,
      WanAddresses addresses,
      boolean pretty)
      implements BlockingQuery<ReadResult<List<Health>>> {
    @Override
    public Indexed<ReadResult<List<Health>>> evaluate(Snapshot snapshot, WatchSet watches) {
      Indexed<List<Health>> found =
          switch (target) {
            case DIRECT -> CatalogQueries.health(snapshot, watches, service);
            case CONNECT -> CatalogQueries.connectHealth(snapshot, watches, service);
            case INGRESS -> GatewayQueries.ingressHealth(snapshot, watches, service);
          };
      Stream<Health> instances = found.value().stream();
      if (!tags.isEmpty()) {
        snapshot.visit((long) tags.size() * found.value().size());
        instances = instances.filter(health -> CatalogReads.tagged(health.service(), tags));
      }
      List<Health> selected = listOptions.of(snapshot, instances.toList(), Health::node);
      if (passingOnly) {
        selected =
            listOptions.isInNaturalOrder() ? passingAsConsul(selected) : passingInOrder(selected);
      }
      return new Indexed<>(
          found.index(), new ReadResult<>(addresses.health(selected), INSTANCES, pretty));
    }

    @Override
    public @Nullable Object version(Snapshot snapshot) {
      return listOptions.isInNaturalOrder() && target == Target.DIRECT
          ? CatalogQueries.serviceVersion(snapshot, service)
          : null;
    }

    private static List<Health> passingInOrder(List<Health> instances) {
      return instances.stream().filter(Instances::passes).toList();
    }

    /// Removes instances that do not pass. As in Consul, the last instance takes the place of a
    /// removed one, so that clients that use the first instance get the same one.
    private static List<Health> passingAsConsul(List<Health> instances) {
      List<Health> selected = new ArrayList<>(instances);
      for (int i = 0; i < selected.size(); ) {
        if (passes(selected.get(i))) {
          i++;
          continue;
        }
        Health last = selected.removeLast();
        if (i < selected.size()) {
          selected.set(i, last);
        }
      }
      return selected;
    }

    private static boolean passes(Health health) {
      return health.checks().stream().allMatch(check -> check.status().equals(Check.PASSING));
    }
  }

  /// The response to a malformed `?passing`: an error which, as in Consul, has an index.
  record MalformedPassing(String service) implements BlockingQuery<ReadResult<String>> {
    @Override
    public Indexed<ReadResult<String>> evaluate(Snapshot snapshot, WatchSet watches) {
      long index = CatalogQueries.serviceNodes(snapshot, watches, service).index();
      return new Indexed<>(
          index, new ReadResult<>("Invalid value for ?passing", BAD_REQUEST, false));
    }
  }

  private static final ResponseFormat<String> BAD_REQUEST =
      new ResponseFormat<>() {
        @Override
        public int status(String message) {
          return 400;
        }

        @Override
        public byte[] headers(String message) {
          return Headers.PLAIN_TEXT;
        }

        @Override
        public long expectedBytes(String message) {
          return message.length();
        }

        @Override
        public void write(String message, boolean pretty, OutputStream out) throws IOException {
          out.write(message.getBytes(UTF_8));
        }
      };
}
