package org.consulkv.http.discovery.catalog;

import java.util.LinkedHashMap;
import java.util.Map;
import org.consulkv.http.request.QueryString;
import org.consulkv.http.route.ApiRequest;
import org.consulkv.http.route.ViewedRequests;
import org.consulkv.http.schema.Parameter;
import org.consulkv.server.discovery.catalog.ListOptions;
import org.consulkv.server.discovery.catalog.WanAddresses;
import org.consulkv.server.format.filter.Filter;
import org.consulkv.server.format.filter.Selectors;

/// Parses the parameters that the reads of the catalog share.
public final class CatalogParameters {
  private static final String THIS_AGENT = "_agent";

  private CatalogParameters() {}

  /// @throws org.consulkv.server.engine.error.ApiException if the filter is malformed
  static <T> ListOptions<T> list(ApiRequest request, Selectors<T> selectors) {
    QueryString query = request.query();
    if (query.isEmpty()) {
      return new ListOptions<>(Map.of(), Filter.parse("", selectors), "");
    }
    String near = query.first(Parameter.NEAR);
    return new ListOptions<>(
        nodeMeta(query),
        Filter.parse(query.first(Parameter.FILTER), selectors),
        near.equals(THIS_AGENT) ? request.head().nodeName() : near);
  }

  /// The key-value pairs of `?node-meta=key:value`, all of which must match.
  static Map<String, String> nodeMeta(QueryString query) {
    Map<String, String> meta = new LinkedHashMap<>();
    for (String pair : query.all(Parameter.NODE_META)) {
      int colon = pair.indexOf(':');
      meta.put(
          colon < 0 ? pair : pair.substring(0, colon), colon < 0 ? "" : pair.substring(colon + 1));
    }
    return meta;
  }

  /// The translation of addresses for the client of this request.
  public static WanAddresses addresses(ApiRequest request) {
    return new WanAddresses(
        request.head().settings().translatesFor(), ViewedRequests.datacenter(request.head()));
  }
}
