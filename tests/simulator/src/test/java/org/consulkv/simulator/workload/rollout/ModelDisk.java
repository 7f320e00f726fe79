package org.consulkv.simulator.workload.rollout;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.consulkv.directory.AtomicDirectory.Generation;
import org.consulkv.supervisor.FileStore;
import org.jspecify.annotations.Nullable;

/// The directory of one instance, which outlives its processes and may be full.
///
/// Threading: confined to the simulation's thread.
final class ModelDisk implements FileStore {
  static final Path ROOT = Path.of("/config");

  private final Map<Generation, Settings> generations = new LinkedHashMap<>();
  private final Set<String> activated = new HashSet<>();
  private @Nullable Generation current;
  private String memory = "";
  private int staged;
  private boolean isFull;

  void setFull(boolean full) {
    isFull = full;
  }

  boolean isFull() {
    return isFull;
  }

  /// What a program reads now.
  Settings read() {
    return read(Objects.requireNonNull(current, "a program runs without files").path());
  }

  Settings read(Path folder) {
    Generation files = find(String.valueOf(folder.getFileName())).orElseThrow();
    return Objects.requireNonNull(generations.get(files));
  }

  @Override
  public Optional<Generation> current() {
    return Optional.ofNullable(current);
  }

  @Override
  public Optional<Generation> find(String name) {
    return generations.keySet().stream()
        .filter(it -> it.path().equals(ROOT.resolve(name)))
        .findFirst();
  }

  @Override
  public Generation stage(String version, Map<String, byte[]> files, Set<Generation> keep)
      throws IOException {
    generations.keySet().removeIf(it -> !it.equals(current) && !keep.contains(it));
    requireSpace();
    var generation = new Generation(version, ROOT.resolve(".." + version + "-" + ++staged));
    generations.put(generation, Settings.of(version, files));
    return generation;
  }

  @Override
  public void activate(Generation files) throws IOException {
    if (!generations.containsKey(files)) {
      throw new NoSuchFileException(files.path().toString());
    }
    current = files;
    activated.add(files.path().toString());
  }

  /// Whether a program has been given these files.
  boolean wasActive(Path folder) {
    return activated.contains(folder.toString());
  }

  @Override
  public String recall() {
    return memory;
  }

  @Override
  public void remember(String text) throws IOException {
    requireSpace();
    memory = text;
  }

  private void requireSpace() throws IOException {
    if (isFull) {
      throw new IOException("No space left on device");
    }
  }

  @Override
  public void close() {}
}
