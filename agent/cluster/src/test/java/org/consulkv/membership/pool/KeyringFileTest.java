package org.consulkv.membership.pool;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import org.consulkv.config.cluster.GossipConfig;
import org.consulkv.environment.AgentException;
import org.consulkv.gossip.serf.Keyring;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.LoggerFactory;

@Isolated
class KeyringFileTest {
  private static final String ONE = "pUqJrVyVRj5jsiYEkM/tFQYfWyJIv4s3XkvDwy7Cu5s=";
  private static final String OTHER = "AAECAwQFBgcICQoLDA0ODw==";

  @TempDir Path folder;

  @Test
  void storesTheConfiguredKey() throws IOException {
    assertThat(file(true).load(ONE)).isEqualTo(Keyring.of(ONE));
    Path written = folder.resolve("serf/local.keyring");
    assertThat(written).hasContent("[\"" + ONE + "\"]");
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(written)))
        .isEqualTo("rw-------");
  }

  @Test
  void prefersStoredKeysToTheConfiguration() {
    file(true).load(ONE);
    assertThat(file(true).load(OTHER)).isEqualTo(Keyring.of(ONE));
    assertThat(file(true).load("")).isEqualTo(Keyring.of(ONE));
  }

  @Test
  void warnsOnlyAboutAConfiguredKeyThatIsNotStored() {
    file(true).load(ONE);
    var logger = (Logger) LoggerFactory.getLogger("agent");
    var logged = new ListAppender<ILoggingEvent>();
    logged.list = new CopyOnWriteArrayList<>();
    Predicate<ILoggingEvent> aboutThisFile =
        event -> String.valueOf(event.getKeyValuePairs()).contains(folder.toString());
    Level level = logger.getLevel();
    logger.setLevel(Level.WARN);
    logged.start();
    logger.addAppender(logged);
    try {
      file(true).load(ONE);
      assertThat(logged.list).noneMatch(aboutThisFile);
      file(true).load(OTHER);
      assertThat(logged.list).anyMatch(aboutThisFile);
    } finally {
      logger.detachAppender(logged);
      logger.setLevel(level);
    }
  }

  @Test
  void hasNoKeysWithoutAConfiguredOne() {
    assertThat(file(true).load("")).isEqualTo(Keyring.NONE);
    assertThat(folder).isEmptyDirectory();
  }

  @Test
  void storesNoKeysIfThatIsDisabled() {
    assertThat(file(false).load(ONE)).isEqualTo(Keyring.of(ONE));
    assertThat(folder).isEmptyDirectory();
  }

  @Test
  void rejectsAMalformedFile() throws IOException {
    Files.createDirectories(folder.resolve("serf"));
    for (String text : new String[] {"", "{}", "[\"x\"]", "[1]", "[\"" + ONE + "\""}) {
      Files.writeString(folder.resolve("serf/local.keyring"), text, UTF_8);
      assertThatThrownBy(() -> file(true).load(""))
          .isInstanceOf(AgentException.class)
          .hasMessageContaining("local.keyring");
    }
  }

  private KeyringFile file(boolean kept) {
    return KeyringFile.of(
        new GossipConfig.Encrypt("", true, true, kept), Optional.of(folder), false);
  }
}
