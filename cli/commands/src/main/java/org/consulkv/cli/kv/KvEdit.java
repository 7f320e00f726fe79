package org.consulkv.cli.kv;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.consulkv.base.file.FileErrors;
import org.consulkv.base.process.ChildProcesses;
import org.consulkv.base.text.Quoting;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.command.ClientCommand;
import org.consulkv.cli.command.CommandHelp;
import org.consulkv.cli.command.RequestScope;
import org.consulkv.cli.command.Terminal;
import org.consulkv.process.CommandError;
import org.consulkv.process.ExitCode;
import org.consulkv.process.InterruptHandler;
import org.consulkv.protocol.api.KvCalls;
import org.consulkv.protocol.api.KvPair;
import org.consulkv.protocol.http.Request;
import org.consulkv.protocol.http.Response;
import org.jspecify.annotations.Nullable;

/// `consul kv edit`.
public final class KvEdit extends ClientCommand {
  private static final Duration CLEANUP_TIMEOUT = Duration.ofSeconds(5);

  public KvEdit() {
    super(RequestScope.NAMESPACE, "Error editing the key");
  }

  @Override
  public CommandHelp describe() {
    return new CommandHelp(
        "consul kv edit [options] KEY",
        "Changes or creates a value in your editor",
        """
        Opens the value in $EDITOR, or else $VISUAL or vi, and writes it when the editor
        exits, unless someone else has changed the key in the meantime. The key keeps
        its flags, checks, lock and TTL, which starts again.

        Only you can read the temporary file. It is deleted, unless your edit could not
        be written: then the error names it.
        """,
        "consul kv edit app/config.json");
  }

  @Override
  protected int run(List<String> arguments, Client client, Terminal terminal) {
    String key = KeyArgument.required(arguments, false);
    if (!KvCalls.fitsInPath(key)) {
      return terminal.fail(
          "Error! A key with //, /./ or /../ cannot be edited; use \"consul kv import\"");
    }
    KvPair before = read(client, key);
    byte[] original = before == null ? new byte[0] : before.value();
    String editor = editor(terminal);
    try (InterruptHandler interrupt = InterruptHandler.watch(CLEANUP_TIMEOUT)) {
      var draft = new Draft(key, original, terminal);
      boolean finished = false;
      try {
        edit(editor, draft.file(), interrupt, terminal);
        byte[] value = draft.read();
        boolean changed = !Arrays.equals(value, original);
        if (changed) {
          write(client, key, value, before == null ? 0 : before.modifyIndex());
        }
        finished = true;
        terminal.print(
            (changed ? "Success! Data written to: " : "No changes to: ") + Quoting.printable(key));
        return ExitCode.OK;
      } catch (CommandError e) {
        // Printed here, because after an interrupt the process ends with this block.
        return terminal.fail(e);
      } finally {
        release(draft, finished, terminal);
      }
    } catch (IOException e) {
      return terminal.fail(
          failure() + ": " + FileErrors.describe(e) + "\nCheck TMPDIR and EDITOR.");
    }
  }

  private static void release(Draft draft, boolean finished, Terminal terminal) throws IOException {
    if (finished || !draft.hasWork()) {
      draft.delete();
    } else {
      terminal.error(
          "Your edit is kept in " + draft.file() + " (delete its directory when you are done)");
    }
  }

  private static @Nullable KvPair read(Client client, String key) {
    Request request = KvCalls.get(client, key).param("details", "");
    try (Response response = KvCalls.read(request)) {
      return KvPair.next(response);
    }
  }

  /// Reads the key again, because a renewal can change its TTL without changing its index.
  private static void write(Client client, String key, byte[] value, long index) {
    KvPair current = read(client, key);
    Request request =
        KvCalls.put(client, key, value, current == null ? 0 : current.flags())
            .param("cas", Long.toUnsignedString(index));
    if (current != null && !current.ttl().isEmpty()) {
      request.param("ttl", current.ttl());
    }
    if ((current == null ? 0 : current.modifyIndex()) != index || !KvCalls.write(request)) {
      throw new CommandError(
          "Error! Did not write to "
              + Quoting.printable(key)
              + ": it was "
              + (current == null && index != 0 ? "deleted" : "changed")
              + " while you were editing.\n"
              + "Run \"consul kv edit\" again, and copy your changes from the kept file.");
    }
  }

  private static String editor(Terminal terminal) {
    for (String variable : List.of("EDITOR", "VISUAL")) {
      if (!terminal.environment(variable).isBlank()) {
        return terminal.environment(variable);
      }
    }
    if (!terminal.isScreen()) {
      throw new CommandError(
          "Error! There is no terminal for vi. Set EDITOR, or use \"consul kv put\".");
    }
    return "vi";
  }

  /// The shell interprets the editor's command, but never the name of the file.
  private static void edit(String editor, Path file, InterruptHandler interrupt, Terminal terminal)
      throws IOException {
    List<String> command = List.of("/bin/sh", "-c", editor + " \"$@\"", "editor", file.toString());
    Process process =
        ChildProcesses.startAttached(
            ChildProcesses.builder(command, terminal.environment()).inheritIO());
    var _ = CompletableFuture.anyOf(process.onExit(), interrupt.interrupted()).join();
    if (interrupt.interrupted().isDone()) {
      process.descendants().forEach(ProcessHandle::destroy);
      // The shell ends after the editor, which may first save a file for recovery.
      var _ = process.onExit().completeOnTimeout(process, 2, TimeUnit.SECONDS).join();
      process.destroy();
      throw new CommandError("Error! Interrupted; nothing was written");
    }
    if (process.exitValue() != 0) {
      throw new CommandError(
          "Error! The editor "
              + Quoting.go(editor)
              + " exited with status "
              + process.exitValue()
              + "; nothing was written. Set EDITOR to use another one.");
    }
  }
}
