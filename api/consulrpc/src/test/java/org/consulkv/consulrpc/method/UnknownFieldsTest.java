package org.consulkv.consulrpc.method;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

class UnknownFieldsTest {
  private final FakeApi api = new FakeApi("[]");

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
    assertThatThrownBy(() -> api.send(method, request)).hasMessageContaining(field + ": ");
    assertThat(api.queries).isEmpty();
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
      api.send("Catalog.ListNodes", request);
      api.send("Catalog.ListNodes", request);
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
      api.send("Health.NodeChecks", "{'F" + i + "':true}");
    }

    assertThatThrownBy(() -> api.send("Health.NodeChecks", "{'More':true}"))
        .hasMessageContaining("More");
    assertThat(api.call("Health.NodeChecks", "{'F0':true}").has("Index")).isTrue();
  }
}
