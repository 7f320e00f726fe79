package org.consulkv.cli.command;

import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import org.consulkv.base.file.FileErrors;
import org.consulkv.base.file.InvalidTextException;
import org.consulkv.base.file.TextFiles;
import org.consulkv.base.text.RawText;
import org.consulkv.process.CommandError;
import org.consulkv.protocol.http.PercentEncoding;
import org.consulkv.protocol.json.JsonReader;
import org.jspecify.annotations.Nullable;

/// Reads input from files, arguments and standard input. Errors have Consul's wording.
public final class InputFiles {
  private static final String STDIN = "stdin";

  private InputFiles() {}

  /// Reads a file.
  ///
  /// @throws IOException with a message from [#openError]
  public static byte[] read(String path) throws IOException {
    if (!RawText.isUtf8(path)) { // only a URI can give such a name to Java
      String absolute = path.startsWith("/") ? path : "/proc/self/cwd/" + path;
      try {
        return Files.readAllBytes(Path.of(URI.create("file://" + PercentEncoding.path(absolute))));
      } catch (IOException e) {
        throw new IOException(FileErrors.describe(e), e);
      }
    }
    try (InputStream file = new FileInputStream(path)) {
      return file.readAllBytes();
    } catch (IOException e) {
      throw new IOException(openError(path, e), e);
    }
  }

  /// Reads a text file with [TextFiles].
  public static String text(String path) throws IOException {
    return TextFiles.decode(read(path), path);
  }

  /// Reads a text file, or standard input for `-`.
  public static String text(String path, Terminal terminal) throws IOException {
    return path.equals("-") ? TextFiles.decode(terminal.in().readAllBytes(), STDIN) : text(path);
  }

  /// Reads a text file that has one JSON value.
  public static @Nullable Object json(String path) throws IOException {
    return JsonReader.read(text(path).getBytes(StandardCharsets.UTF_8));
  }

  /// Like [#dataOf], for a text.
  public static String textOf(String argument, Terminal terminal) {
    try {
      return TextFiles.decode(dataOf(argument, terminal), originOf(argument));
    } catch (IOException e) {
      throw new CommandError("Error! " + e.getMessage());
    }
  }

  /// Names the data of [#dataOf] in an error.
  public static String originOf(String argument) {
    if (argument.startsWith("@")) {
      return argument.substring(1);
    }
    return argument.equals("-") ? STDIN : "argument";
  }

  /// Returns the data that an argument stands for: `@path` is a file, `-` is standard input, and
  /// everything else is the data itself.
  public static byte[] dataOf(String argument, Terminal terminal) {
    try {
      if (argument.startsWith("@")) {
        return read(argument.substring(1));
      }
    } catch (IOException e) {
      throw new CommandError("Error! Failed to read file: " + e.getMessage());
    }
    if (!argument.equals("-")) {
      return RawText.encode(argument);
    }
    try {
      return terminal.in().readAllBytes();
    } catch (IOException e) {
      throw new CommandError("Error! Failed to read stdin: " + e.getMessage());
    }
  }

  /// Returns `open PATH: no such file or directory` for Java's `PATH (No such file or directory)`.
  public static String openError(String path, IOException error) {
    String message = String.valueOf(error.getMessage());
    if (error instanceof InvalidTextException) {
      return message;
    }
    int open = message.lastIndexOf('(');
    String reason =
        open >= 0 && message.endsWith(")")
            ? message.substring(open + 1, message.length() - 1).toLowerCase(Locale.ROOT)
            : message;
    return "open " + path + ": " + reason;
  }
}
