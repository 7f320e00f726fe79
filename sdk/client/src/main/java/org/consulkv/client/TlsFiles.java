package org.consulkv.client;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.consulkv.protocol.socket.TlsLayer;
import org.jspecify.annotations.Nullable;

/// Supplies the settings of TLS for each request: new ones after their files have changed.
///
/// Connections and TLS sessions belong to their settings, so the next request uses the new
/// certificates. While the files cannot be used, as between the writes of a certificate and its
/// key, the last settings remain.
///
/// Threading: thread-safe; the lock is held to read the files, but not while an error is reported.
final class TlsFiles implements Supplier<TlsLayer> {
  /// A directory of authorities can have hundreds of files.
  private static final long LISTING_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

  /// Concurrent calls share a check of the files, which costs a fifth of a call.
  private static final long SHARED_CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

  private final AgentTls settings;
  private final Environment environment;
  private final List<Path> places;
  private final Consumer<RuntimeException> onError;
  private volatile @Nullable Loaded loaded;
  private volatile Listing listing = new Listing(List.of(), 0);
  private volatile long checkedBy;
  private volatile long checkedNanos = System.nanoTime() - SHARED_CHECK_NANOS;
  private String problem = "";

  private record Loaded(TlsLayer layer, List<Object> versions) {}

  private record Listing(List<Object> versions, long nanos) {}

  private record Version(@Nullable Object file, FileTime modified, long size) {}

  /// @param isUsed false if no request will ask for them
  /// @throws IllegalArgumentException if a file cannot be used
  TlsFiles(
      AgentTls settings,
      Environment environment,
      boolean isUsed,
      Consumer<RuntimeException> onError) {
    this.settings = settings;
    this.environment = environment;
    this.places = settings.places(environment);
    this.onError = onError;
    if (isUsed) {
      listing = list(places);
      loaded = load(versions());
    }
  }

  @Override
  public TlsLayer get() {
    long thread = Thread.currentThread().threadId();
    if (thread == checkedBy || System.nanoTime() - checkedNanos > SHARED_CHECK_NANOS) {
      checkedBy = thread;
      checkedNanos = System.nanoTime();
      if (!versions().equals(Objects.requireNonNull(loaded).versions())) {
        reload().ifPresent(onError);
      }
    }
    return Objects.requireNonNull(loaded).layer();
  }

  /// Reads the versions before the files, so that a change in between causes another reload.
  ///
  /// @return an error that was not reported before
  private synchronized Optional<RuntimeException> reload() {
    List<Object> versions = versions();
    try {
      if (!versions.equals(Objects.requireNonNull(loaded).versions())) {
        loaded = load(versions);
        problem = "";
      }
      return Optional.empty();
    } catch (IllegalArgumentException e) {
      boolean isNew = !e.toString().equals(problem);
      problem = e.toString();
      String message = "keeping the previous certificates: " + e.getMessage();
      return isNew ? Optional.of(new IllegalArgumentException(message, e)) : Optional.empty();
    }
  }

  private Loaded load(List<Object> versions) {
    return new Loaded(new TlsLayer(settings.context(environment), "", false), versions);
  }

  private List<Object> versions() {
    if (System.nanoTime() - listing.nanos() > LISTING_INTERVAL_NANOS) {
      listing = list(places);
    }
    List<Object> versions = new ArrayList<>(listing.versions());
    for (Path place : places) {
      versions.add(version(place));
    }
    return versions;
  }

  private static Listing list(List<Path> places) {
    List<Object> versions = new ArrayList<>();
    for (Path place : places) {
      try (Stream<Path> files = Files.isDirectory(place) ? Files.list(place) : Stream.empty()) {
        versions.addAll(files.sorted().map(TlsFiles::version).toList());
      } catch (IOException e) {
        versions.add(e.toString());
      }
    }
    return new Listing(versions, System.nanoTime());
  }

  /// Follows links, by which Kubernetes replaces the files of a secret.
  private static Object version(Path file) {
    try {
      BasicFileAttributes attributes = Files.readAttributes(file, BasicFileAttributes.class);
      return new Version(attributes.fileKey(), attributes.lastModifiedTime(), attributes.size());
    } catch (IOException e) {
      return e.toString(); // reading the file reports the error
    }
  }
}
