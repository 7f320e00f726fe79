package org.consulkv.registry.local;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.consulkv.server.format.json.FieldOption.INPUT_ONLY;
import static org.consulkv.server.format.json.FieldOption.NULLABLE;
import static org.consulkv.server.format.json.FieldOption.OMIT_EMPTY;
import static org.consulkv.server.format.json.FieldOption.readBy;
import static org.consulkv.server.format.json.JsonTypes.TEXT;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32C;
import org.consulkv.checks.CheckSettings.Origin;
import org.consulkv.checks.definition.CheckDefinition;
import org.consulkv.checks.result.CheckStatus;
import org.consulkv.config.definition.CheckJson;
import org.consulkv.hcl.JsonSyntaxParser;
import org.consulkv.hcl.SyntaxException;
import org.consulkv.server.discovery.catalog.CatalogJson;
import org.consulkv.server.format.json.JsonDecodeException;
import org.consulkv.server.format.json.JsonMapping;
import org.consulkv.server.format.json.SyntaxFields;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.InstanceHolder;
import org.consulkv.state.catalog.Service;
import org.jspecify.annotations.Nullable;

/// The JSON of saved services, checks and heartbeats, in Consul's format.
final class SavedJson {
  /// The last heartbeat of a TTL check.
  ///
  /// @param expires when it becomes invalid, in seconds since 1970
  record Heartbeat(String checkId, CheckStatus status, String output, long expires) {}

  /// The service of a check, for when the check's own file cannot be read.
  ///
  /// @param serviceId empty for a check of the node
  record Owner(String checkId, String serviceId) {}

  /// The content of the file of [CheckResumption].
  ///
  /// @param listedIndex the ModifyIndex of the node's passing `serfHealth`; 0 if it proves nothing
  /// @param bootId changes when the machine reboots; empty if it is unknown
  /// @param unconfirmed the IDs of checks whose status in the catalog was carried over already
  /// @param isGraceful whether the process has stopped for a graceful restart
  /// @param results those of all checks at that time, each in the form of a heartbeat
  record RestartState(
      long listedIndex,
      String bootId,
      List<String> unconfirmed,
      boolean isGraceful,
      List<Heartbeat> results) {
    static final RestartState NONE = new RestartState(0, "", List.of(), false, List.of());
  }

  private record ServiceFile(
      String token, Service service, boolean isSidecar, long registrant, long rank) {}

  private record CheckFile(Check check, @Nullable CheckDefinition definition, String token) {}

  private static final JsonMapping<ServiceFile> SERVICE =
      JsonMapping.of(ServiceFile.class)
          .field("Token")
          .field("Service", CatalogJson.STORED_SERVICE.without("CreateIndex", "ModifyIndex"))
          .computed("Source", TEXT, _ -> "remote")
          .field("LocallyRegisteredAsSidecar", "isSidecar", OMIT_EMPTY)
          .field("Registrant", "registrant", OMIT_EMPTY)
          .field("RegistrantRank", "rank", OMIT_EMPTY);

  /// The result of a check is not saved with it.
  private static final JsonMapping<CheckFile> CHECK =
      JsonMapping.of(CheckFile.class)
          .field(
              "Check",
              CatalogJson.STORED_CHECK
                  .without("Node", "Status", "Output", "CreateIndex", "ModifyIndex")
                  .change("Definition", INPUT_ONLY, readBy((_, _) -> Check.Definition.NONE))
                  .change("ExposedPort", INPUT_ONLY, readBy((_, _) -> 0)))
          .field("ChkType", "definition", CheckJson.DEFINITION, NULLABLE)
          .field("Token")
          .computed("Source", TEXT, _ -> "remote");

  private static final JsonMapping<Heartbeat> HEARTBEAT =
      JsonMapping.of(Heartbeat.class)
          .field("CheckID")
          .field("Output")
          .field("Status", TEXT.as(CheckStatus::text, SavedJson::status))
          .field("Expires");

  private static final JsonMapping<Owner> OWNER =
      JsonMapping.of(Owner.class).field("CheckID").field("ServiceID");

