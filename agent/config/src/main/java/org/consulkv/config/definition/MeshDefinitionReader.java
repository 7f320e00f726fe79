package org.consulkv.config.definition;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.consulkv.server.json.JsonDocument;
import org.consulkv.state.catalog.MeshSettings;
import org.consulkv.state.catalog.Proxy;
import org.consulkv.state.catalog.Proxy.Upstream;
import org.jspecify.annotations.Nullable;

/// Reads the service mesh settings of a service; [MeshJson] writes them.
public final class MeshDefinitionReader {
  private MeshDefinitionReader() {}

  /// @param service the fields of the service
  public static <E extends Exception> MeshSettings read(DefinitionFields<E> service) throws E {
    DefinitionFields<E> connect = service.object("connect");
    boolean connectNative = connect != null && connect.flag("native");
    DefinitionFields<E> proxy = service.object("proxy");
    if (proxy == null) {
      return connectNative ? new MeshSettings(true, Proxy.NONE) : MeshSettings.NONE;
    }
    return new MeshSettings(connectNative, proxy(proxy));
  }

  private static <E extends Exception> Proxy proxy(DefinitionFields<E> fields) throws E {
    DefinitionFields<E> transparent = fields.object("transparent_proxy");
    List<Upstream> upstreams = new ArrayList<>();
    for (DefinitionFields<E> upstream : fields.objects("upstreams")) {
      upstreams.add(upstream(upstream));
    }
    return new Proxy(
        fields.text("destination_service_name"),
        fields.text("destination_service_id"),
        fields.text("local_service_address"),
        fields.integer("local_service_port"),
        fields.text("local_service_socket_path"),
        fields.text("mode"),
        transparent == null ? 0 : transparent.integer("outbound_listener_port"),
        transparent != null && transparent.flag("dialed_directly"),
        mode(fields.object("mesh_gateway")),
        fields.document("config"),
        expose(fields.object("expose")),
        upstreams);
  }

  private static <E extends Exception> Upstream upstream(DefinitionFields<E> fields) throws E {
    return new Upstream(
        fields.text("destination_type"),
        fields.text("destination_name"),
        fields.text("datacenter"),
        fields.text("local_bind_address"),
        fields.integer("local_bind_port"),
        fields.text("local_bind_socket_path"),
        fields.text("local_bind_socket_mode"),
        mode(fields.object("mesh_gateway")),
        fields.document("config"));
  }

  private static <E extends Exception> String mode(@Nullable DefinitionFields<E> gateway) throws E {
    return gateway == null ? "" : gateway.text("mode");
  }

  /// Returns the exposed paths in the API's format, without fields that are not set.
  private static <E extends Exception> String expose(@Nullable DefinitionFields<E> fields)
      throws E {
    if (fields == null) {
      return "";
    }
    Map<String, Object> expose = new LinkedHashMap<>();
    if (fields.flag("checks")) {
      expose.put("Checks", true);
    }
    List<Map<String, Object>> paths = new ArrayList<>();
    for (DefinitionFields<E> path : fields.objects("paths")) {
      Map<String, Object> shown = new LinkedHashMap<>();
      put(shown, "ListenerPort", path.integer("listener_port"));
      put(shown, "Path", path.text("path"));
      put(shown, "LocalPathPort", path.integer("local_path_port"));
      put(shown, "Protocol", path.text("protocol"));
      paths.add(shown);
    }
    if (!paths.isEmpty()) {
      expose.put("Paths", paths);
    }
    return JsonDocument.of(expose);
  }

  private static void put(Map<String, Object> object, String name, String text) {
    if (!text.isEmpty()) {
      object.put(name, text);
    }
  }

  private static void put(Map<String, Object> object, String name, int number) {
    if (number != 0) {
      object.put(name, (long) number);
    }
  }
}
