package org.consulkv.cache.saved;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.function.Predicate;
import java.util.zip.CRC32C;
import java.util.zip.CheckedOutputStream;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.file.DurableFiles;
import org.consulkv.cache.view.ViewCalls;
import org.consulkv.cache.view.ViewCalls.SavedPart;

/// The file `last-known`: parts of `view_calls.proto`, each after its length, and the CRC-32C of
/// all that. It is streamed, because it can be as large as the cache.
///
/// Threading: methods block; one thread at a time may call them.
final class SavedViewsFile {
  private static final String NAME = "last-known";
  private static final int BUFFER_BYTES = 1 << 16;

  private final Path file;

  SavedViewsFile(Path dataDirectory) {
    file = dataDirectory.resolve(NAME);
  }

  Path path() {
    return file;
  }

  void write(Iterator<SavedPart> parts) throws IOException {
    DurableFiles.writeSecret(
        file,
        target -> {
          var checksum = new CRC32C();
          var out = new DataOutputStream(new CheckedOutputStream(target, checksum));
          while (parts.hasNext()) {
            Bytes part = ViewCalls.SAVED_PART.toBytes(parts.next());
            out.writeInt(part.length());
            part.writeTo(out);
          }
          out.writeInt((int) checksum.getValue());
        });
  }

  /// Passes the parts to the reader until it returns false; none if there is no file.
  ///
  /// @throws IOException before the first part if the file is damaged
  void read(Predicate<SavedPart> reader) throws IOException {
    if (!Files.exists(file)) {
      return;
    }
    long leftBytes = Files.size(file) - Integer.BYTES;
    verify(leftBytes);
    try (DataInputStream in = open()) {
      while (leftBytes > 0) {
        int length = in.readInt();
        leftBytes -= (long) Integer.BYTES + length;
        if (length < 0 || leftBytes < 0) {
          throw new IOException("malformed length of a part");
        }
        if (!reader.test(ViewCalls.SAVED_PART.decode(in.readNBytes(length)))) {
          return;
        }
      }
    }
  }

  private void verify(long contentBytes) throws IOException {
    try (DataInputStream in = open()) {
      var checksum = new CRC32C();
      byte[] buffer = new byte[BUFFER_BYTES];
      for (long left = contentBytes; left > 0; left -= BUFFER_BYTES) {
        int length = (int) Math.min(left, BUFFER_BYTES);
        in.readFully(buffer, 0, length);
        checksum.update(buffer, 0, length);
      }
      if (contentBytes <= 0 || in.readInt() != (int) checksum.getValue()) {
        throw new IOException("wrong checksum");
      }
    }
  }

  private DataInputStream open() throws IOException {
    return new DataInputStream(new BufferedInputStream(Files.newInputStream(file), BUFFER_BYTES));
  }

  /// Deletes the file, and what a crash has left of a newer one.
  void delete() throws IOException {
    DurableFiles.delete(file);
    DurableFiles.delete(file.resolveSibling(NAME + DurableFiles.TEMPORARY_SUFFIX));
  }
}
