package org.consulkv.supervisor;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.consulkv.base.file.DurableFiles;
import org.consulkv.directory.AtomicDirectory;
import org.consulkv.directory.AtomicDirectory.Generation;

/// The directory of `-config`.
///
/// Threading: one thread at a time.
final class DirectoryStore implements FileStore {
  private static final String MEMORY = "..rollout";

  private final Path root;
  private final AtomicDirectory directory;

  DirectoryStore(Path path, int fileMode) throws IOException {
    root = path.toAbsolutePath();
    directory = AtomicDirectory.open(root, fileMode);
  }

  @Override
  public Optional<Generation> current() throws IOException {
    return directory.current();
  }

  @Override
  public Optional<Generation> find(String name) {
    return name.matches("\\.\\.[0-9a-f]+-[0-9]+") && Files.isDirectory(root.resolve(name))
        ? Optional.of(new Generation(name.substring(2, name.indexOf('-')), root.resolve(name)))
        : Optional.empty();
  }

  @Override
  public Generation stage(String version, Map<String, byte[]> files, Set<Generation> keep)
      throws IOException {
    return directory.stage(version, files, keep);
  }

  @Override
  public void activate(Generation files) throws IOException {
    directory.activate(files);
  }

  @Override
  public boolean repair() throws IOException {
    return directory.repair();
  }

  @Override
  public String recall() throws IOException {
    return Files.exists(root.resolve(MEMORY)) ? Files.readString(root.resolve(MEMORY)) : "";
  }

  @Override
  public void remember(String text) throws IOException {
    DurableFiles.writeSecret(root.resolve(MEMORY), text);
  }

  @Override
  public void close() throws IOException {
    directory.close();
  }
}
