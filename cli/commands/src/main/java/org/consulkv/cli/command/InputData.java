package org.consulkv.cli.command;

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
import org.consulkv.base.file.FileInput;
import org.consulkv.base.file.TemporaryFile;
import org.consulkv.process.CommandError;
import org.jspecify.annotations.Nullable;

/// Input that can be read several times, even if it comes from a pipe, and may be larger than the
/// memory. Long input from a pipe is copied to a temporary file.
///
/// Threading: confined to one thread.
public final class InputData implements AutoCloseable {
  private static final int MEMORY_BYTES = 1 << 20;

  private final byte[] bytes;
  private final @Nullable FileChannel file;

  private InputData(byte[] bytes, @Nullable FileChannel file) {
    this.bytes = bytes;
    this.file = file;
  }

  /// @param argument as for [InputFiles#dataOf]
  public static InputData of(String argument, Terminal terminal, Progress progress) {
    if (argument.startsWith("@")) {
      String path = argument.substring(1);
      try {
        return ofFile(path, progress);
      } catch (IOException e) {
        throw new CommandError("Error! Failed to read file: " + InputFiles.openError(path, e));
      }
    }
    if (!argument.equals("-")) {
      return new InputData(argument.getBytes(StandardCharsets.UTF_8), null);
    }
    try {
      return copyOf(terminal.in(), progress);
    } catch (IOException e) {
      throw new CommandError("Error! Failed to read stdin: " + e.getMessage());
    }
  }

  public static InputData ofFile(String path, Progress progress) throws IOException {
    try (InputStream in = new FileInputStream(path)) {
      return Files.isRegularFile(Path.of(path))
          ? new InputData(new byte[0], FileChannel.open(Path.of(path)))
          : copyOf(in, progress);
    }
  }

  /// Shows no progress for the first bytes, which somebody may be typing.
  private static InputData copyOf(InputStream in, Progress progress) throws IOException {
    byte[] start = in.readNBytes(MEMORY_BYTES);
    if (start.length < MEMORY_BYTES) {
      return new InputData(start, null);
    }
    FileChannel copy = TemporaryFile.open();
    try {
      OutputStream out = Channels.newOutputStream(copy);
      out.write(start);
      progress.reading("Reading", in, Progress.UNKNOWN).transferTo(out);
      return new InputData(new byte[0], copy);
    } catch (IOException e) {
      copy.close();
      throw e;
    }
  }

  public long size() throws IOException {
    return file == null ? bytes.length : file.size();
  }

  /// Returns the data from its start. Closing the stream has no effect.
  public InputStream rewind() {
    return file == null ? new ByteArrayInputStream(bytes) : new FileInput(file);
  }

  @Override
  public void close() throws IOException {
    if (file != null) {
      file.close();
    }
  }
}
