package org.consulkv.client;

import java.io.IOException;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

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

  private final HttpClient.@Nullable Builder builder;
  private final Supplier<HttpClient> create;
  private final List<Path> places;
  private final Consumer<RuntimeException> onError;
  private HttpClient current;
  private List<String> listing;
  private long listedNanos = System.nanoTime();
  private List<String> loaded;
  private String problem = "";

  /// @param load applies the files to the builder, or throws an `IllegalArgumentException`
  /// @param places the files and directories that it reads
  HttpClients(
      HttpClient.Builder builder,
      Runnable load,
      List<Path> places,
      Consumer<RuntimeException> onError) {
    this(
        () -> {
          load.run();
          return builder.build();
        },
        builder,
        places,
        onError);
  }

  /// Supplies the application's own client, and does not stop it.
  HttpClients(HttpClient own) {
    this(() -> own, null, List.of(), _ -> {});
  }

  private HttpClients(
      Supplier<HttpClient> create,
      HttpClient.@Nullable Builder builder,
      List<Path> places,
      Consumer<RuntimeException> onError) {
    this.create = create;
    this.builder = builder;
    this.places = places;
    this.onError = onError;
    listing = list(places);
    loaded = versions(places, listing);
    current = create.get();
  }

  /// False with the application's own client.
  boolean isOwner() {
    return builder != null;
  }

  /// Returns a further client with the settings of the last one, which the caller must shut down.
  /// Requires [#isOwner].
  ///
  /// @param admits decides on each new TLS connection of that client
  synchronized HttpClient another(BooleanSupplier admits) {
    HttpClient.Builder settings = Objects.requireNonNull(builder);
    try {
      return settings.sslContext(new GatedTlsContext(current.sslContext(), admits)).build();
    } finally {
      settings.sslContext(current.sslContext());
    }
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

  @Override
  public synchronized void close() {
    if (isOwner()) {
      current.shutdownNow();
    }
  }
}
