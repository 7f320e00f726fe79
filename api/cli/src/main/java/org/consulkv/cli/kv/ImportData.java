package org.consulkv.cli.kv;

import java.io.ByteArrayInputStream;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.consulkv.cli.client.TemporaryFile;
import org.consulkv.cli.command.CommandError;
import org.consulkv.cli.command.InputFiles;
import org.consulkv.cli.command.Progress;
import org.consulkv.cli.command.Terminal;
import org.jspecify.annotations.Nullable;

/// The DATA of `consul kv import`, which can be read several times and may be larger than the
/// memory. Long input from a pipe is copied to a temporary file.
///
/// Threading: confined to one thread.
final class ImportData implements AutoCloseable {
  private static final int MEMORY_BYTES = 1 << 20;

  private final byte[] bytes;
  private final @Nullable FileChannel file;

  private ImportData(byte[] bytes, @Nullable FileChannel file) {
    this.bytes = bytes;
    this.file = file;
  }

  /// @param argument as for [InputFiles#dataOf]
  static ImportData of(String argument, Terminal terminal, Progress progress) {
    if (argument.startsWith("@")) {
      return ofFile(argument.substring(1), progress);
    }
    if (!argument.equals("-")) {
      return new ImportData(argument.getBytes(StandardCharsets.UTF_8), null);
    }
    try {
      return copyOf(terminal.in(), progress);
    } catch (IOException e) {
      throw new CommandError("Error! Failed to read stdin: " + e.getMessage());
    }
  }

  private static ImportData ofFile(String path, Progress progress) {
    try (InputStream in = new FileInputStream(path)) {
      return Files.isRegularFile(Path.of(path))
          ? new ImportData(new byte[0], FileChannel.open(Path.of(path)))
          : copyOf(in, progress);
    } catch (IOException e) {
      throw new CommandError("Error! Failed to read file: " + InputFiles.openError(path, e));
    }
  }

  /// Shows no progress for the first bytes, which somebody may be typing.
  private static ImportData copyOf(InputStream in, Progress progress) throws IOException {
    byte[] start = in.readNBytes(MEMORY_BYTES);
    if (start.length < MEMORY_BYTES) {
      return new ImportData(start, null);
    }
    FileChannel copy = TemporaryFile.open();
    try {
      OutputStream out = Channels.newOutputStream(copy);
      out.write(start);
      progress.reading("Reading", in, Progress.UNKNOWN).transferTo(out);
      return new ImportData(new byte[0], copy);
    } catch (IOException e) {
      copy.close();
      throw e;
    }
  }

  long size() throws IOException {
    return file == null ? bytes.length : file.size();
  }

  /// Returns the data from its start. The stream must not be closed.
  InputStream rewind() throws IOException {
    return file == null
        ? new ByteArrayInputStream(bytes)
        : Channels.newInputStream(file.position(0));
  }

  @Override
  public void close() throws IOException {
    if (file != null) {
      file.close();
    }
  }
}
