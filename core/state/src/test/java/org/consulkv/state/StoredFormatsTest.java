package org.consulkv.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.ParameterizedType;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.consulkv.state.catalog.Ownership;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvCommand;
import org.consulkv.state.store.AuthorizedCommand;
import org.consulkv.state.store.CommandCodec;
import org.consulkv.state.store.Tables;
import org.consulkv.testkit.records.RecordExtremes;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/// Every value of every component of every command and row survives the log and snapshots. Commands
/// and tables are found among the module's classes, so one without a codec fails too.
class StoredFormatsTest {
  private static final Command ANY = new KvCommand.Delete(Key.of("a"));

  /// They are parts of the envelope of other commands.
  private static final Set<Class<?>> NO_KINDS =
      Set.of(Command.Ignored.class, Command.Stamped.class, AuthorizedCommand.class);

  static Stream<Class<?>> commands() throws Exception {
    return classes().stream()
        .filter(type -> Command.class.isAssignableFrom(type) && !type.isInterface())
        .filter(type -> !NO_KINDS.contains(type));
  }

  @ParameterizedTest
  @MethodSource("commands")
  void theLogKeepsEveryCommand(Class<? extends Command> type) {
    RecordExtremes.of(type).forEach(StoredFormatsTest::assertKept);
  }

  @Test
  void theLogKeepsStampsAndOwners() {
    RecordExtremes.of(Stamp.class)
        .forEach((path, stamp) -> assertKept(path, new Command.Stamped(ANY, stamp)));
    RecordExtremes.of(Ownership.class)
        .forEach((path, owner) -> assertKept(path, new AuthorizedCommand(ANY, List.of(owner))));
  }

  private static void assertKept(String path, Command command) {
    assertThat(CommandCodec.decode(CommandCodec.encode(command))).as(path).isEqualTo(command);
  }

  /// Each constant of type [Table], with the type of its rows.
  static List<Arguments> tables() throws Exception {
    List<Arguments> tables = new ArrayList<>();
    for (Class<?> type : classes()) {
      for (Field field : type.getDeclaredFields()) {
        if (field.getGenericType() instanceof ParameterizedType generic
            && generic.getRawType().equals(Table.class)
            && generic.getActualTypeArguments()[0] instanceof Class<?> row) {
          field.setAccessible(true);
          tables.add(Arguments.of(field.get(null), row));
        }
      }
    }
    return tables;
  }

  @Test
  void snapshotsHaveEveryTable() throws Exception {
    assertThat(tables().stream().map(arguments -> arguments.get()[0]))
        .containsExactlyInAnyOrderElementsOf(Tables.SCHEMA.tables());
  }

  @ParameterizedTest
  @MethodSource("tables")
  <T> void snapshotsKeepEveryRow(Table<T> table, Class<T> type) throws IOException {
    for (Map.Entry<String, T> row : RecordExtremes.of(type).entrySet()) {
      var file = new ByteArrayOutputStream();
      var writer = new StateImage.Writer(file, StateVersion.FIRST, 1, 1);
      writer.row(table, row.getValue());
      writer.finish();

      List<@Nullable Object> read = new ArrayList<>();
      StateImage.scan(
          Tables.SCHEMA,
          new ByteArrayInputStream(file.toByteArray()),
          (_, each, _) -> read.add(each));

      assertThat(read).as(row.getKey()).containsExactly(row.getValue());
    }
  }

  /// Replicas that differ would otherwise have the same checksum.
  @ParameterizedTest
  @MethodSource("tables")
  <T> void differentRowsHaveDifferentHashes(Table<T> table, Class<T> type) {
    var hasher = new RowHasher();
    Map<Long, T> byHash = new HashMap<>();
    RecordExtremes.of(type)
        .forEach((path, row) ->
            assertThat(byHash.computeIfAbsent(hasher.hash(table, row), _ -> row))
                .as(path)
                .isEqualTo(row));
  }

  private static List<Class<?>> classes()
      throws IOException, URISyntaxException, ClassNotFoundException {
    Path root = Path.of(Command.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    List<Class<?>> classes = new ArrayList<>();
    try (Stream<Path> files = Files.walk(root)) {
      for (Path file : files.sorted().toList()) {
        String name = root.relativize(file).toString().replace(File.separatorChar, '.');
        if (name.endsWith(".class")) {
          classes.add(
              Class.forName(
                  name.replaceFirst("\\.class$", ""), false, Command.class.getClassLoader()));
        }
      }
    }
    return classes;
  }
}
