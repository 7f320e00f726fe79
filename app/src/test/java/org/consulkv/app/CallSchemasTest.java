package org.consulkv.app;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorSet;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.consulkv.base.binary.Bytes;
import org.consulkv.registry.keycheck.KeyCheckCalls;
import org.consulkv.registry.sync.CatalogCalls;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.codec.CallMethod;
import org.consulkv.state.codec.MessageCodec;
import org.consulkv.testkit.records.RecordExtremes;
import org.consulkv.testkit.tier.IntegrationTier;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/// Checks every message between agents, in every module that has schemas. The module `state` has
/// such tests for the stored messages.
class CallSchemasTest {
  private static final int OPTION_METHOD = 50001;
  private static final int OPTION_UNWRAPPED = 50007;

  private static List<FileDescriptor> schemas() throws Exception {
    List<Path> modules;
    try (Stream<Path> folders = Files.walk(Path.of(".."), 2)) {
      modules =
          folders
              .filter(folder ->
                  !folder.endsWith("state") && Files.isDirectory(folder.resolve("src/main/proto")))
              .sorted()
              .toList();
    }
    List<FileDescriptor> own = new ArrayList<>();
    for (Path module : modules) {
      List<FileDescriptor> files = new ArrayList<>();
      byte[] set = Files.readAllBytes(module.resolve("target/schemas.binpb"));
      for (FileDescriptorProto file : FileDescriptorSet.parseFrom(set).getFileList()) {
        files.add(FileDescriptor.buildFrom(file, files.toArray(FileDescriptor[]::new)));
        if (Files.exists(module.resolve("src/main/proto").resolve(file.getName()))) {
          own.add(files.getLast());
        }
      }
    }
    return own;
  }

  /// The names of all methods in the schemas.
  static List<String> methods() throws Exception {
    return schemas().stream()
        .flatMap(file -> file.getServices().stream())
        .flatMap(service -> service.getMethods().stream())
        .map(method -> method.getOptions().getUnknownFields().getField(OPTION_METHOD))
        .map(option -> option.getLengthDelimitedList().getFirst().toStringUtf8())
        .toList();
  }

  /// The messages that have a record.
  static List<Arguments> messages() throws Exception {
    List<Arguments> messages = new ArrayList<>();
    for (FileDescriptor file : schemas()) {
      for (Descriptor message : file.getMessageTypes()) {
        if (!message.getOptions().getUnknownFields().hasField(OPTION_UNWRAPPED)) {
          messages.add(Arguments.of(Named.of(message.getFullName(), message), codec(message)));
        }
      }
    }
    return messages;
  }

  /// Finds the generated constant, such as `CatalogCalls.VIEW_READ`.
  private static Object codec(Descriptor message) throws ReflectiveOperationException {
    FileDescriptor file = message.getFile();
    String name =
        Stream.of(file.getName().replace(".proto", "").split("_", -1))
            .map(word -> Character.toUpperCase(word.charAt(0)) + word.substring(1))
            .collect(Collectors.joining());
    Class<?> type =
        Class.forName(
            file.getPackage() + "." + name + (file.getServices().isEmpty() ? "Codec" : ""));
    Field constant =
        type.getField(
            message.getName().replaceAll("(?<=[a-z])(?=[A-Z])", "_").toUpperCase(Locale.ROOT));
    return constant.get(null);
  }

  /// Protobuf's own implementation, given only the schema, reads what the codec writes, and writes
  /// what it reads.
  @ParameterizedTest(name = "{0}")
  @MethodSource("messages")
  @IntegrationTier
  <T> void everyComponentSurvivesEncoding(Descriptor schema, MessageCodec<T> codec)
      throws IOException {
    for (Map.Entry<String, T> value : RecordExtremes.of(codec.type()).entrySet()) {
      Message parsed = DynamicMessage.parseFrom(schema, codec.encode(value.getValue()));

      assertDescribed(parsed);
      assertThat(codec.decode(parsed.toByteArray())).as(value.getKey()).isEqualTo(value.getValue());
    }
  }

  @Test
  void anUnwrappedMessageIsTheValueOfItsField() {
    assertSurvives(
        CatalogCalls.ALIAS,
        List.of(
            Optional.empty(),
            Optional.of(List.of()),
            Optional.of(List.of(Check.of("n", "c", "", "")))));
    assertSurvives(CatalogCalls.ENTRY, List.of(false, true));
    assertSurvives(KeyCheckCalls.FENCE, List.of(0L, Long.MAX_VALUE));
    assertThat(CatalogCalls.CHANGE.decodeResponse(Bytes.EMPTY)).isNull();
  }

  private static <R> void assertSurvives(CallMethod<?, R> method, List<R> results) {
    assertThat(results)
        .map(it -> method.decodeResponse(method.encodeResponse(it)))
        .isEqualTo(results);
  }

  private static void assertDescribed(Object value) {
    if (value instanceof Message message) {
      assertThat(message.getUnknownFields().asMap()).isEmpty();
      message.getAllFields().values().forEach(CallSchemasTest::assertDescribed);
    } else if (value instanceof List<?> list) {
      list.forEach(CallSchemasTest::assertDescribed);
    }
  }

  /// Any other exception would not be answered as a malformed request.
  @ParameterizedTest(name = "{0}")
  @MethodSource("messages")
  @IntegrationTier
  <T> void damageIsReportedAsAnIoException(Descriptor schema, MessageCodec<T> codec) {
    byte[] encoded = codec.encode(RecordExtremes.of(codec.type()).values().iterator().next());
    int refused = 0;
    for (int at = 0; at < encoded.length; at++) {
      for (int value : new int[] {0, 1, 0x7f, 0xff}) {
        byte[] damaged = encoded.clone();
        damaged[at] = (byte) value;
        try {
          var _ = codec.decode(damaged);
        } catch (IOException _) {
          refused++;
        }
      }
    }
    assertThat(refused > 0).isEqualTo(!schema.getFields().isEmpty());
  }

  /// The text of a message may end up in a log.
  @ParameterizedTest(name = "{0}")
  @MethodSource("messages")
  @IntegrationTier
  <T> void theTextOfAMessageHidesItsToken(Descriptor schema, MessageCodec<T> codec)
      throws IOException {
    T ordinary = RecordExtremes.of(codec.type()).values().iterator().next();
    var message = DynamicMessage.parseFrom(schema, codec.encode(ordinary)).toBuilder();
    schema.getFields().stream()
        .filter(field ->
            field.getName().matches("token|secret") && message.getField(field) instanceof String)
        .forEach(field -> message.setField(field, "s3cr3t"));

    assertThat(codec.decode(message.build().toByteArray()).toString()).doesNotContain("s3cr3t");
  }
}
