package org.consulkv.registry.local;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.consulkv.base.digest.Sha256;
import org.consulkv.base.file.DurableFiles;
import org.consulkv.base.text.FoldedName;
import org.consulkv.hcl.SyntaxException;
import org.consulkv.registry.local.SavedJson.Heartbeat;
import org.consulkv.registry.local.SavedJson.Owner;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The files in the data directory with services and checks that were registered through the API,
/// one file each: `services/`, `checks/`, and the last heartbeats of TTL checks in `checks/state/`.
/// A file is named after the SHA-256 digest of the folded id and replaced as a whole.
///
/// Without one of its checks a service could pass, so the service of an unreadable check must be
/// known. The id `service:ID` names it. For any other id, a file in `checks/owners/` does.
///
/// Threading: thread-safe, as long as two threads do not write the same file. All methods may
/// block.
final class RegistrationFiles {
  private static final Logger LOG = LoggerFactory.getLogger("agent");

  private final Path services;
  private final Path checks;
  private final Path heartbeats;
  private final Path owners;
  private final String node;

  /// @param directory the data directory
  RegistrationFiles(Path directory, String node) {
    services = directory.resolve("services");
    checks = directory.resolve("checks");
    heartbeats = checks.resolve("state");
    owners = checks.resolve("owners");
    this.node = node;
    try {
      DurableFiles.createDirectories(services);
      DurableFiles.createDirectories(heartbeats);
      DurableFiles.createDirectories(owners);
    } catch (IOException e) {
      throw new UncheckedIOException("creating directories in " + directory, e);
    }
  }

  void save(LocalService service) {
    write(services, service.id(), SavedJson.service(service));
  }

  void removeService(String id) {
    remove(services, id);
  }

  void save(LocalCheck check) {
    if (!check.id().equals(singleId(check.serviceId()))) {
      writeUnsynced(owners, check.id(), SavedJson.owner(new Owner(check.id(), check.serviceId())));
    }
    write(checks, check.id(), SavedJson.check(check));
  }

  /// Deletes all files of a check.
  void removeCheck(String id) {
    remove(checks, id);
    remove(owners, id);
    removeHeartbeat(id);
  }

  void removeHeartbeat(String checkId) {
    remove(heartbeats, checkId);
  }

  /// Not synced, because it only keeps a check from flapping after an ordinary restart.
  void save(Heartbeat heartbeat) {
    writeUnsynced(heartbeats, heartbeat.checkId(), SavedJson.heartbeat(heartbeat));
  }

  List<LocalService> services() {
    return all(services, file -> SavedJson.service(file, node));
  }

  List<LocalCheck> checks() {
    return all(checks, file -> SavedJson.check(file, node));
  }

  /// Lists the checks that have a file, even one that cannot be read.
  ///
  /// @param serviceIds the services whose checks may have default ids
  List<Owner> owners(Stream<String> serviceIds) {
    return Stream.concat(
            all(owners, file -> Optional.of(SavedJson.owner(file))).stream(),
            serviceIds.flatMap(service -> defaultIds(service).map(id -> new Owner(id, service))))
        .filter(owner -> hasCheck(owner.checkId()))
        .toList();
  }

  /// The id of a service's only check, and the numbered ids for as long as they have files.
  private Stream<String> defaultIds(String serviceId) {
    String single = singleId(serviceId);
    return Stream.concat(
        Stream.of(single),
        Stream.iterate(1, number -> number + 1)
            .map(number -> single + ":" + number)
            .takeWhile(this::hasCheck));
  }

  private static String singleId(String serviceId) {
    return "service:" + serviceId;
  }

  private boolean hasCheck(String id) {
    return Files.exists(checks.resolve(name(id)));
  }

  List<Heartbeat> heartbeats() {
    return all(heartbeats, file -> Optional.of(SavedJson.heartbeat(file)));
  }

  private interface Reader<T> {
    Optional<T> read(byte[] file) throws SyntaxException;
  }

  /// Reports files that cannot be read, and leaves them where they are.
  private static <T> List<T> all(Path directory, Reader<T> reader) {
    List<T> found = new ArrayList<>();
    try (Stream<Path> files = Files.list(directory)) {
      for (Path file : files.sorted().toList()) {
        if (Files.isRegularFile(file) && !file.toString().endsWith(DurableFiles.TEMPORARY_SUFFIX)) {
          read(file, reader).ifPresent(found::add);
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException("listing " + directory, e);
    }
    return found;
  }

  private static <T> Optional<T> read(Path file, Reader<T> reader) {
    try {
      return reader.read(SavedJson.verified(Files.readAllBytes(file)));
    } catch (IOException | SyntaxException | IllegalArgumentException e) {
      LOG.atError()
          .addKeyValue("file", file)
          .addKeyValue("error", e.getMessage())
          .log("ignoring a saved definition that cannot be read");
      return Optional.empty();
    }
  }

  private static void write(Path directory, String id, byte[] content) {
    Path file = directory.resolve(name(id));
    try {
      DurableFiles.writeSecret(file, out -> out.write(SavedJson.withChecksum(content)));
    } catch (IOException e) {
      throw new UncheckedIOException("writing " + file, e);
    }
  }

  private static void writeUnsynced(Path directory, String id, byte[] content) {
    Path file = directory.resolve(name(id));
    try {
      DurableFiles.writeUnsynced(file, out -> out.write(SavedJson.withChecksum(content)));
    } catch (IOException e) {
      throw new UncheckedIOException("writing " + file, e);
    }
  }

  private static void remove(Path directory, String id) {
    Path file = directory.resolve(name(id));
    try {
      DurableFiles.delete(file);
    } catch (IOException e) {
      throw new UncheckedIOException("removing " + file, e);
    }
  }

  private static String name(String id) {
    return HexFormat.of().formatHex(Sha256.of(FoldedName.fold(id).getBytes(UTF_8)));
  }
}
