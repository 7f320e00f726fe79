package org.consulkv.server.discovery.catalog;

import org.consulkv.server.format.filter.Selectors;
import org.consulkv.state.catalog.CatalogQueries.Health;
import org.consulkv.state.catalog.CatalogQueries.Instance;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.Node;
import org.consulkv.state.catalog.Service;

/// The fields of nodes, services and checks that `?filter=` can select.
public final class CatalogSelectors {
  public static final Selectors<Node> NODE = Selectors.of(CatalogJson.NODE);
  public static final Selectors<Service> SERVICE = Selectors.of(CatalogJson.SERVICE);
  public static final Selectors<Instance> INSTANCE = Selectors.of(InstanceJson.FLAT);
  public static final Selectors<Check> CHECK = Selectors.of(CatalogJson.CHECK);
  public static final Selectors<Health> HEALTH = Selectors.of(InstanceJson.HEALTH);

  private CatalogSelectors() {}
}
