package org.consulkv.mesh.configentry;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.UnaryOperator;
import org.consulkv.net.Ascii;
import org.consulkv.state.configentry.ConfigEntry;
import org.consulkv.state.configentry.ConfigValue.Fields;
import org.consulkv.state.configentry.ConfigValue.Items;
import org.consulkv.state.configentry.ConfigValue.Numeric;
import org.consulkv.state.configentry.ConfigValue.Text;

/// Values that an entry gets when its author leaves them out, and values that are computed.
final class ConfigEntryDefaults {
  private ConfigEntryDefaults() {}

  static Fields complete(String kind, Fields entry) {
    return switch (kind) {
      case ConfigEntry.INGRESS_GATEWAY ->
          withEach(entry, "Listeners", listener -> withDefault(listener, "Protocol", "tcp"));
      case ConfigKinds.SERVICE_INTENTIONS -> intentions(entry);
      case ConfigEntry.PROXY_DEFAULTS -> withDefault(entry, "Name", ConfigEntry.GLOBAL);
      case ConfigEntry.SERVICE_ROUTER -> withEach(entry, "Routes", ConfigEntryDefaults::route);
      default -> entry;
    };
  }

  /// Methods are stored in upper case.
  private static Fields route(Fields route) {
    Fields match = route.object("Match");
    Fields http = match.object("HTTP");
    List<Text> methods =
        http.texts("Methods").stream().map(method -> new Text(Ascii.upper(method))).toList();
    return methods.isEmpty()
        ? route
        : route.with(
            "Match", match.with("HTTP", http.with("Methods", new Items(List.copyOf(methods)))));
  }

  /// The most specific source comes first.
  private static Fields intentions(Fields entry) {
    boolean anyDestination = entry.text("Name").equals("*");
    Fields completed =
        withEach(
            entry,
            "Sources",
            source -> {
              boolean anySource = source.text("Name").equals("*");
              int precedence = (anyDestination ? 6 : 9) - (anySource ? 1 : 0);
              return withDefault(source, "Type", "consul")
                  .with("Precedence", new Numeric(precedence));
            });
    List<Fields> sources = new ArrayList<>(completed.objects("Sources"));
    sources.sort(
        Comparator.comparingDouble((Fields source) -> source.number("Precedence")).reversed());
    return sources.isEmpty()
        ? completed
        : completed.with("Sources", new Items(List.copyOf(sources)));
  }

  private static Fields withEach(Fields object, String list, UnaryOperator<Fields> change) {
    List<Fields> elements = object.objects(list);
    return elements.isEmpty()
        ? object
        : object.with(list, new Items(List.copyOf(elements.stream().map(change).toList())));
  }

  private static Fields withDefault(Fields object, String name, String value) {
    return object.text(name).isEmpty() ? object.with(name, new Text(value)) : object;
  }
}
