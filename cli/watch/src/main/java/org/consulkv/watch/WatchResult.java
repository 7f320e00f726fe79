package org.consulkv.watch;

import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.SequenceInputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.Objects;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import org.consulkv.base.digest.Sha256;
import org.consulkv.base.file.FileInput;
import org.consulkv.base.file.FileThreads;
import org.consulkv.base.file.TemporaryFile;
import org.consulkv.protocol.json.JsonObject;
import org.consulkv.protocol.json.JsonReader;
import org.jspecify.annotations.Nullable;

/// JSON on its way from an agent to the handler of a watch. It may be larger than the memory: all
/// but its end is in a temporary file.
///
/// A result is delivered only when complete. A handler must see neither an unchanged nor an
/// incomplete one, and the agent disconnects a client that waits for a slow handler.
///
/// Threading: written by one thread; afterwards any thread may read it.
public final class WatchResult extends OutputStream {
  private static final int MEMORY_BYTES = 32 * 1024;

  /// A parsed key takes several times its size, so a process parses one result at a time.
  private static final Semaphore PARSING = new Semaphore(1, true);

  private final Path directory;
  private final ByteArrayOutputStream end = new ByteArrayOutputStream();
  private @Nullable FileChannel file;
  private long fileBytes;

  /// Whether the file cannot be written, as in a read-only container or on a full disk.
  private boolean staysInMemory;

  /// Parses results that have arrived completely.
  interface Parsing {
    void run() throws IOException;
  }

  /// @param directory for the temporary file
  public WatchResult(Path directory) {
    this.directory = directory;
  }

  /// Runs a step that parses large values, while no other one runs.
  static void inTurn(Parsing step) throws IOException, InterruptedException {
    PARSING.acquire();
    try {
      step.run();
    } catch (UncheckedIOException e) {
      throw Objects.requireNonNull(e.getCause());
    } finally {
      PARSING.release();
    }
  }

  public void write(String text) throws IOException {
    write(text.getBytes(StandardCharsets.UTF_8));
  }

  @Override
  public void write(int single) throws IOException {
    write(new byte[] {(byte) single});
  }

  @Override
  public void write(byte[] bytes, int offset, int length) throws IOException {
    for (int done = 0; done < length; done += MEMORY_BYTES) {
      end.write(bytes, offset + done, Math.min(MEMORY_BYTES, length - done));
      if (end.size() >= MEMORY_BYTES && !staysInMemory) {
        FileThreads.run(this::moveToFile);
      }
    }
  }

  private void moveToFile() {
    byte[] all = end.toByteArray();
    ByteBuffer bytes = ByteBuffer.wrap(all);
    try {
      file = file == null ? TemporaryFile.open(directory) : file;
      while (bytes.hasRemaining()) {
        fileBytes += file.write(bytes);
      }
    } catch (IOException _) {
      staysInMemory = true;
    }
    end.reset();
    end.write(all, bytes.position(), bytes.remaining());
  }

  long length() {
    return fileBytes + end.size();
  }

  /// Reads the JSON from its start.
  public InputStream open() {
    var last = new ByteArrayInputStream(end.toByteArray());
    return file == null
        ? last
        : new SequenceInputStream(
            new BufferedInputStream(new FileInput(file), 2 * MEMORY_BYTES), last);
  }

  byte[] digest() throws IOException {
    MessageDigest digest = Sha256.newDigest();
    byte[] part = new byte[8192];
    InputStream in = open();
    for (int length = in.read(part); length >= 0; length = in.read(part)) {
      digest.update(part, 0, length);
    }
    return digest.digest();
  }

  /// Parses the JSON. An array is returned as an iterator, which parses one element at a time.
  public @Nullable Object value() {
    try {
      return open().read() == '['
          ? JsonReader.elements(open())
          : JsonReader.read(open().readAllBytes());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Passes on the objects of an array, one at a time.
  public void forEachObject(Consumer<JsonObject> action) {
    JsonReader.elements(open())
        .forEachRemaining(element -> {
          if (element instanceof JsonObject object) {
            action.accept(object);
          }
        });
  }

  /// Empties the result, and deletes its file.
  void clear() throws IOException {
    FileChannel open = file;
    file = null;
    staysInMemory = false;
    fileBytes = 0;
    end.reset();
    if (open != null) {
      FileThreads.run(open::close);
    }
  }

  @Override
  public void close() throws IOException {
    clear();
  }
}
