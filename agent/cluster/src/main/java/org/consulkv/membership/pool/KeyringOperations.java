package org.consulkv.membership.pool;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.consulkv.base.text.ErrorList;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.permission.Permission;
import org.consulkv.server.format.json.FieldOption;
import org.consulkv.server.format.json.JsonMapping;
import org.consulkv.server.format.json.JsonTypes;

/// Lists and changes the keyrings of all members of all pools.
///
/// Threading: thread-safe.
@FunctionalInterface
public interface KeyringOperations {
  /// Runs an operation in the WAN pool, then in the LAN pool of each datacenter. The future does
  /// not fail; errors are in the reports.
  CompletableFuture<List<KeyringReport>> run(KeyringRequest request);

  /// As [#run] for a client's request. It fails with an [ApiException] if a pool reports an error.
  ///
  /// @throws ApiException if the request is invalid
  default CompletableFuture<List<KeyringReport>> runOrFail(KeyringRequest request) {
    if (request.relays() < 0 || request.relays() > KeyringRequest.MAX_RELAYS) {
      throw new ApiException(
          ErrorKind.BAD_REQUEST,
          "Bad request: Invalid relay-factor: Relay factor must be in range: [0, 5]");
    }
    if (request.localOnly() && request.action() != KeyringRequest.KeyringAction.LIST) {
      throw new ApiException(
          ErrorKind.BAD_REQUEST,
          "Bad request: Invalid use of local-only: local-only can only be set for list requests");
    }
    return run(request).thenApply(KeyringOperations::requireSuccess);
  }

  private static List<KeyringReport> requireSuccess(List<KeyringReport> reports) {
    List<String> errors = new ArrayList<>();
    for (KeyringReport report : reports) {
      if (!report.error().isEmpty()) {
        String pool = report.wan() ? "WAN" : report.datacenter() + " (LAN)";
        errors.add(pool + " error: " + report.error());
        report.messages().forEach((member, message) -> errors.add(member + ": " + message));
      }
    }
    if (errors.isEmpty()) {
      return reports;
    }
    throw ApiException.refused(ErrorList.text(errors.size(), errors));
  }

  /// The answers of the members of one pool. Its maps are sorted.
  ///
  /// @param wan whether it is the WAN pool
  /// @param datacenter the datacenter of the LAN pool, or the one from which the WAN pool was
  ///   queried
  /// @param nodes the number of members
  /// @param keys how many members have each key, in base64
  /// @param primaries how many members have each key as their primary one
  /// @param messages errors and warnings of members, by the member's name
  /// @param error why the operation failed as a whole; empty if it did not
  record KeyringReport(
      boolean wan,
      String datacenter,
      int nodes,
      Map<String, Integer> keys,
      Map<String, Integer> primaries,
      Map<String, String> messages,
      String error) {
    public static final JsonMapping<KeyringReport> JSON =
        JsonMapping.of(KeyringReport.class)
            .field("WAN")
            .field("Datacenter")
            .computed("Segment", JsonTypes.TEXT, _ -> "")
            .field("Messages", JsonTypes.TEXT_MAP, FieldOption.OMIT_EMPTY)
            .field("Keys", JsonTypes.INT32.map())
            .field("PrimaryKeys", "primaries", JsonTypes.INT32.map())
            .field("NumNodes", "nodes");

    public KeyringReport {
      keys = copied(keys);
      primaries = copied(primaries);
      messages = copied(messages);
    }

    private static <T> Map<String, T> copied(Map<String, T> map) {
      return Collections.unmodifiableSortedMap(new TreeMap<>(map));
    }

    /// The report for a pool that could not be queried.
    public static KeyringReport failed(boolean wan, String datacenter, String error) {
      return new KeyringReport(
          wan, datacenter, 0, new TreeMap<>(), new TreeMap<>(), new TreeMap<>(), error);
    }
  }

  /// An operation on the keyrings of all members.
  ///
  /// @param key in base64; empty to list the keys
  /// @param relays through how many other members each answer is sent additionally, 0 to 5
  /// @param localOnly whether to query only this datacenter's LAN pool
  /// @param token the secret of the caller's ACL token, for other datacenters; empty for none
  record KeyringRequest(
      KeyringAction action, String key, int relays, boolean localOnly, String token) {
    public static final int MAX_RELAYS = 5;

    /// Without the key and the token, because the text may be logged.
    @Override
    public String toString() {
      return "KeyringRequest[" + action + "]";
    }

    /// An operation on the keyrings of a pool's members.
    public enum KeyringAction {
      LIST,
      /// Adds a key, so that members can decrypt messages with it.
      INSTALL,
      /// Makes a key the primary one, so that members encrypt with it.
      USE,
      REMOVE;

      /// As in Consul, a denial is a refusal.
      public Permission permission() {
        return this == LIST
            ? Permission.KEYRING_READ.deniedWith(
                ErrorKind.REFUSED, "Reading keyring denied by ACLs")
            : Permission.KEYRING_WRITE.deniedWith(
                ErrorKind.REFUSED, "Modifying keyring denied by ACLs");
      }
    }
  }
}
