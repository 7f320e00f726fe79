package org.consulkv.server.format.json;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.consulkv.server.format.json.MappedField.Origin;
import org.consulkv.server.format.json.RecordAccess.Component;
import org.consulkv.server.format.json.RecordAccess.Draft;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;

/// The JSON form of one object: a table with one line for each field, in the order of the output.
/// Writing, reading, the selectors of filters (`Selectors.of`) and the OpenAPI schema (one line in
/// `ApiObjects`) follow from it.
///
/// ```java
/// static final JsonMapping<Policy> POLICY =
///     JsonMapping.of(Policy.class)
///         .field("ID", TEXT.as(AclId::text, AclJson::id)) // a converted type
///         .field("Name")                            // the component of that name, and its type
///         .field("Datacenters", OMIT_EMPTY)         // see FieldOption
///         .field("Links", "grants.links", LINK.list()) // another, here a nested, component
///         .field("DNS", "dnsTtl", TEXT.inside("TTL"))  // {"DNS": {"TTL": "10s"}}
///         .computed("Hash", BASE64, ConsulHash::of) // only written
///         .indexes();
/// static final JsonMapping<Policy> LISTED = POLICY.without("Links"); // a variant
///
/// POLICY.write(json, policy);
/// POLICY.list().write(json, policies);
/// Policy policy = POLICY.read(body);
/// ```
///
/// Strings, booleans, `int`, `long`, `double`, `Duration`, `Instant`, `Bytes`, and lists, maps and
/// optionals of them need no declared type; see [JsonTypes]. A name that is not a component fails
/// when the mapping is created. Not all of them can be read: a list must hold strings, doubles or
/// objects, and a map strings, lists of strings or objects.
///
/// Reading calls the record's canonical constructor. A field that is missing or `null`, and a
/// component without a field, have their zero value. Unknown fields in a request are refused,
/// unless the mapping is [#lenient]. If a request differs from the stored object, give it a record
/// and a mapping of its own. Types that are only written need not be records.
///
/// Threading: immutable; each method that declares something returns a new mapping.
public final class JsonMapping<T> implements JsonType<T> {
  private static final List<String> EXCLUDED_SCOPES =
      List.of(
          "Namespace", "Partition", "DestinationPartition", "PeerName", "Peer", "SamenessGroup");

  private final Class<T> type;
  private final List<MappedField> fields;
  private final List<String> accepted;
  private final boolean lenient;
  private final MappedField[] written;
  private final List<String> known;
  private final List<String> excludedScopes = new ArrayList<>(EXCLUDED_SCOPES);

  private JsonMapping(
      Class<T> type, List<MappedField> fields, List<String> accepted, boolean lenient) {
    this.type = type;
    this.fields = List.copyOf(fields);
    this.accepted = accepted;
    this.lenient = lenient;
    known = new ArrayList<>(accepted);
    excludedScopes.retainAll(accepted);
    List<MappedField> output = new ArrayList<>();
    for (MappedField field : fields) {
      if (field.has(FieldOption.FILTER_ONLY)) {
        continue;
      }
      known.add(field.name());
      known.addAll(field.aliases());
      if (!field.has(FieldOption.INPUT_ONLY)) {
        output.add(field);
      }
    }
    written = output.toArray(new MappedField[0]);
  }

  /// A mapping without fields.
  public static <T> JsonMapping<T> of(Class<T> type) {
    return new JsonMapping<>(type, List.of(), List.of(), false);
  }

  /// Adds a field for the component with the same name, ignoring case.
  public JsonMapping<T> field(String name, FieldOption... options) {
    return field(name, name, options);
  }

  public JsonMapping<T> field(String name, JsonType<?> json, FieldOption... options) {
    return field(name, name, json, options);
  }

