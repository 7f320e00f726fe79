package org.consulkv.cli;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.ServiceLoader;
import org.consulkv.base.release.Release;
import org.consulkv.cli.agent.AgentRuntime;
import org.consulkv.cli.agent.AgentRuntime.Setting;
import org.consulkv.cli.command.ProgramVersion;
import org.consulkv.cli.command.Terminal;
import org.consulkv.cli.operator.StoppedServer;
import org.consulkv.cli.services.HclReader;
import org.consulkv.cli.services.ServiceFiles;
import org.consulkv.cli.snapshot.ImportReport;
import org.consulkv.cli.snapshot.StateReader;
import org.consulkv.protocol.json.JsonObject;
import org.jspecify.annotations.Nullable;

/// Runs commands within the test and captures their output.
///
/// Threading: confined to one thread.
public final class CliRunner {
  static final ProgramVersion VERSION =
      new ProgramVersion("1.2.3", Release.parse("0.4.5 abc 2026-02-03T04:05:06Z"));

  /// Those that `META-INF/services` lists in the test resources of the module whose tests run.
  static final List<CommandExtension> EXTENSIONS =
      ServiceLoader.load(CommandExtension.class).stream().map(ServiceLoader.Provider::get).toList();

  private final Map<String, String> environment = new HashMap<>();
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  private final ByteArrayOutputStream err = new ByteArrayOutputStream();
  private final FakeNode node = new FakeNode();
  private @Nullable Duration progressDelay;
  private byte[] in = {};
  private boolean screen;

  /// An agent whose commands return at once, with the prepared problem and warnings.
  public static final class FakeNode implements AgentRuntime {
    public String problem = "";
    public List<String> warnings = List.of();

    /// Files that were written durably.
    public final List<Path> durable = new ArrayList<>();

    public List<Setting> settings = List.of();

    /// Runs a command and returns its exit status.
    @Override
    public int run(List<Setting> settings, Terminal terminal) {
      this.settings = settings;
      return 0;
    }

    @Override
    public Validation validate(List<String> paths, String format) {
      return new Validation(problem, List.of(), warnings);
    }

    /// Returns a service whose name is the text of the file.
    @Override
    public String translateRules(String rules) {
      return "translated " + rules;
    }

    @Override
    public List<Path> createJoinFiles(Path directory, String datacenter) {
      throw new UnsupportedOperationException();
    }

    /// Returns a service whose name is the path.
    @Override
    public ServiceFiles serviceFiles() {
      return (path, _) -> List.of(new JsonObject().put("Name", path));
    }

    @Override
    public HclReader hclReader() {
      return text -> new JsonObject().put("service", new JsonObject().put("name", text.strip()));
    }

    /// Returns a server whose last entry has index 42 and term 3, if it has the directory
    /// `entries`.
    @Override
    public StoppedServer stoppedServer() {
      return new StoppedServer() {
        @Override
        public Optional<String> logDamage(Path raft) {
          return Files.exists(raft.resolve("flipped"))
              ? Optional.of("log_1: wrong checksum")
              : Optional.empty();
        }

        @Override
        public Optional<Entry> lastEntry(Path raft) {
          return Files.isDirectory(raft.resolve("entries"))
              ? Optional.of(new Entry(3, 42))
              : Optional.empty();
        }

        @Override
        public void write(Path file, String text) throws IOException {
          Files.writeString(file, text);
          durable.add(file);
        }
      };
    }

    /// Reads lines with type, key and size of a record.
    @Override
    public StateReader stateReader() {
      return new StateReader() {
        @Override
        public List<String> print(InputStream state, OutputStream out) throws IOException {
          state.transferTo(out);
          return List.of("1 row");
        }

        @Override
        public List<SavedKey> keys(InputStream state, String prefix) throws IOException {
          throw new IOException("only the tests of app read the keys of snapshots");
        }

        @Override
        public ImportReport preview(InputStream state) throws IOException {
          throw new IOException("only the tests of app read snapshots of Consul");
        }

        @Override
        public void read(InputStream state, StateReader.Visitor visitor) throws IOException {
          for (String line :
              new String(state.readAllBytes(), StandardCharsets.UTF_8).split("\n", -1)) {
            List<String> parts = List.of(line.split(" ", -1));
            visitor.record(parts.get(0), parts.get(1), Long.parseLong(parts.get(2)));
          }
        }
      };
    }
  }

  public static CliRunner of(FakeAgent agent) {
    return new CliRunner().with("CONSUL_HTTP_ADDR", agent.address());
  }

  public CliRunner with(String variable, String value) {
    environment.put(variable, value);
    return this;
  }

  public CliRunner input(String text) {
    in = text.getBytes(StandardCharsets.UTF_8);
    return this;
  }

  /// Makes standard error a terminal that shows progress after this time.
  public CliRunner showingProgressAfter(Duration delay) {
    progressDelay = delay;
    return this;
  }

  /// Makes standard output a terminal.
  public CliRunner onScreen() {
    screen = true;
    return this;
  }

  public FakeNode node() {
    return node;
  }

  /// Runs one command line and returns its exit status.
  public int run(String... args) {
    out.reset();
    err.reset();
    var terminal = new Terminal(environment, new ByteArrayInputStream(in), out, err, progressDelay);
    terminal.setScreen(screen);
    return new Cli(VERSION, node, EXTENSIONS).run(List.of(args), terminal);
  }

  public String out() {
    return out.toString(StandardCharsets.UTF_8);
  }

  public String err() {
    return errWithExamples().replaceAll("Hint: Example: .*\n", "");
  }

  /// Standard error with the examples from the help, which follow every mistake in the arguments.
  public String errWithExamples() {
    return err.toString(StandardCharsets.UTF_8);
  }
}
