package org.consulkv.mesh.intention;

import static org.consulkv.server.format.json.FieldOption.NO_FILTER;
import static org.consulkv.server.format.json.FieldOption.OMIT_EMPTY;
import static org.consulkv.server.format.json.FieldOption.OMIT_NULL;
import static org.consulkv.server.format.json.JsonTypes.INT32;
import static org.consulkv.server.format.json.JsonTypes.TEXT;
import static org.consulkv.server.format.json.JsonTypes.TEXT_MAP;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Function;
import org.consulkv.server.format.filter.Selectors;
import org.consulkv.server.format.json.ConfigJson;
import org.consulkv.server.format.json.JsonMapping;
import org.consulkv.state.configentry.ConfigValue.Fields;
import org.consulkv.state.configentry.ConfigValue.Text;
import org.jspecify.annotations.Nullable;

/// The JSON of intentions. Fields that the stored source lacks are omitted.
public final class IntentionJson {
  public static final JsonMapping<Intention> INTENTION =
      JsonMapping.of(Intention.class)
          .computed("ID", TEXT, text(Intention.ID), OMIT_NULL)
          .computed("Description", TEXT, text("Description"), OMIT_NULL)
          .computed("SourceNS", TEXT, _ -> Intention.NAMESPACE)
          .computed("SourceName", TEXT, Intention::source)
          .computed("DestinationNS", TEXT, _ -> Intention.NAMESPACE)
          .field("DestinationName", "destination")
          .computed("SourceType", TEXT, text("Type"), OMIT_NULL)
          .computed("Action", TEXT, text("Action"), OMIT_NULL)
          .computed(
              "Permissions",
              ConfigJson.TREE.list(),
              it -> it.fields().objects("Permissions"),
              OMIT_EMPTY,
              NO_FILTER)
          .computed("Meta", TEXT_MAP, IntentionJson::meta, OMIT_EMPTY)
          .computed("Precedence", INT32, Intention::precedence)
          .computed("CreatedAt", TEXT, text(Intention.CREATED), OMIT_NULL, NO_FILTER)
          .computed("UpdatedAt", TEXT, text(Intention.UPDATED), OMIT_NULL, NO_FILTER)
          // Only in the schema: clients send back what they read from Consul.
          .computed("Hash", TEXT, _ -> null, OMIT_NULL, NO_FILTER)
          .indexes();

  public static final Selectors<Intention> SELECTORS = Selectors.of(INTENTION);

  private IntentionJson() {}

  private static Function<Intention, @Nullable String> text(String name) {
    return intention -> intention.fields().get(name) instanceof Text(String text) ? text : null;
  }

  private static Map<String, String> meta(Intention intention) {
    Fields stored = intention.meta();
    Map<String, String> meta = new LinkedHashMap<>();
    stored.fields().keySet().forEach(key -> meta.put(key, stored.text(key)));
    return meta;
  }
}