  /// Adds a field for a component, or for a nested one such as `mesh.proxy`.
  public JsonMapping<T> field(String name, String component, FieldOption... options) {
    Component last = RecordAccess.path(type, component).getLast();
    return field(name, component, JsonTypes.of(last.generic()), options);
  }

  public JsonMapping<T> field(
      String name, String component, JsonType<?> json, FieldOption... options) {
    return add(name, json, new Origin(RecordAccess.path(type, component), null, false), options);
  }

  /// Adds a field that is only written. Requests may contain it.
  @SuppressWarnings("unchecked") // The function is only applied to a T.
  public <V> JsonMapping<T> computed(
      String name, JsonType<V> json, Function<T, @Nullable V> value, FieldOption... options) {
    var function = (Function<Object, @Nullable Object>) (Function<?, ?>) value;
    return add(name, json, new Origin(List.of(), function, false), options);
  }

  /// Adds a nested object whose fields are components of this record.
  public JsonMapping<T> group(String name, JsonMapping<T> group, FieldOption... options) {
    return add(name, group, new Origin(List.of(), null, true), options);
  }

  /// Adds `CreateIndex` and `ModifyIndex`, which the server sets and filters cannot select.
  public JsonMapping<T> indexes() {
    return field("CreateIndex", FieldOption.OUTPUT_ONLY, FieldOption.NO_FILTER)
        .field("ModifyIndex", FieldOption.OUTPUT_ONLY, FieldOption.NO_FILTER);
  }

  /// Adds all fields of a component's mapping to this object, without nesting.
  public JsonMapping<T> include(String component, JsonMapping<?> inner) {
    List<Component> path = RecordAccess.path(type, component);
    List<MappedField> all = new ArrayList<>(fields);
    inner.fields.forEach(field -> all.add(field.below(path)));
    return with(all).accepts(inner.accepted.toArray(new String[0]));
  }

  /// Adds all fields of another mapping of this type.
  public JsonMapping<T> include(JsonMapping<? super T> other) {
    List<MappedField> all = new ArrayList<>(fields);
    all.addAll(other.fields);
    return with(all).accepts(other.accepted.toArray(new String[0]));
  }

  /// Lets requests contain further fields, which this mapping ignores. One that names a namespace,
  /// partition or peer must be empty or `default`.
  public JsonMapping<T> accepts(String... names) {
    List<String> all = new ArrayList<>(accepted);
    all.addAll(List.of(names));
    return new JsonMapping<>(type, fields, all, lenient);
  }

  /// Ignores all unknown fields of this object; nested objects decide for themselves.
  public JsonMapping<T> lenient() {
    return new JsonMapping<>(type, fields, accepted, true);
  }

  /// A variant without some fields.
  public JsonMapping<T> without(String... names) {
    List<MappedField> all = new ArrayList<>(fields);
    for (String name : names) {
      all.remove(find(name));
    }
    return with(all);
  }

  /// A variant in which a field has further options.
  public JsonMapping<T> change(String name, FieldOption... options) {
    return replace(name, find(name).with(List.of(options), List.of()));
  }

  /// A variant in which each field has a further option, which may depend on its name.
  public JsonMapping<T> changeAll(Function<String, FieldOption> option) {
    return with(
        fields.stream().map(it -> it.with(List.of(option.apply(it.name())), List.of())).toList());
  }

  /// A variant in which a field has another type.
  public JsonMapping<T> change(String name, JsonType<?> json) {
    return replace(name, find(name).typed(json));
  }

  /// A variant that writes these fields even if they are empty.
  public JsonMapping<T> always(String... names) {
    JsonMapping<T> changed = this;
    for (String name : names) {
      changed = changed.replace(name, find(name).with(List.of(), List.of(FieldOption.OMIT_EMPTY)));
    }
    return changed;
  }

  public JsonMapping<T> rename(String name, String newName) {
    return replace(name, find(name).named(newName));
  }

  /// A variant in which all fields have other names.
  public JsonMapping<T> rename(UnaryOperator<String> newName) {
    return with(fields.stream().map(field -> field.named(newName.apply(field.name()))).toList());
  }

