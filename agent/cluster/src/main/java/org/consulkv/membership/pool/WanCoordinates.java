package org.consulkv.membership.pool;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.consulkv.gossip.net.GossipPool;
import org.consulkv.membership.ServerDirectory;
import org.consulkv.membership.ServerInfo;
import org.consulkv.membership.coordinate.DatacenterCoordinates;
import org.consulkv.state.coordinate.Coordinate;
import org.consulkv.state.coordinate.NodeCoordinate;

/// Collects the network coordinates of all datacenters' servers.
///
/// Threading: thread-safe.
final class WanCoordinates {
  private final GossipPool pool;
  private final ServerDirectory servers;

  WanCoordinates(GossipPool pool, ServerDirectory servers) {
    this.pool = pool;
    this.servers = servers;
  }

  /// Returns the datacenters by the median distance of their servers: this one first, those without
  /// known coordinates last.
  CompletableFuture<List<DatacenterCoordinates>> byDistance(String own, String ownName) {
    Map<String, List<CompletableFuture<Optional<NodeCoordinate>>>> byDatacenter = new TreeMap<>();
    Coordinate origin = ClusterMembership.toCoordinate(pool.coordinate());
    for (String datacenter : servers.datacenters()) {
      var coordinates = byDatacenter.computeIfAbsent(datacenter, _ -> new ArrayList<>());
      for (ServerInfo server : servers.servers(datacenter)) {
        boolean self = datacenter.equals(own) && server.name().equals(ownName);
        coordinates.add(
            self
                ? CompletableFuture.completedFuture(
                    Optional.of(new NodeCoordinate(server.name(), "", origin)))
                : coordinateOf(server));
      }
    }
    CompletableFuture<?>[] all =
        byDatacenter.values().stream().flatMap(List::stream).toArray(CompletableFuture[]::new);
    return CompletableFuture.allOf(all).thenApply(_ -> sorted(byDatacenter, own, origin));
  }

  private CompletableFuture<Optional<NodeCoordinate>> coordinateOf(ServerInfo server) {
    return pool.coordinateOf(server.name() + "." + server.datacenter())
        .thenApply(found ->
            found.map(coordinate ->
                new NodeCoordinate(server.name(), "", ClusterMembership.toCoordinate(coordinate))));
  }

  private static List<DatacenterCoordinates> sorted(
      Map<String, List<CompletableFuture<Optional<NodeCoordinate>>>> byDatacenter,
      String own,
      Coordinate origin) {
    List<DatacenterCoordinates> all = new ArrayList<>();
    byDatacenter.forEach((datacenter, coordinates) ->
        all.add(
            new DatacenterCoordinates(
                datacenter,
                coordinates.stream().flatMap(coordinate -> coordinate.join().stream()).toList())));
    all.sort(
        Comparator.comparing((DatacenterCoordinates one) -> !one.datacenter().equals(own))
            .thenComparingDouble(one -> one.medianSecondsFrom(origin)));
    return all;
  }
}
