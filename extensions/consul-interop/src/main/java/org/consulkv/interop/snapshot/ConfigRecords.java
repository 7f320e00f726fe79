package org.consulkv.interop.snapshot;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.msgpack.MalformedException;
import org.consulkv.base.msgpack.MsgReader;
import org.consulkv.interop.support.ConsulFeature;
import org.consulkv.mesh.configentry.ConfigStructs;
import org.consulkv.mesh.intention.Intention;
import org.consulkv.net.Ascii;
import org.consulkv.state.configentry.ConfigEntry;
import org.consulkv.state.configentry.ConfigValue;
import org.consulkv.state.configentry.ConfigValue.Fields;
import org.consulkv.state.configentry.ConfigValue.Items;
import org.consulkv.state.configentry.ConfigValue.Text;
import org.jspecify.annotations.Nullable;

/// Converts configuration entries and intentions. The record of an entry is a byte string with two
/// MessagePack values: the kind, and a request with the entry. An entry of kind `proxy-defaults` is
/// in another byte string.
final class ConfigRecords {
  private static final List<String> TIMES = List.of(Intention.CREATED, Intention.UPDATED);

  private ConfigRecords() {}

  /// Returns the entry as it is in the file; see [#normalize].
  static ConfigEntry entry(@Nullable Object value) throws MalformedException {
    if (!(value instanceof Bytes encoded)) {
      throw new MalformedException("expected bytes");
    }
    var reader = new MsgReader(encoded, RecordReader.MAX_DEPTH);
    if (!(reader.value() instanceof Bytes kind)) {
      throw new MalformedException("expected the kind of the entry");
    }
    Object entry = RecordFields.of(reader.value()).value("Entry");
    if (entry instanceof Bytes nested) {
      entry = new MsgReader(nested, RecordReader.MAX_DEPTH).value();
    }
    RecordFields in = RecordFields.of(entry);
    Fields data = (Fields) Documents.of(entry);
    if (kind.toUtf8().equals(ConfigEntry.SERVICE_INTENTIONS)) {
      Iterator<Fields> sources = data.objects("Sources").iterator();
      var _ = in.objects("Sources", source -> source.requiredText("Name"));
      data =
          data.with(
              "Sources",
              new Items(
                  in.objects(
                      "Sources",
                      source ->
                          sources
                              .next()
                              .with(Intention.CREATED, time(source, Intention.CREATED))
                              .with(Intention.UPDATED, time(source, Intention.UPDATED)))));
    }
    return new ConfigEntry(
        kind.toUtf8(), in.text("Name"), data, in.createIndex(), in.modifyIndex());
  }

  /// Reports an entry of an excluded feature for the checks before a switch.
  static void reportFeature(ConfigEntry entry, ConversionReport report) {
    String name = entry.kind() + "/" + entry.name();
    ConsulFeature.ofEntry(entry.kind()).ifPresent(feature -> report.use(feature, "", name));
    if (entry.kind().equals(ConfigEntry.SERVICE_DEFAULTS)
        && entry.data().object("Destination").number("Port") != 0) {
      report.use(ConsulFeature.DESTINATION, "", name);
    }
  }

  private static Text time(RecordFields in, String name) {
    return new Text(in.time(name).map(Instant::toString).orElse(""));
  }

  /// Converts an intention of Consul before 1.9 to an entry with one source.
  static ConfigEntry intention(RecordFields in) {
    in.ignore("Hash", "Precedence");
    String name = in.requiredText("DestinationName");
    Fields source =
        Fields.NONE
            .with("Name", new Text(in.text("SourceName")))
            .with("Namespace", namespace(in.text("SourceNS")))
            .with("Type", new Text(in.text("SourceType")))
            .with("Action", new Text(in.text("Action")))
            .with("Description", new Text(in.text("Description")))
            .with(Intention.ID, new Text(in.text("ID")))
            .with(Intention.META, in.document("Meta"))
            .with(Intention.CREATED, time(in, "CreatedAt"))
            .with(Intention.UPDATED, time(in, "UpdatedAt"));
    Fields data =
        Fields.NONE
            .with("Name", new Text(name))
            .with("Namespace", namespace(in.text("DestinationNS")))
            .with("Sources", new Items(List.of(source)));
    return new ConfigEntry(
        ConfigEntry.SERVICE_INTENTIONS, name, data, in.createIndex(), in.modifyIndex());
  }

  /// The wildcard includes the only namespace that exists here.
  private static Text namespace(String name) {
    return new Text(name.equals(Intention.WILDCARD) || name.equals("default") ? "" : name);
  }

  /// Joins the sources of two entries for the same destination.
  static ConfigEntry merge(ConfigEntry one, ConfigEntry other) {
    List<ConfigValue> sources = new ArrayList<>(one.data().objects("Sources"));
    sources.addAll(other.data().objects("Sources"));
    return new ConfigEntry(
        one.kind(),
        one.name(),
        one.data().with("Sources", new Items(sources)),
        Math.min(one.createIndex(), other.createIndex()),
        Math.max(one.modifyIndex(), other.modifyIndex()));
  }