  private static final JsonMapping<RestartState> RESTART_STATE =
      JsonMapping.of(RestartState.class)
          .field("ListedIndex")
          .field("BootID", "bootId")
          .field("Unconfirmed", TEXT.list())
          .field("Graceful", "isGraceful")
          .field("Results", HEARTBEAT.list());

  private static final String CHECKSUM_FIELD = ",\"FileCRC32C\":\"";
  private static final int TRAILER_BYTES = trailer(new byte[0], 0).length();

  private SavedJson() {}

  /// Adds a last field with the checksum of the bytes before it. Files of release 1.0 lack it.
  static byte[] withChecksum(byte[] object) {
    int length = object.length - 1;
    return ByteBuffer.allocate(length + TRAILER_BYTES)
        .put(object, 0, length)
        .put(trailer(object, length).getBytes(UTF_8))
        .array();
  }

  /// @throws IOException if the file has a checksum that is wrong
  static byte[] verified(byte[] file) throws IOException {
    int length = Math.max(0, file.length - TRAILER_BYTES);
    String end = new String(file, length, file.length - length, UTF_8);
    if (end.startsWith(CHECKSUM_FIELD) && !end.equals(trailer(file, length))) {
      throw new IOException(
          "wrong checksum; if you have edited the file, remove its field FileCRC32C");
    }
    return file;
  }

  private static String trailer(byte[] content, int length) {
    var crc = new CRC32C();
    crc.update(content, 0, length);
    return CHECKSUM_FIELD + HexFormat.of().toHexDigits((int) crc.getValue()) + "\"}";
  }

  private static CheckStatus status(String text) {
    return CheckStatus.of(text).orElse(CheckStatus.CRITICAL);
  }

  private static <T> T read(JsonMapping<T> mapping, byte[] file) throws SyntaxException {
    try {
      return mapping.read(new SyntaxFields(JsonSyntaxParser.parse(new String(file, UTF_8))));
    } catch (JsonDecodeException e) {
      throw new IllegalStateException("saved files treat invalid values as missing", e);
    }
  }

  static byte[] service(LocalService saved) {
    Service service = saved.service().withMesh(saved.registered());
    return SERVICE.bytes(
        new ServiceFile(
            saved.token(),
            service,
            saved.isSidecar(),
            saved.holder().registrant(),
            saved.holder().rank()));
  }

  /// Reads a service; empty if the file contains none.
  static Optional<LocalService> service(byte[] file, String node) throws SyntaxException {
    ServiceFile saved = read(SERVICE, file);
    Service service = saved.service().toBuilder().node(node).build();
    return service.id().isEmpty()
        ? Optional.empty()
        : Optional.of(
            new LocalService(service, saved.token(), Origin.REMOTE, saved.isSidecar())
                .heldBy(new InstanceHolder(saved.registrant(), saved.rank())));
  }

  static byte[] check(LocalCheck saved) {
    return CHECK.bytes(new CheckFile(saved.check(), saved.definition(), saved.token()));
  }

  /// Reads a check with the status critical; empty if the file contains none.
  static Optional<LocalCheck> check(byte[] file, String node) throws SyntaxException {
    CheckFile saved = read(CHECK, file);
    if (saved.check().id().isEmpty()) {
      return Optional.empty();
    }
    Check check = saved.check().withId(node, saved.check().id()).withResult(Check.CRITICAL, "");
    CheckDefinition definition =
        saved.definition() == null || check.type().equals("maintenance")
            ? null
            : saved.definition().withIdentity(check.id(), check.name(), check.serviceId());
    return Optional.of(new LocalCheck(check, definition, saved.token(), Origin.REMOTE));
  }

  static byte[] heartbeat(Heartbeat heartbeat) {
    return HEARTBEAT.bytes(heartbeat);
  }

  static Heartbeat heartbeat(byte[] file) throws SyntaxException {
    return read(HEARTBEAT, file);
  }

  static byte[] owner(Owner owner) {
    return OWNER.bytes(owner);
  }

  static Owner owner(byte[] file) throws SyntaxException {
    return read(OWNER, file);
  }

  static byte[] restartState(RestartState state) {
    return RESTART_STATE.bytes(state);
  }

  static RestartState restartState(byte[] file) throws SyntaxException {
    return read(RESTART_STATE, file);
  }
}
