package org.consulkv.dns.answer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.util.Objects;
import java.util.SplittableRandom;
import org.consulkv.config.AgentConfig;
import org.consulkv.dns.TestCatalog;
import org.consulkv.dns.lookup.Lookup;
import org.consulkv.dns.lookup.QueryExecutor;
import org.consulkv.dns.lookup.Question;
import org.consulkv.dns.lookup.Topic;
import org.consulkv.dns.lookup.Zone;
import org.consulkv.dns.message.DnsQuery;
import org.consulkv.dns.message.ResponseBuilder;
import org.consulkv.ports.AuditTrail;
import org.consulkv.server.discovery.catalog.CatalogLookup;
import org.consulkv.server.discovery.catalog.CatalogReader;
import org.consulkv.server.engine.gateway.Envelope;
import org.consulkv.server.engine.log.QueryOptions;
import org.consulkv.server.engine.permission.Caller;
import org.consulkv.state.Indexed;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

class SharedAnswersTest {
  private final TestCatalog catalog =
      new TestCatalog().node("a", "10.0.0.1").instance("a", "web", 80);
  private long nanos;
  private final SharedAnswers responses = new SharedAnswers(() -> nanos, () -> 64 << 20);
  private AgentConfig config = catalog.config();
  private int built;
  private int restores;
  private Runnable duringBuild = () -> {};

  @Test
  void buildsOneResponseForAllAgents() throws IOException {
    for (int agent = 0; agent < 100; agent++) {
      Message response = ask(agent, Caller.SYSTEM);
      assertThat(response.getHeader().getID()).isEqualTo(agent);
      assertThat(response.getSection(Section.ANSWER)).hasSize(1);
    }
    assertThat(built).isOne();
  }

  @Test
  void buildsItAgainAfterAChangeOfTheCatalog() throws IOException {
    ask(1, Caller.SYSTEM);
    catalog.node("b", "10.0.0.2").instance("b", "web", 80);

    assertThat(ask(1, Caller.SYSTEM).getSection(Section.ANSWER)).hasSize(2);
  }

  @Test
  void keepsItWhileOtherServicesChange() throws IOException {
    ask(1, Caller.SYSTEM);
    catalog.node("b", "10.0.0.2").instance("b", "db", 80).nodeCheck("b", "critical");
    ask(1, Caller.SYSTEM);

    assertThat(built).isOne();
  }

  @Test
  void buildsItAgainAfterAChangeOfTheNodeOfAnInstance() throws IOException {
    ask(1, Caller.SYSTEM);
    catalog.nodeCheck("a", "critical");

    assertThat(ask(1, Caller.SYSTEM).getSection(Section.ANSWER)).isEmpty();
  }

  @Test
  void buildsItAgainAfterAChangeOfTheTargetOfAnAlias() throws IOException {
    catalog.remove("a").node("b", "db.node.consul").instance("b", "web", 80).node("db", "10.0.0.5");
    assertThat(ask(1, Caller.SYSTEM).toString()).contains("10.0.0.5");
    catalog.node("db", "10.0.0.6");

    assertThat(ask(1, Caller.SYSTEM).toString()).contains("10.0.0.6");
  }

  @ParameterizedTest
  @CsvSource({"999, 2", "1000, 3"})
  void servesALargeResponseForUpToASecondWhileTheNextIsBuilt(long ageMillis, int builds)
      throws IOException {
    grow(0, 399);
    ask(1, Caller.SYSTEM);
    grow(400, 401);
    nanos = ageMillis * 1_000_000;
    duringBuild =
        () -> {
          duringBuild = () -> {};
          assertThatCode(() -> ask(2, Caller.SYSTEM)).doesNotThrowAnyException();
        };
    ask(1, Caller.SYSTEM);

    assertThat(built).isEqualTo(builds);
  }

  @Test
  void buildsItAgainForOtherPermissions() throws IOException {
    ask(1, Caller.SYSTEM);
    ask(1, Caller.unauthenticated(AuditTrail.NONE));

    assertThat(built).isEqualTo(2);
  }

