package org.consulkv.interop.rpc.method;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.consulkv.base.binary.Bytes;
import org.consulkv.interop.rpc.wire.JsonBody;
import org.consulkv.interop.rpc.wire.Shape;
import org.consulkv.interop.rpc.wire.Shapes;
import org.consulkv.interop.rpc.wire.WireDecoder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.JsonNode;

class UnknownFieldsTest {
  private final Map<String, UnknownFields> methods = new HashMap<>();

  /// Sends exactly the given fields, also those that the method does not have.
  private JsonNode send(String method, String request) {
    Shape shape = Shapes.of(method + ".request");
    Bytes encoded = new JsonBody(Bytes.utf8(request.replace('\'', '"'))).encoded(Shape.Scalar.ANY);
    return methods
        .computeIfAbsent(method, name -> new UnknownFields(name, shape))
        .check(WireDecoder.decode(shape, encoded));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          Health.ServiceNodes | {'PeerName':'p'} | PeerName
          Health.ServiceNodes | {'SamenessGroup':'g'} | SamenessGroup
          Catalog.ServiceNodes | {'MergeCentralConfig':true} | MergeCentralConfig
          Catalog.Deregister | {'Node':'n','Partition':'p'} | Partition
          Catalog.Register | {'Checks':[{'PeerName':'p'}]} | Checks.PeerName
          Intention.Apply | {'Op':'delete','Intention':{'SourcePeer':'default'}} | Intention.SourcePeer
          Intention.Check | {'Check':{'SourcePartition':'p'}} | Check.SourcePartition
          """)
  void refusesAFieldThatSelectsOtherData(String method, String request, String field) {
    assertThatThrownBy(() -> send(method, request)).hasMessageContaining(field + ": ");
  }

  @Test
  void logsAnUnknownFieldWithAValueOnceAndWithoutTheValue() {
    List<String> lines = new CopyOnWriteArrayList<>();
    var appender =
        new AppenderBase<ILoggingEvent>() {
          @Override
          protected void append(ILoggingEvent event) {
            lines.add(String.valueOf(event.getKeyValuePairs()));
          }
        };
    var logger = (Logger) LoggerFactory.getLogger("agent.server.rpc");
    String request = "{'Empty':'','UseCache':true,'Partition':'default','Source':{'New':'secret'}}";
    Level before = logger.getLevel();
    logger.setLevel(Level.WARN);
    appender.start();
    logger.addAppender(appender);
    try {
      send("Catalog.ListNodes", request);
      send("Catalog.ListNodes", request);
    } finally {
      logger.detachAppender(appender);
      logger.setLevel(before);
    }

    assertThat(lines)
        .filteredOn(line -> line.contains("Catalog.ListNodes"))
        .singleElement()
        .asString()
        .contains("Source.New")
        .doesNotContain("secret");
  }

  @Test
  void refusesTheFieldsThatItHasNoRoomToRemember() {
    for (int i = 0; i < 32; i++) {
      send("Health.NodeChecks", "{'F" + i + "':true}");
    }

    assertThatThrownBy(() -> send("Health.NodeChecks", "{'More':true}"))
        .hasMessageContaining("More");
    assertThat(send("Health.NodeChecks", "{'F0':true}").has("F0")).isTrue();
  }
}
