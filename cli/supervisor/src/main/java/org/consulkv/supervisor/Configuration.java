package org.consulkv.supervisor;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.consulkv.directory.Exclusions;
import org.consulkv.folder.FolderWatch;
import org.consulkv.process.CommandError;
import org.consulkv.process.Output;
import org.consulkv.process.Signal;
import org.consulkv.protocol.http.ClientClock;
import org.consulkv.protocol.http.Transport;
import org.consulkv.protocol.presence.ServiceRegistration;
import org.consulkv.rollout.Publication;
import org.consulkv.rollout.Revision;
import org.consulkv.rollout.Waves;
import org.jspecify.annotations.Nullable;

/// Keeps a folder of keys as files for a program: the [FirstLoad] provides them for its start, and
/// the [Supervision] gives it each change in its turn.
///
/// Threading: confined to the command's thread.
public final class Configuration implements AutoCloseable {

  /// The folder, and how its changes reach the program.
  ///
  /// @param prefix empty, or ends with a slash
  /// @param validation null if there is none
  /// @param reload the signal after a change; null for a restart
  public record Options(
      String prefix,
      Path directory,
      int fileMode,
      @Nullable Validator validation,
      @Nullable Signal reload,
      Duration bake,
      boolean takesTurns) {}

  /// What the first load and the supervision work with.
  record Parts(
      Options options,
      Restart.Timing timing,
      ServiceRegistration registration,
      FileStore store,
      FolderWatch watch,
      Preparation preparation,
      ClientClock clock,
      Output output) {}

  private final Parts parts;
  private final FirstLoad.Result first;

  private Configuration(Parts parts, FirstLoad.Result first) {
    this.parts = parts;
    this.first = first;
  }

  /// Provides the files for the start of the program, and adds their version to the definition of
  /// the instance. Without files of an earlier process, it waits out an outage.
  ///
  /// @throws CommandError if there are no files that the program could start with
  public static Configuration load(
      Options options,
      Restart.Timing timing,
      ServiceRegistration registration,
      Transport client,
      Output output)
      throws InterruptedException {
    FileStore files;
    try {
      files = new DirectoryStore(options.directory(), options.fileMode());
    } catch (IOException e) {
      throw cannotKeep(e);
    }
    var clock = new VirtualThreadClock();
    return load(options, timing, registration, client, clock, files, output);
  }

  /// As the other `load`, but with any files, and with the threads of any clock.
  public static Configuration load(
      Options options,
      Restart.Timing timing,
      ServiceRegistration registration,
      Transport client,
      ClientClock clock,
      FileStore files,
      Output output)
      throws InterruptedException {
    var watch =
        new FolderWatch(client, options.prefix(), new Exclusions(false, List.of()), output::error);
    var preparation = new Preparation(options, files, client, registration.name(), output);
    var parts = new Parts(options, timing, registration, files, watch, preparation, clock, output);
    String process = clock.newId();
    Publication blank =
        Publication.of(options.prefix(), process, options.takesTurns(), Revision.NONE, Waves.NONE);
    try {
      FirstLoad.Result first = new FirstLoad(parts, client, blank).run();
      registration.addPublication(preparation.notes(first.publication()));
      return new Configuration(parts, first);
    } catch (IOException e) {
      release(parts);
      throw cannotKeep(e);
    } catch (InterruptedException | RuntimeException e) {
      release(parts);
      throw e;
    }
  }

  private static CommandError cannotKeep(IOException cause) {
    return new CommandError("Cannot keep the files of -config: " + cause);
  }

  /// Gives the program each change, until a stop is requested or it has ended for good.
  ///
  /// @throws IOException if it cannot be started again, or the files cannot be restored
  public void supervise(SupervisedProgram program, CompletableFuture<Void> stopRequest)
      throws IOException, InterruptedException {
    new Supervision(parts, first, program).run(stopRequest);
  }

  @Override
  public void close() {
    release(parts);
  }

  private static void release(Parts parts) {
    try {
      parts.store().close();
    } catch (IOException e) {
      parts.output().error("Error unlocking the directory of -config: " + e.getMessage());
    }
  }
}