  @Test
  void reusesALargeResponseForATimeProportionalToItsSize() throws IOException {
    grow(0, 399);
    ask(1, Caller.SYSTEM);
    for (int millis = 1; millis < 100; millis++) {
      nanos = millis * 1_000_000L;
      grow(400 + millis, 401 + millis);
      ask(1, Caller.SYSTEM);
    }
    assertThat(built).isOne();

    nanos = 100_000_000;
    ask(1, Caller.SYSTEM);
    assertThat(built).isEqualTo(2);
  }

  @Test
  void buildsALargeResponseAgainForOtherPermissions() throws IOException {
    grow(0, 399);
    ask(1, Caller.SYSTEM);
    ask(1, Caller.unauthenticated(AuditTrail.NONE));

    assertThat(built).isEqualTo(2);
  }

  @Test
  void buildsALargeResponseAgainIfStaleAnswersAreNotAllowed() throws IOException {
    config = new TestCatalog("dns_config { allow_stale = false }").config();
    grow(0, 399);
    ask(1, Caller.SYSTEM);
    grow(400, 401);
    ask(1, Caller.SYSTEM);

    assertThat(built).isEqualTo(2);
  }

  @Test
  void buildsALargeResponseAgainAfterARestore() throws IOException {
    grow(0, 399);
    ask(1, Caller.SYSTEM);
    restores++;
    ask(1, Caller.SYSTEM);

    assertThat(built).isEqualTo(2);
  }

  @Test
  void buildsItAgainAfterARepairThatChangesNoIndex() throws IOException {
    ask(1, Caller.SYSTEM);
    var correct = new TestCatalog().node("a", "10.0.0.9").instance("a", "web", 80);
    var image = new ByteArrayOutputStream();
    correct.server().store().capture().writeTo(image);

    catalog.server().store().restore(new ByteArrayInputStream(image.toByteArray()));

    assertThat(ask(1, Caller.SYSTEM).toString()).contains("10.0.0.9");
  }

  private void grow(int from, int to) {
    for (int i = from; i < to; i++) {
      catalog.node("n" + i, "10.1." + i / 250 + "." + (1 + i % 250)).instance("n" + i, "web", 80);
    }
  }

  private Message ask(int agent, Caller caller) throws IOException {
    String name = "web.service.consul.";
    Message message = Message.newQuery(Record.newRecord(Name.fromString(name), Type.A, DClass.IN));
    message.getHeader().setID(agent);
    DnsQuery query = DnsQuery.read(message.toWire(), false).orElseThrow();
    Zone zone = Zone.of(config);
    var builder = new ResponseBuilder(config.dns(), false);
    var change =
        catalog
            .server()
            .gateway()
            .read(Envelope.ofSystem(), new CatalogLookup.LastChange(), QueryOptions.STALE)
            .join();
    var request =
        new SharedAnswers.Request(
            SharedAnswers.Key.of(query, builder, CatalogReader.class),
            "web",
            caller,
            new Indexed<>(change.index(), change.value() + restores),
            zone);
    Record record = Objects.requireNonNull(query.question());
    var question = new Question(record.getName(), Type.A, InetAddress.getLoopbackAddress());
    var asked = new LookupRequest(zone, config.dns(), query, question, Topic.of(zone, question));
    var lookup = new Lookup(zone, QueryExecutor.NONE, TestCatalog.SERIAL);
    var read =
        new CatalogLookup<>(reader ->
            responses.find(
                request,
                reader,
                () -> {
                  built++;
                  duringBuild.run();
                  return asked.encode(
                      query, lookup.answer(reader, question).orElseThrow(), builder);
                }));
    var found =
        catalog.server().gateway().read(Envelope.ofSystem(), read, QueryOptions.STALE).join();
    ByteBuf out = Unpooled.buffer();
    found.value().answer().response().write(out, agent, new SplittableRandom(1));
    return new Message(ByteBufUtil.getBytes(out));
  }
}
