package org.consulkv.http.ui;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.consulkv.state.catalog.CatalogQueries.Health;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.Service;

/// The summary of all instances of a service.
///
/// Threading: confined to one query while it is filled.
final class ServiceSummary {
  private static final String EXTERNAL_SOURCE = "external-source";

  private final String name;
  private final SortedSet<String> nodes = new TreeSet<>();
  private final SortedSet<String> tags = new TreeSet<>();
  private final SortedSet<String> externalSources = new TreeSet<>();
  private final Set<List<String>> counted = new HashSet<>();
  private String kind = "";
  private boolean hasProxy;
  private boolean hasTransparentProxy;
  private int instances;
  private int passing;
  private int warning;
  private int critical;

  ServiceSummary(String name) {
    this.name = name;
  }

  void add(Health health) {
    instances++;
    kind = health.service().kind();
    nodes.add(health.node().name());
    if (health.service().tags() != null) {
      tags.addAll(health.service().tags());
    }
    Map<String, String> meta = health.service().meta();
    String source = meta == null ? null : meta.get(EXTERNAL_SOURCE);
    if (source != null && !source.isEmpty()) {
      externalSources.add(source);
    }
    for (Check check : health.checks()) {
      if (counted.add(List.of(check.node(), check.id()))) {
        count(check.status());
      }
    }
  }

  /// @param proxy a proxy that the service mesh uses to reach this service
  void addProxy(Service proxy) {
    hasProxy = true;
    hasTransparentProxy |= proxy.mesh().proxy().mode().equals("transparent");
  }

  private void count(String status) {
    switch (status) {
      case Check.PASSING -> passing++;
      case Check.WARNING -> warning++;
      case Check.CRITICAL -> critical++;
      default -> {} // other statuses are not counted
    }
  }

  String name() {
    return name;
  }

  /// The kind of a proxy or gateway; empty for other services.
  String kind() {
    return kind;
  }

  boolean hasProxy() {
    return hasProxy;
  }

  boolean hasTransparentProxy() {
    return hasTransparentProxy;
  }

  SortedSet<String> nodes() {
    return nodes;
  }

  SortedSet<String> tags() {
    return tags;
  }

  SortedSet<String> externalSources() {
    return externalSources;
  }

  int instances() {
    return instances;
  }

  int passing() {
    return passing;
  }

  int warning() {
    return warning;
  }

  int critical() {
    return critical;
  }
}
