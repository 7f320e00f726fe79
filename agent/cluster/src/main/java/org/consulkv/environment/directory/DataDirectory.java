package org.consulkv.environment.directory;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.AccessDeniedException;
import java.nio.file.AccessMode;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;
import java.util.Set;
import org.consulkv.base.file.DurableFiles;
import org.consulkv.base.file.FileErrors;
import org.consulkv.environment.AgentException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The data directory, which one agent at a time can lock.
///
/// Threading: opened and closed by the thread that runs the agent.
public final class DataDirectory implements AutoCloseable {
  /// The version of the files' names and formats. The state in `raft` has a version of its own.
  private static final String FORMAT = "1";

  /// A directory without this file has the first format. A release that changes a file in a way
  /// that earlier ones would misread writes it first.
  private static final String FORMAT_FILE = "format-version";

  private static final Set<PosixFilePermission> OWNER_ONLY =
      Set.copyOf(PosixFilePermissions.fromString("rwx------"));
  private static final Logger LOG = LoggerFactory.getLogger("agent");

  private final Path path;
  private final FileChannel channel;

  private DataDirectory(Path path, FileChannel channel) {
    this.path = path;
    this.channel = channel;
  }

  /// Creates the directory if it is missing, and locks it. The operating system releases the lock
  /// when the process ends.
  ///
  /// @throws AgentException if the directory cannot be used, has the format of a later release, or
  ///   another agent uses it
  public static DataDirectory open(Path path) {
    try {
      DurableFiles.createDirectories(path);
      requireKnownFormat(path);
      FileChannel channel =
          FileChannel.open(
              path.resolve(".lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
      if (tryLock(channel) == null) {
        channel.close();
        throw new AgentException(
            "data directory \"" + path + "\" is in use by another agent; give each its own");
      }
      return new DataDirectory(path, channel);
    } catch (AccessDeniedException e) {
      throw new AgentException(
          "data directory \"" + path + "\" cannot be used: permission denied: " + e.getFile(), e);
    } catch (FileAlreadyExistsException e) {
      throw new AgentException("data_dir \"" + e.getFile() + "\" is not a directory", e);
    } catch (IOException e) {
      throw new AgentException(
          "data directory \"" + path + "\" cannot be used: " + e.getMessage(), e);
    }
  }

  private static void requireKnownFormat(Path path) throws IOException {
    Path file = path.resolve(FORMAT_FILE);
    String format = Files.exists(file) ? Files.readString(file).strip() : FORMAT;
    if (!format.equals(FORMAT)) {
      throw new AgentException(
          "data directory \""
              + path
              + "\" has format version "
              + format
              + " of a later release, this release supports version "
              + FORMAT
              + ": install the later release again");
    }
  }

  private static @Nullable FileLock tryLock(FileChannel channel) throws IOException {
    try {
      return channel.tryLock();
    } catch (OverlappingFileLockException _) {
      return null; // another agent in this process
    }
  }

  public Path path() {
    return path;
  }

  /// The directory of the replicated log.
  public Path raft() {
    return path.resolve("raft");
  }

  /// Creates the directory of the log if it is missing, and closes it to other users. Its files
  /// contain all tokens, and Ratis creates them with the default permissions.
  ///
  /// Only the owner can change a mode. A volume that the agent may use through its group, as after
  /// a change of the user in Kubernetes, or whose file system has fixed modes, keeps its mode, and
  /// the agent logs a warning.
  ///
  /// @throws AgentException if the agent cannot create or use the directory
  public void protectRaft() {
    protectRaft(Files::setPosixFilePermissions)
        .ifPresent(found ->
            LOG.atWarn()
                .addKeyValue("directory", raft())
                .addKeyValue("owner", found.owner().getName())
                .addKeyValue("group", found.group().getName())
                .addKeyValue("mode", PosixFilePermissions.toString(found.permissions()))
                .log(
                    "cannot restrict the Raft directory to the agent's user; everyone whom its mode"
                        + " admits can read all tokens. Give the data directory to the agent's user"
                        + " with chown -R"));
  }

  /// Replaceable, because a test cannot create files of another user.
  @FunctionalInterface
  interface Chmod {
    void apply(Path path, Set<PosixFilePermission> mode) throws IOException;
  }

  /// Returns the attributes of the directory if it stays open to other users.
  Optional<PosixFileAttributes> protectRaft(Chmod chmod) {
    try {
      DurableFiles.createDirectories(raft());
      try {
        chmod.apply(raft(), OWNER_ONLY);
      } catch (FileSystemException _) {
        raft().getFileSystem().provider().checkAccess(raft(), AccessMode.values());
      }
      // Some file systems report success, and keep the mode.
      return Optional.of(Files.readAttributes(raft(), PosixFileAttributes.class))
          .filter(found -> !OWNER_ONLY.containsAll(found.permissions()));
    } catch (IOException e) {
      throw new AgentException(
          "cannot use the Raft directory: "
              + FileErrors.describe(e)
              + "; give the data directory to the agent's user with chown -R",
          e);
    }
  }

  @Override
  public void close() {
    try {
      channel.close();
    } catch (IOException e) {
      throw new AgentException("releasing data directory \"" + path + "\": " + e.getMessage(), e);
    }
  }
}
