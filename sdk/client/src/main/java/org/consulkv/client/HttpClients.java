package org.consulkv.client;

import java.io.IOException;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Supplies the HTTP client for each request: a new one after the files for TLS have changed.
///
/// A new client has no pooled connections and no TLS sessions to resume, so the next request uses
/// the new certificates. The former client finishes its requests, and the garbage collector stops
/// it. While the files cannot be used, as between the writes of a certificate and its key, the last
/// client remains.
///
/// Threading: guarded by its own lock, which is not held while an error is reported.
final class HttpClients implements AutoCloseable {
  /// A directory of authorities can have hundreds of files.
  private static final long LISTING_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final Supplier<HttpClient> create;
  private final List<Path> places;
  private final Consumer<RuntimeException> onError;
  private final boolean isOwner;
  private HttpClient current;
  private List<String> listing;
  private long listedNanos = System.nanoTime();
  private List<String> loaded;
  private String problem = "";

  /// @param create reads the files, and throws an `IllegalArgumentException` if they are unusable
  /// @param places the files and directories that it reads
  HttpClients(Supplier<HttpClient> create, List<Path> places, Consumer<RuntimeException> onError) {
    this(create, places, onError, true);
  }

  /// Supplies the application's own client, and does not stop it.
  HttpClients(HttpClient own) {
    this(() -> own, List.of(), error -> {}, false);
  }

  private HttpClients(
      Supplier<HttpClient> create,
      List<Path> places,
      Consumer<RuntimeException> onError,
      boolean isOwner) {
    this.create = create;
    this.places = places;
    this.onError = onError;
    this.isOwner = isOwner;
    listing = list(places);
    loaded = versions(places, listing);
    current = create.get();
  }

  HttpClient get() {
    IllegalArgumentException failure;
    HttpClient last;
    synchronized (this) {
      try {
        reloadIfChanged();
        problem = "";
        return current;
      } catch (IllegalArgumentException e) {
        if (e.toString().equals(problem)) {
          return current;
        }
        problem = e.toString();
        failure = e;
        last = current;
      }
    }
    onError.accept(
        new IllegalArgumentException(
            "keeping the previous certificates: " + failure.getMessage(), failure));
    return last;
  }

  /// Reads the versions before the files, so that a change in between causes another reload.
  private void reloadIfChanged() {
    if (System.nanoTime() - listedNanos > LISTING_INTERVAL_NANOS) {
      listedNanos = System.nanoTime();
      listing = list(places);
    }
    List<String> versions = versions(places, listing);
    if (!versions.equals(loaded)) {
      current = create.get();
      loaded = versions;
    }
  }

  private static List<String> versions(List<Path> places, List<String> listing) {
    return Stream.concat(places.stream().map(HttpClients::version), listing.stream()).toList();
  }

  private static List<String> list(List<Path> places) {
    List<String> versions = new ArrayList<>();
    for (Path place : places) {
      try (Stream<Path> files = Files.isDirectory(place) ? Files.list(place) : Stream.empty()) {
        versions.addAll(files.sorted().map(HttpClients::version).toList());
      } catch (IOException e) {
        versions.add(e.toString());
      }
    }
    return versions;
  }

  /// Follows links, by which Kubernetes replaces the files of a secret.
  private static String version(Path file) {
    try {
      BasicFileAttributes attributes = Files.readAttributes(file, BasicFileAttributes.class);
      return attributes.fileKey() + " " + attributes.lastModifiedTime() + " " + attributes.size();
    } catch (IOException e) {
      return e.toString(); // reading the file reports the error
    }
  }

  /// Before Java 21, only the garbage collector stops an HTTP client.
  @Override
  public synchronized void close() {
    if (isOwner && Runtime.version().feature() >= 21) {
      try {
        HttpClient.class.getMethod("shutdownNow").invoke(current);
      } catch (ReflectiveOperationException e) {
        throw new IllegalStateException("cannot stop the HTTP client", e);
      }
    }
  }
}
