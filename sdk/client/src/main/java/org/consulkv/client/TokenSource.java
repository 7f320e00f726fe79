package org.consulkv.client;

import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The token that requests carry. A token file is read for each request, which costs far less than
/// the request and notices every way of replacing a file.
///
/// Threading: thread-safe; callers read the file side by side.
final class TokenSource implements Supplier<String> {
  private final @Nullable Path file;
  private final Consumer<RuntimeException> onError;
  private final AtomicBoolean isUnreadable = new AtomicBoolean();
  private volatile String last;

  /// @param token applies until the file has content
  /// @throws IllegalArgumentException if the file cannot be read
  TokenSource(String token, @Nullable Path file, Consumer<RuntimeException> onError) {
    this.file = file;
    this.onError = onError;
    last = file == null ? token : read(file, token);
  }

  /// A line break would end the header. The error does not quote the secret.
  static String requireValid(String source, String token) {
    if (!token.matches("\\p{Print}*")) {
      throw new IllegalArgumentException(source + " must consist of printable ASCII characters");
    }
    return token;
  }

  /// Keeps the last token while the file is missing or empty, as it is during some replacements.
  @Override
  public String get() {
    String token = last;
    if (file != null) {
      try {
        String stored = read(file, token);
        if (!stored.equals(token)) {
          last = stored;
        }
        isUnreadable.set(false);
        return stored;
      } catch (IllegalArgumentException e) {
        if (!isUnreadable.getAndSet(true)) {
          onError.accept(e);
        }
      }
    }
    return token;
  }

  private static String read(Path file, String previous) {
    try {
      String text = Files.readString(file);
      String stored = (text.startsWith("\uFEFF") ? text.substring(1) : text).strip();
      return stored.isEmpty() || stored.equals(previous)
          ? previous
          : requireValid("the token in " + file, stored);
    } catch (CharacterCodingException e) {
      throw new IllegalArgumentException(
          "the token file " + file + " is not valid UTF-8; save it as UTF-8, not as UTF-16", e);
    } catch (IOException e) {
      throw new IllegalArgumentException("cannot read the token file " + file + ": " + e, e);
    }
  }
}
