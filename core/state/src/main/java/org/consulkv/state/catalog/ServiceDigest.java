package org.consulkv.state.catalog;

import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.consulkv.base.collection.HashTables;
import org.consulkv.base.collection.OrderedKey;
import org.consulkv.base.text.FoldedName;

/// The facts about the instances of one service that summaries of the whole catalog need. It refers
/// to no row.
///
/// Threading: immutable, so thread-safe.
public final class ServiceDigest {
  private final String name;
  private final int instances;
  private final int agentless;
  private final Map<String, SortedSet<String>> tags;
  private final Map<Kind, Integer> kinds;
  private final Set<String> destinations;
  private final int[] addressHashes;

  /// @param name as [Service#kind]; empty for an ordinary instance
  public record Kind(String name, boolean connectNative) implements Comparable<Kind> {
    @Override
    public int compareTo(Kind other) {
      return OrderedKey.compare(this, other);
    }
  }

  /// @param all the instances, at least one
  ServiceDigest(List<Service> all) {
    name = all.getFirst().name();
    instances = all.size();
    agentless = (int) all.stream().filter(it -> FoldedName.same(it.node(), Node.AGENTLESS)).count();
    Map<String, SortedSet<String>> bySpelling = new TreeMap<>();
    Map<Kind, Integer> counts = new HashMap<>();
    Set<String> proxied = new TreeSet<>();
    int[] hashes = new int[instances];
    int addresses = 0;
    for (Service instance : all) {
      SortedSet<String> own = bySpelling.computeIfAbsent(instance.name(), _ -> new TreeSet<>());
      if (instance.tags() != null) {
        own.addAll(instance.tags());
      }
      counts.merge(new Kind(instance.kind(), instance.mesh().connectNative()), 1, Integer::sum);
      if (instance.kind().equals(Service.PROXY)) {
        proxied.add(FoldedName.fold(instance.mesh().proxy().destinationServiceName()));
      }
      if (!instance.address().isEmpty()) {
        hashes[addresses++] = AddressHash.of(instance.address());
      }
    }
    bySpelling.replaceAll((_, own) -> Collections.unmodifiableSortedSet(own));
    tags = Collections.unmodifiableMap(bySpelling);
    kinds = HashTables.copyOf(counts);
    destinations = Collections.unmodifiableSet(proxied);
    addressHashes = Arrays.copyOf(hashes, addresses);
    Arrays.sort(addressHashes);
  }

  /// The name as its first instance spells it.
  public String name() {
    return name;
  }

  public int instances() {
    return instances;
  }

  /// How many of its instances are on the node [Node#AGENTLESS].
  public int agentless() {
    return agentless;
  }

  Map<Kind, Integer> kinds() {
    return kinds;
  }

  /// The tags of all instances, for each spelling of the name.
  public Map<String, SortedSet<String>> tags() {
    return tags;
  }

  /// The folded names of the services for which its instances are proxies.
  public Set<String> destinations() {
    return destinations;
  }

  boolean mayHaveAddress(int hash) {
    return Arrays.binarySearch(addressHashes, hash) >= 0;
  }
}