  /// Returns the entry in the form in which it is stored.
  ///
  /// @throws org.consulkv.server.engine.error.ApiException if this release does not support its
  ///   kind or one of its settings
  static ConfigEntry normalize(ConfigEntry given) {
    Map<String, Fields> originals = new HashMap<>();
    given.data().objects("Sources").forEach(source -> originals.put(source.text("Name"), source));
    ConfigEntry parsed =
        ConfigStructs.parse(given.kind(), withLegacyFields(withoutDerived(given), Map.of()));
    return new ConfigEntry(
        parsed.kind(),
        parsed.name(),
        withLegacyFields(parsed.data(), originals),
        given.createIndex(),
        given.modifyIndex());
  }

  /// Later releases store a copy of `Config.protocol` in `proxy-defaults`.
  private static Fields withoutDerived(ConfigEntry entry) {
    Fields data = entry.data();
    boolean isCopy =
        entry.kind().equals(ConfigEntry.PROXY_DEFAULTS)
            && Ascii.same(data.text("Protocol"), data.object("Config").text("protocol"));
    return isCopy ? data.with("Protocol", new Text("")) : data;
  }

  /// Replaces the fields that only intentions with an id have. They are stored, but not accepted in
  /// an entry.
  private static Fields withLegacyFields(Fields entry, Map<String, Fields> originals) {
    List<ConfigValue> sources = new ArrayList<>();
    for (Fields source : entry.objects("Sources")) {
      Fields original = originals.getOrDefault(source.text("Name"), Fields.NONE);
      Map<String, ConfigValue> fields = new LinkedHashMap<>(source.fields());
      for (String name :
          List.of(Intention.ID, Intention.META, Intention.CREATED, Intention.UPDATED)) {
        boolean set = !original.text(name).isEmpty() || !original.object(name).equals(Fields.NONE);
        fields.compute(name, (_, _) -> set ? original.get(name) : null);
      }
      sources.add(new Fields(fields));
    }
    return sources.isEmpty() ? entry : entry.with("Sources", new Items(sources));
  }

  static Bytes write(ConfigEntry entry) {
    Map<String, @Nullable Object> fields = ConfigStructs.typed(entry);
    RecordBuilder out = RecordBuilder.indexed(entry.createIndex(), entry.modifyIndex());
    fields.forEach(out::with);
    if (fields.get("Sources") instanceof List<?> typed) {
      Iterator<?> sources = typed.iterator();
      out.withList(
          "Sources",
          entry.data().objects("Sources"),
          stored -> source((Map<?, ?>) sources.next(), stored));
    }
    Object content =
        entry.kind().equals(ConfigEntry.PROXY_DEFAULTS) ? RecordBuilder.encode(out) : out;
    return RecordBuilder.encode(entry.kind())
        .concat(
            RecordBuilder.encode(
                RecordBuilder.of("Entry", content).withEach("", "Datacenter", "Op", "Token")));
  }

  /// Whether [#writeIntentions] can convert the entry: it has no rules for HTTP requests.
  static boolean hasOnlyPlainIntentions(ConfigEntry entry) {
    return entry.kind().equals(ConfigEntry.SERVICE_INTENTIONS)
        && entry.data().objects("Sources").stream().noneMatch(it -> it.text("Action").isEmpty());
  }

  /// Converts an entry to the intentions of Consul before 1.9, which all have an id.
  static List<RecordBuilder> writeIntentions(ConfigEntry entry) {
    List<RecordBuilder> intentions = new ArrayList<>();
    for (Fields source : entry.data().objects("Sources")) {
      String id = source.text(Intention.ID);
      byte[] ends = (source.text("Name") + "\0" + entry.name()).getBytes(StandardCharsets.UTF_8);
      intentions.add(
          RecordBuilder.indexed(entry.createIndex(), entry.modifyIndex())
              .with("ID", id.isEmpty() ? UUID.nameUUIDFromBytes(ends).toString() : id)
              .withEach(Intention.NAMESPACE, "SourceNS", "DestinationNS")
              .with("SourceName", source.text("Name"))
              .with("SourceType", "consul")
              .with("DestinationName", entry.name())
              .with("Action", source.text("Action"))
              .with("Description", source.text("Description"))
              .with("Precedence", (long) source.number("Precedence"))
              .with("Meta", source.get(Intention.META))
              .with("CreatedAt", instant(source, Intention.CREATED))
              .with("UpdatedAt", instant(source, Intention.UPDATED)));
    }
    return intentions;
  }

  private static @Nullable Instant instant(Fields source, String name) {
    return source.text(name).isEmpty() ? null : Instant.parse(source.text(name));
  }

  private static RecordBuilder source(Map<?, ?> typed, Fields stored) {
    RecordBuilder out =
        RecordBuilder.of(Intention.ID, stored.text(Intention.ID))
            .with(Intention.META, stored.get(Intention.META));
    typed.forEach((name, value) -> out.with(String.valueOf(name), value));
    for (String name : TIMES) {
      out.with(name, instant(stored, name));
    }
    return out;
  }
}
