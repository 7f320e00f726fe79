package org.consulkv.interop.takeover;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.consulkv.base.release.Release;
import org.consulkv.interop.support.ConsulSupport;
import org.consulkv.interop.takeover.ConsulAgentMonitor.ReleaseGroup;
import org.consulkv.interop.takeover.ConsulAgentMonitor.Unsupported;
import org.consulkv.membership.Member;
import org.consulkv.state.StateImage;
import org.consulkv.state.StateVersion;
import org.consulkv.state.catalog.CatalogTables;
import org.consulkv.state.catalog.MeshSettings;
import org.consulkv.state.catalog.Proxy;
import org.consulkv.state.catalog.Service;
import org.consulkv.state.store.Store;
import org.consulkv.testkit.time.VirtualTime;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.LoggerFactory;

@Isolated
class ConsulAgentMonitorTest {
  private static final int ALIVE = 1;
  private static final int FAILED = 4;

  private final Logger logger = (Logger) LoggerFactory.getLogger("agent.server");
  private final ListAppender<ILoggingEvent> logged = new ListAppender<>();
  private final List<Member> members = new ArrayList<>();
  private final Store store = new Store();
  private Mode mode = Mode.SERVING;
  private final ConsulAgentMonitor monitor =
      new ConsulAgentMonitor(() -> members, store::snapshot, () -> mode, new VirtualTime());

  @BeforeEach
  void listen() {
    logger.setLevel(Level.INFO);
    logged.start();
    logger.addAppender(logged);
  }

  @AfterEach
  void stopListening() {
    logger.detachAppender(logged);
    logger.setLevel(null);
  }

  private void add(String name, String role, String build, int status) {
    var tags = new TreeMap<>(Map.of("role", role, "build", build));
    members.add(
        new Member(name, "10.0.0.1", 1, tags, status, 1, 5, 2, 2, 5, 4, Release.parse(""), true));
    monitor.membersChanged();
  }

  private List<Unsupported> examine() {
    monitor.examine();
    return monitor.findings().unsupported();
  }

  @Test
  void logsAnUnsupportedReleaseOnceAndReportsItWhileItRuns() {
    add("good", "node", "1.21.4:a", ALIVE);
    add("stopped", "node", "1.6.0:a", FAILED);
    assertThat(examine()).isEmpty();

    add("late", "node", "1.22.0:a", ALIVE);
    assertThat(examine())
        .containsExactly(
            new Unsupported("late", "it runs 1.22.0; releases after 1.21 are not supported"));
    add("other", "node", "1.7.3:a", ALIVE);
    assertThat(examine()).hasSize(1);
    assertThat(logged.list).hasSize(1);

    members.clear();
    monitor.membersChanged();
    assertThat(examine()).isEmpty();
  }

  @Test
  void reportsTheProxiesThatDoNotWorkOnTheReleaseOfTheirAgent() throws IOException {
    add("a", "node", "1.10.12:a", ALIVE);
    add("B", "node", "1.11.0:a", ALIVE);
    add("c", "node", "1.16.4:a", ALIVE);
    add("d", "node", "1.16.4:a", ALIVE);
    assertThat(examine()).isEmpty();

    store(
        proxy("a", "connect-proxy", "transparent"),
        proxy("b", "connect-proxy", "transparent"),
        proxy("c", "api-gateway", ""),
        proxy("d", "connect-proxy", "direct"),
        proxy("external", "mesh-gateway", ""));

    assertThat(examine()).extracting(Unsupported::node).containsExactly("B", "c");
  }

  @Test
  void countsAllAgentsButListsAndLogsOnlySome() {
    add("good", "node", "1.10.12:a", ALIVE);
    for (int i = 0; i < 200; i++) {
      add("n" + i, "node", "2.0." + i, ALIVE);
    }

    assertThat(examine()).hasSize(64);
    assertThat(monitor.findings().unsupportedAgents()).isEqualTo(200);
    assertThat(logged.list).hasSize(64);
    assertThat(monitor.releases()).hasSize(64).noneMatch(group -> group.support().isServed());
  }

  @Test
  void groupsClientsAndServersByRelease() {
    add("s", "consul", "1.16.4:a", ALIVE);
    add("c", "node", "1.16.4:b", ALIVE);
    add("stopped", "node", "1.6.0:a", FAILED);

    assertThat(monitor.releases())
        .containsExactly(new ReleaseGroup("1.16.4", ConsulSupport.IMITATED, 2, List.of("c", "s")));
  }

  @Test
  void agentsAreStrandedOnlyInStandbyAndWithoutAnyServerOfConsul() {
    mode = Mode.STANDBY;
    add("c", "node", "1.16.4:a", ALIVE);
    monitor.examine();
    assertThat(monitor.findings().strandedAgents()).isOne();

    mode = Mode.SERVING;
    monitor.examine();
    assertThat(monitor.findings().strandedAgents()).isZero();

    mode = Mode.STANDBY;
    add("s", "consul", "1.16.4:a", FAILED);
    monitor.examine();
    assertThat(monitor.findings().strandedAgents()).isZero();
    assertThat(logged.list).hasSize(1);
  }

  private static Service proxy(String node, String kind, String mode) {
    var mesh = new MeshSettings(false, Proxy.NONE.toBuilder().mode(mode).build());
    return Service.of(node, "p", "p", 1).toBuilder().kind(kind).mesh(mesh).indexes(5, 5).build();
  }

  private void store(Service... services) throws IOException {
    var image = new ByteArrayOutputStream();
    var writer = new StateImage.Writer(image, StateVersion.FIRST, 5, 1);
    writer.start(CatalogTables.SERVICES, 5);
    for (Service service : services) {
      writer.row(CatalogTables.SERVICES, service);
    }
    writer.finish();
    store.restore(new ByteArrayInputStream(image.toByteArray()));
  }
}
