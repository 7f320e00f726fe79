package org.consulkv.guard;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.consulkv.base.file.TemporaryFile;
import org.consulkv.process.CommandError;
import org.consulkv.process.ShellWords;
import org.consulkv.protocol.api.KvCalls;
import org.consulkv.protocol.http.Request;
import org.consulkv.protocol.http.Response;
import org.consulkv.protocol.http.Transport;
import org.consulkv.protocol.json.JsonObject;
import org.consulkv.protocol.json.JsonWriter;
import org.jspecify.annotations.Nullable;

/// The commands with which a person undoes a guarded write if the guard cannot.
///
/// That is a rollback if the servers keep a history. Otherwise the former values go into a private
/// temporary file: they may be secrets, which must not appear in the log of a pipeline. The file
/// remains if the process is killed, or ends with an error that [refers to it][#needed].
///
/// Threading: confined to one thread.
final class ManualUndo implements AutoCloseable {
  private static final int MAX_LISTED_KEYS = 5;

  private final List<Path> files = new ArrayList<>();
  private final String instruction;

  /// @throws CommandError if the former values cannot be saved
  ManualUndo(
      GuardedWrite write,
      GuardedWrite.Stored before,
      Transport client,
      @Nullable KvCommandLines lines) {
    if (lines == null) {
      instruction = "";
      return;
    }
    List<String> rollbacks =
        write.parts().stream().flatMap(part -> rollback(part, client, lines).stream()).toList();
    boolean hasHistory = rollbacks.size() == write.parts().size();
    instruction =
        "To undo it yourself, "
            + lines.instruction(
                hasHistory ? rollbacks : commandsWithoutHistory(write, before, lines));
  }

  private static Optional<String> rollback(
      GuardedWrite write, Transport client, KvCommandLines lines) {
    boolean isFolder = !write.keys().equals(Set.of(write.path()));
    // A rollback of all keys would take back the later changes of everybody else.
    OptionalLong point =
        write.path().isEmpty()
            ? OptionalLong.empty()
            : pointInHistory(client, write.path(), isFolder);
    String option = isFolder ? "-recurse -at=" : "-at=";
    return point.stream()
        .mapToObj(at -> lines.rollbackCommand(option + at, write.path()))
        .findAny();
  }

  /// Returns empty if there is no history, or the token may not use it.
  private static OptionalLong pointInHistory(Transport client, String path, boolean isFolder) {
    Request preview = KvCalls.rollback(client, path, "now", true);
    preview.paramIf(isFolder, "recurse", "");
    try (Response response = preview.send()) {
      return response.status() == 200
          ? OptionalLong.of(response.requiredObject().number("At"))
          : OptionalLong.empty();
    }
  }

  private List<String> commandsWithoutHistory(
      GuardedWrite write, GuardedWrite.Stored before, KvCommandLines lines) {
    List<String> commands = new ArrayList<>();
    if (!before.pairs().isEmpty()) {
      Path file = save(".json", out -> export(before, out));
      commands.add(lines.start("import") + " " + ShellWords.quote("@" + file));
    }
    List<String> created =
        write.keys().stream().filter(key -> !before.pairs().containsKey(key)).toList();
    String delete = lines.start("delete") + " -- ";
    if (created.size() <= MAX_LISTED_KEYS) {
      created.forEach(key -> commands.add(delete + ShellWords.quote(key)));
    } else {
      Path file = save(".keys", out -> out.write(String.join("\0", created)));
      commands.add("xargs -0 -n 1 " + delete + "< " + ShellWords.quote(file.toString()));
    }
    return commands;
  }

  /// Encodes one value at a time, because all together may not fit into the heap.
  private static void export(GuardedWrite.Stored before, Writer out) throws IOException {
    String separator = "[";
    for (Map.Entry<String, GuardedWrite.Entry> pair : before.pairs().entrySet()) {
      JsonObject entry =
          new JsonObject()
              .put("key", pair.getKey())
              .put("flags", pair.getValue().flags())
              .put("value", Base64.getEncoder().encodeToString(pair.getValue().value()));
      out.write(separator + JsonWriter.compact(entry));
      separator = ",";
    }
    out.write("]");
  }

  private interface Content {
    void writeTo(Writer out) throws IOException;
  }

  private Path save(String suffix, Content content) {
    try {
      Path file = Files.createTempFile(TemporaryFile.directory(), "consul-undo-", suffix);
      files.add(file);
      try (Writer out = Files.newBufferedWriter(file, UTF_8)) {
        content.writeTo(out);
      }
      return file;
    } catch (IOException e) {
      close();
      throw new CommandError(
          "Error! Nothing was written: cannot save the former values: " + e.getMessage(),
          List.of("Set TMPDIR to a writable directory, or enable kv_history on the servers."));
    }
  }

  String instruction() {
    return instruction;
  }

  /// Returns an error that ends with the instruction, and keeps the files that it names.
  CommandError needed(String message) {
    files.clear();
    return new CommandError(message + "\n" + instruction);
  }

  /// As [#needed(String)], after a failed request or an interrupt.
  CommandError needed(String message, Exception cause) {
    if (cause instanceof InterruptedException) {
      Thread.currentThread().interrupt();
      return needed(message + ": interrupted");
    }
    return needed(message + ": " + cause.getMessage());
  }

  /// A file that cannot be deleted is private, and must not change the result of the command.
  @Override
  public void close() {
    for (Path file : files) {
      boolean _ = file.toFile().delete();
    }
  }
}
