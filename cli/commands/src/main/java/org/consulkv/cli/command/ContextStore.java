package org.consulkv.cli.command;

import java.io.File;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.consulkv.base.file.DurableFiles;
import org.consulkv.base.file.FileErrors;
import org.consulkv.base.text.Quoting;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.json.JsonError;
import org.consulkv.protocol.json.JsonObject;
import org.consulkv.protocol.json.JsonReader;
import org.consulkv.protocol.json.JsonWriter;
import org.jspecify.annotations.Nullable;

/// The user's [contexts][Context] and the selected one, as read from their file.
///
/// Only the command's environment locates the file, so a command without `HOME` has none. Methods
/// throw [ClientError].
///
/// Threading: confined to one thread. Processes change the file under a lock.
public final class ContextStore {
  private final Map<String, Context> contexts = new TreeMap<>();
  private String selected = Context.NONE;

  private ContextStore() {}

  /// Returns the path of the file; empty if the environment has no home directory.
  private static String path(Terminal terminal) {
    String config = terminal.environment("XDG_CONFIG_HOME");
    String home = terminal.environment("HOME");
    if (config.startsWith("/")) {
      return config.concat("/consul-kv/contexts.json");
    }
    return home.startsWith("/") ? home.concat("/.config/consul-kv/contexts.json") : "";
  }

  /// Whether the user has ever saved a context.
  public static boolean exists(Terminal terminal) {
    String path = path(terminal);
    return !path.isEmpty() && new File(path).exists();
  }

  /// Reads the file. Without one, this costs a command one system call.
  public static ContextStore read(Terminal terminal) {
    var store = new ContextStore();
    if (exists(terminal)) {
      store.load(path(terminal));
    }
    return store;
  }

  /// Warns if other users can read the tokens or change the addresses, as in a copy of the file.
  /// That is no error, because some file systems have no permissions.
  public static void warnIfExposed(Terminal terminal) {
    if (!exists(terminal)) {
      return;
    }
    String path = path(terminal);
    try {
      String mode = PosixFilePermissions.toString(Files.getPosixFilePermissions(Path.of(path)));
      if (!mode.endsWith("------")) {
        terminal.error("Warning: other users have access to " + path + ". Run chmod 600 on it");
      }
    } catch (IOException e) {
      terminal.error("Warning: cannot check the contexts: " + InputFiles.openError(path, e));
    }
  }

  private void load(String path) {
    try {
      byte[] text = InputFiles.text(path).getBytes(StandardCharsets.UTF_8);
      JsonObject file = JsonObject.expect(JsonReader.readStrict(text));
      if (!file.names().contains("Contexts")) {
        throw malformed(path);
      }
      JsonObject all = file.object("Contexts");
      for (String name : all.names()) {
        Map<String, String> variables = new HashMap<>();
        for (String variable : all.object(name).names()) {
          variables.put(variable, all.object(name).text(variable));
        }
        // Children would inherit a token under a misspelled name.
        if (variables.getOrDefault(Context.ADDRESS, "").isEmpty()
            || !Context.VARIABLES.containsAll(variables.keySet())) {
          throw malformed(path);
        }
        put(new Context(name, variables));
      }
      selected = file.text("Selected").isEmpty() ? Context.NONE : file.text("Selected");
    } catch (IOException e) {
      throw new ClientError("cannot read the contexts: " + InputFiles.openError(path, e));
    } catch (JsonError _) {
      throw malformed(path); // the parser's message may quote a token
    }
  }

  private static ClientError malformed(String path) {
    return new ClientError(path + " is not a valid file of contexts. Correct or delete it");
  }

  /// Reads, changes and replaces the file. Writes nothing if the change throws.
  public static void update(Terminal terminal, Consumer<ContextStore> change) {
    String path = path(terminal);
    if (path.isEmpty()) {
      throw new ClientError("contexts need a home directory. Set HOME or XDG_CONFIG_HOME");
    }
    Path file = Path.of(path);
    try {
      DurableFiles.createDirectories(Objects.requireNonNull(file.getParent()));
      try (FileChannel lock =
              FileChannel.open(
                  Path.of(path + ".lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
          var _ = lock.lock()) {
        ContextStore store = read(terminal);
        change.accept(store);
        DurableFiles.writeSecret(file, store.toJson());
      }
    } catch (IOException e) {
      throw new ClientError("cannot save the contexts: " + FileErrors.describe(e));
    }
  }

  private String toJson() {
    var all = new JsonObject();
    for (Context context : contexts.values()) {
      var variables = new JsonObject();
      new TreeMap<>(context.variables()).forEach(variables::put);
      all.put(context.name(), variables);
    }
    var file = new JsonObject().put("Selected", selected).put("Contexts", all);
    return JsonWriter.indented(file, "  ") + "\n";
  }

  /// Sorted by name.
  public List<Context> all() {
    return List.copyOf(contexts.values());
  }

  public boolean has(String name) {
    return contexts.containsKey(name);
  }

  /// @throws ClientError if there is no such context
  public Context get(String name) {
    Context context = contexts.get(name);
    if (context == null) {
      throw new ClientError(
          "there is no context "
              + Quoting.go(name)
              + (contexts.isEmpty()
                  ? ". Create it with \"consul context add\""
                  : ". Choose one of: " + String.join(", ", contexts.keySet())));
    }
    return context;
  }

  /// The name of the selected context, or [Context#NONE].
  public String selected() {
    return selected;
  }

  /// @param name may be [Context#NONE]
  public void select(String name) {
    selected = name.equals(Context.NONE) ? name : get(name).name();
  }

  public void put(Context context) {
    contexts.put(context.name(), context);
  }

  /// Removes a context, and selects none if it was selected.
  public void remove(String name) {
    contexts.remove(get(name).name());
    if (selected.equals(name)) {
      selected = Context.NONE;
    }
  }

  /// Returns the context of a command without `-context` and `-http-addr`; null for none.
  static @Nullable Context current(Terminal terminal) {
    String name = terminal.environment(Context.VARIABLE);
    String address = terminal.environment(Context.ADDRESS);
    if (name.equals(Context.NONE) || (name.isEmpty() && !address.isEmpty())) {
      return null;
    }
    ContextStore store = read(terminal);
    if (name.isEmpty()) {
      return store.selected.equals(Context.NONE) ? null : store.get(store.selected);
    }
    // Either variable may be inherited, so neither is known to be the intended one.
    Context context = store.get(name);
    if (!address.isEmpty() && !address.equals(context.displayAddress())) {
      throw new ClientError(
          "CONSUL_CONTEXT names "
              + context
              + ", and CONSUL_HTTP_ADDR another address. Unset one, or choose with -context or"
              + " -http-addr");
    }
    return context;
  }
}