  /// A variant in which these fields directly follow the anchor.
  public JsonMapping<T> after(String anchor, String... names) {
    List<MappedField> all = new ArrayList<>(without(names).fields);
    int position = all.indexOf(find(anchor));
    for (String name : names) {
      all.add(++position, find(name));
    }
    return with(all);
  }

  public List<MappedField> fields() {
    return fields;
  }

  @Override
  public void write(JsonGenerator json, T value) {
    json.writeStartObject();
    writeFields(json, value);
    json.writeEndObject();
  }

  /// The compact JSON of a value.
  public byte[] bytes(T value) {
    return Json.bytes(false, json -> write(json, value));
  }

  /// Writes the fields into an object that the caller has started.
  @SuppressWarnings("ReferenceEquality") // Each component has one instance.
  public void writeFields(JsonGenerator json, T value) {
    // The fields of an included record follow each other, so it is fetched once.
    Component holder = null;
    Object start = value;
    for (MappedField field : written) {
      if (field.holder() != holder) {
        holder = field.holder();
        start = holder == null ? value : holder.get(value);
      }
      field.write(json, start);
    }
  }

  /// Reads a request body, within the limits of [JsonReader].
  public T read(byte[] body) throws JsonDecodeException {
    return read(JsonObject.of(JsonReader.read(body)));
  }

  public T read(FieldSource in) throws JsonDecodeException {
    return build(in, null);
  }

  /// Reads an object. Missing fields, and components without a field, are taken from the defaults.
  public T readOver(T defaults, FieldSource in) throws JsonDecodeException {
    return build(in, defaults);
  }

  @Override
  public T read(FieldSource in, String name) throws JsonDecodeException {
    FieldSource object = in.object(name);
    return read(object == null ? JsonObject.EMPTY : object);
  }

  @Override
  public boolean isEmpty(T value) {
    for (MappedField field : written) {
      Object part = field.get(value);
      if (part != null && !field.type().isEmpty(part)) {
        return false;
      }
    }
    return true;
  }

  private T build(FieldSource in, @Nullable T defaults) throws JsonDecodeException {
    var draft = new Draft(type, defaults);
    readInto(in, draft);
    return type.cast(draft.build());
  }

  void readInto(FieldSource in, Draft draft) throws JsonDecodeException {
    if (!lenient) {
      in.onlyKnows(known);
    }
    if (in.isRequest()) {
      refuseExcluded(in);
    }
    for (MappedField field : fields) {
      field.read(in, draft);
    }
  }

  /// Refuses a field that would be dropped although it puts the object into another scope.
  private void refuseExcluded(FieldSource in) throws JsonDecodeException {
    for (String name : excludedScopes) {
      if (in.has(name)) {
        String value = in.text(name);
        if (!value.isEmpty() && !value.equals("default")) {
          throw new JsonDecodeException(
              name
                  + " must be empty: consul-kv excludes namespaces, partitions and cluster"
                  + " peering");
        }
      }
    }
  }

  private JsonMapping<T> add(String name, JsonType<?> json, Origin origin, FieldOption... options) {
    List<MappedField> all = new ArrayList<>(fields);
    all.add(new MappedField(name, json, origin, List.of(options)));
    return with(all);
  }

  private JsonMapping<T> replace(String name, MappedField field) {
    List<MappedField> all = new ArrayList<>(fields);
    all.set(all.indexOf(find(name)), field);
    return with(all);
  }

  private JsonMapping<T> with(List<MappedField> all) {
    return new JsonMapping<>(type, all, accepted, lenient);
  }

  private MappedField find(String name) {
    for (MappedField field : fields) {
      if (field.name().equals(name)) {
        return field;
      }
    }
    throw new IllegalArgumentException("the mapping of " + type + " has no field " + name);
  }
}
