package org.consulkv.membership.pool;

import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import org.consulkv.base.binary.Bytes;
import org.consulkv.config.cluster.GossipConfig;
import org.consulkv.environment.AgentException;
import org.consulkv.environment.directory.MirroredFile;
import org.consulkv.gossip.serf.Keyring;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.json.JsonFactory;

/// The file with the gossip keys of a pool: a JSON list that starts with the primary key. If the
/// file exists, the configured key is ignored, because keys can change at run time.
///
/// Threading: loaded once, by the thread that starts the pool; [#changed] from any thread.
public final class KeyringFile {
  private static final Logger LOG = LoggerFactory.getLogger("agent");

  /// A reload reads the file through another instance, while the pool may be writing it.
  private static final Object FILES = new Object();

  private final Optional<Path> path;
  private volatile Keyring latest = Keyring.NONE;

  /// @param path the file; empty to store no keys
  KeyringFile(Optional<Path> path) {
    this.path = path;
  }

  /// @param directory the data directory, if there is one
  static KeyringFile of(GossipConfig.Encrypt config, Optional<Path> directory, boolean wan) {
    return new KeyringFile(
        directory
            .filter(_ -> config.keyringFile())
            .map(data -> data.resolve("serf").resolve(wan ? "remote.keyring" : "local.keyring")));
  }

  /// The primary key of the LAN pool that is stored in a data directory, in Base64.
  public static Optional<String> primaryKey(
      GossipConfig.Encrypt config, Path directory, Executor logging) {
    return of(config, Optional.of(directory), false).load("", logging).keys().stream()
        .findFirst()
        .map(Keyring::encoded);
  }

  /// Whether there are stored keys.
  boolean exists() {
    return path.isPresent() && Files.exists(path.get());
  }

  /// Returns the keys to start with, and stores the configured one if there is no file yet.
  ///
  /// @throws AgentException if the file cannot be read or written
  Keyring load(String configured) {
    Keyring keys = load(configured, Runnable::run);
    latest = keys;
    return keys;
  }

  /// The keys that were loaded or changed last.
  Keyring latest() {
    return latest;
  }

  private Keyring load(String configured, Executor logging) {
    try {
      Keyring stored = read(logging).orElse(null);
      if (stored != null) {
        if (!configured.isEmpty() && !stored.keys().contains(Keyring.decoded(configured))) {
          LOG.atWarn()
              .addKeyValue("file", path.get())
              .log(
                  "ignoring the encrypt key of the configuration, because there is a keyring file");
        }
        return stored;
      }
      Keyring keys = configured.isEmpty() ? Keyring.NONE : Keyring.of(configured);
      if (!keys.isEmpty()) {
        write(keys);
      }
      return keys;
    } catch (IOException | IllegalArgumentException e) {
      throw new AgentException(
          "Failed to configure keyring: "
              + path.map(Path::toString).orElse("")
              + ": "
              + e.getMessage(),
          e);
    }
  }

  private Optional<Keyring> read(Executor logging) throws IOException {
    if (path.isEmpty()) {
      return Optional.empty();
    }
    synchronized (FILES) {
      return MirroredFile.secret(path.get()).loggingOn(logging).read(KeyringFile::parse);
    }
  }

  private static Keyring parse(String text) throws IOException {
    List<Bytes> keys = new ArrayList<>();
    try (JsonParser in = new JsonFactory().createParser(ObjectReadContext.empty(), text)) {
      if (in.nextToken() != JsonToken.START_ARRAY) {
        throw new IOException("not a JSON list of keys");
      }
      while (in.nextToken() == JsonToken.VALUE_STRING) {
        keys.add(Keyring.decoded(in.getString()));
      }
      if (in.currentToken() != JsonToken.END_ARRAY) {
        throw new IOException("not a JSON list of keys");
      }
    } catch (JacksonException e) {
      throw new IOException(e.getMessage(), e);
    }
    return new Keyring(keys);
  }

  /// Stores the keys in the background, for the next start.
  void changed(Keyring keys) {
    latest = keys;
    Thread.startVirtualThread(this::writeLatest);
  }

  private synchronized void writeLatest() {
    try {
      write(latest);
    } catch (IOException e) {
      LOG.atError()
          .addKeyValue("file", path.map(Path::toString).orElse(""))
          .addKeyValue("error", e.getMessage())
          .log("failed to write the keyring file");
    }
  }

  private void write(Keyring keys) throws IOException {
    if (path.isEmpty()) {
      return;
    }
    StringWriter text = new StringWriter();
    try (JsonGenerator json = new JsonFactory().createGenerator(ObjectWriteContext.empty(), text)) {
      json.writeStartArray();
      for (Bytes key : keys.keys()) {
        json.writeString(Keyring.encoded(key));
      }
      json.writeEndArray();
    }
    synchronized (FILES) {
      MirroredFile.secret(path.get()).write(text.toString());
    }
  }
}
