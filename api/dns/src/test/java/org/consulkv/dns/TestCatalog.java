package org.consulkv.dns;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.consulkv.config.AgentConfig;
import org.consulkv.config.ConfigInput;
import org.consulkv.config.ConfigLoader;
import org.consulkv.dns.answer.CatalogAnswers;
import org.consulkv.dns.answer.SharedAnswers;
import org.consulkv.dns.answer.TokenWarnings;
import org.consulkv.dns.listener.AnswerSource;
import org.consulkv.dns.lookup.Answer;
import org.consulkv.dns.lookup.Lookup;
import org.consulkv.dns.lookup.QueryExecutor;
import org.consulkv.dns.lookup.Question;
import org.consulkv.dns.lookup.Zone;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.ports.AuditTrail;
import org.consulkv.server.Server;
import org.consulkv.server.discovery.catalog.CatalogLookup;
import org.consulkv.server.discovery.query.QueryResult;
import org.consulkv.server.engine.gateway.Envelope;
import org.consulkv.server.engine.log.QueryOptions;
import org.consulkv.server.engine.permission.Authorizer;
import org.consulkv.server.engine.permission.Caller;
import org.consulkv.server.engine.permission.ResolvedToken;
import org.consulkv.server.engine.settings.ServerConfig;
import org.consulkv.server.security.acl.RuleParser;
import org.consulkv.state.Outcome;
import org.consulkv.state.catalog.CatalogCommand;
import org.consulkv.state.catalog.CatalogQueries;
import org.consulkv.state.catalog.CatalogQueries.Health;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.Locality;
import org.consulkv.state.catalog.Node;
import org.consulkv.state.catalog.Service;
import org.consulkv.state.query.PreparedQuery;
import org.consulkv.state.query.QueryId;
import org.consulkv.state.radix.WatchSet;
import org.consulkv.state.store.Store;
import org.consulkv.testkit.log.DirectLog;
import org.consulkv.testkit.time.SeededRandomSource;
import org.consulkv.testkit.time.VirtualTime;
import org.xbill.DNS.Name;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.TXTRecord;
import org.xbill.DNS.TextParseException;
import org.xbill.DNS.Type;

/// The catalog of a server `node1` at 127.0.0.1, in which tests register nodes and services.
public final class TestCatalog {
  public static final long SERIAL = 7;

  private final Store store = new Store();
  private final DirectLog<Outcome> log = new DirectLog<>(store);
  private final VirtualTime time = new VirtualTime();
  private final Server server =
      Server.start(
          log,
          store,
          time,
          time,
          new SeededRandomSource(1),
          ServerConfig.of("node1", "8b2e5c7a-1111-2222-3333-444455556666", "dc1", "127.0.0.1"));
  private volatile AgentConfig config;
  private QueryExecutor queries = QueryExecutor.NONE;
  private Authorizer caller = Authorizer.UNRESTRICTED;

  /// @param settings configuration in HCL
  public TestCatalog(String... settings) {
    log.lead(true);
    config = configuration(settings);
  }

  private static AgentConfig configuration(String... settings) {
    List<String> fragments = new ArrayList<>(List.of(settings));
    fragments.add("node_name = \"node1\"");
    return ConfigLoader.load(
            new ConfigInput(true, List.of(), Optional.empty(), fragments, List.of()))
        .config();
  }

  public Server server() {
    return server;
  }

  public VirtualTime time() {
    return time;
  }

  public AgentConfig config() {
    return config;
  }

  /// Replaces the configuration, like a reload.
  public void reload(String... settings) {
    config = configuration(settings);
  }

  /// Starts or stops leading.
  public void lead(boolean leads) {
    log.lead(leads);
  }

  public AnswerSource source() {
    var shared = new SharedAnswers(time::nanos, () -> 64 << 20);
    var answers = new CatalogAnswers(server, shared, () -> SERIAL, (_, _, _) -> queries);
    return new AnswerSource(
        this::config, () -> "", answers, null, shared, new TokenWarnings(() -> 0));
  }

  /// The result of a prepared query for the service `web`.
  public static Optional<QueryResult> executed(List<Health> instances, String ttl, String near) {
    var service =
        new PreparedQuery.ServiceQuery(
            "web", PreparedQuery.Failover.NONE, false, null, near, null, null, null, false);
    var query =
        new PreparedQuery(
            new QueryId(new UUID(0, 0)),
            "",
            "",
            "",
            service,
            ttl,
            PreparedQuery.Template.NONE,
            0,
            0);
    return Optional.of(new QueryResult(query, instances, "dc1", 0, false));
  }

  public List<Health> health(String service) {
    return CatalogQueries.health(store.snapshot(), WatchSet.NONE, service).value();
  }

  public void runQueriesWith(QueryExecutor runner) {
    queries = runner;
  }

  public TestCatalog node(String name, String address) {
    return register(plain(name, address), Optional.empty(), List.of());
  }

  public TestCatalog nodeWithMeta(String name, String address, Map<String, String> meta) {
    return register(
        new Node("", name, address, "dc1", null, meta, Locality.NONE, 0, 0),
        Optional.empty(),
        List.of());
  }

  public TestCatalog nodeWithAddresses(String name, String address, Map<String, String> tagged) {
    return register(
        new Node("", name, address, "dc1", tagged, null, Locality.NONE, 0, 0),
        Optional.empty(),
        List.of());
  }

  private static Node plain(String name, String address) {
    return new Node("", name, address, "dc1", null, null, Locality.NONE, 0, 0);
  }

  /// Registers an instance on an existing node.
  public TestCatalog instance(String node, String service, int port, String... tags) {
    return instance(at(node, service, port, "", List.of(tags), Service.Weights.EQUAL));
  }

  /// Registers an instance with its own address on an existing node.
  public TestCatalog instanceAt(String node, String service, int port, String address) {
    return instance(at(node, service, port, address, List.of(), Service.Weights.EQUAL));
  }

  public TestCatalog instance(Service service) {
    return register(plain(service.node(), "0.0.0.0"), Optional.of(service), List.of());
  }

  public static Service at(
      String node,
      String service,
      int port,
      String address,
      List<String> tags,
      Service.Weights weights) {
    return Service.of(node, service + "-" + port, service, port).toBuilder()
        .tags(tags)
        .address(address)
        .weights(weights)
        .build();
  }

  /// Registers a check of the instance with this port.
  public TestCatalog check(String node, String service, int port, String status) {
    Check check =
        new Check(
            node,
            "check-" + service + "-" + port,
            "check",
            status,
            "",
            "",
            service + "-" + port,
            service,
            null,
            "",
            "",
            "",
            0,
            Check.Definition.NONE,
            0,
            0);
    return register(plain(node, "0.0.0.0"), Optional.empty(), List.of(check));
  }

  /// Registers a check of an existing node.
  public TestCatalog nodeCheck(String node, String status) {
    return register(
        plain(node, "0.0.0.0"),
        Optional.empty(),
        List.of(Check.of(node, "alive", "alive", status)));
  }

  /// Asks with these rules, and denies everything else.
  public TestCatalog askingWith(String rules) {
    caller = Authorizer.of(RuleParser.parse(rules), false);
    return this;
  }

  public TestCatalog remove(String node) {
    apply(new CatalogCommand.Deregister(node, "", ""));
    return this;
  }

  private TestCatalog register(Node node, Optional<Service> service, List<Check> checks) {
    boolean there = service.isPresent() || !checks.isEmpty();
    apply(new CatalogCommand.Register(node, there, service, checks));
    return this;
  }

  private void apply(CatalogCommand command) {
    Outcome outcome = server.writes().propose(command).join();
    if (outcome instanceof Outcome.Failed failed) {
      throw new AssertionError(failed.message());
    }
  }

  /// The answer; empty if the name is not in the agent's domains.
  public Optional<Answer> look(String name, int type) {
    try {
      Question question =
          new Question(Name.fromString(name, Name.root), type, InetAddress.getByName("10.0.0.9"));
      return server
          .gateway()
          .read(
              Envelope.of(
                  Caller.of(() -> ResolvedToken.of(caller), AuditTrail.NONE, CallerId.SYSTEM),
                  Runnable::run),
              new CatalogLookup<>(catalog ->
                  new Lookup(Zone.of(config), queries, SERIAL).answer(catalog, question)),
              QueryOptions.STALE)
          .join()
          .value();
    } catch (TextParseException | UnknownHostException e) {
      throw new AssertionError(e);
    }
  }

  /// The answer as text: the response code unless there is no error, then records as `name ttl type
  /// data`, with `-` before authority records and `+` before additional records.
  public List<String> ask(String name, int type) {
    Answer answer = look(name, type).orElseThrow(() -> new AssertionError("not ours: " + name));
    List<String> lines = new ArrayList<>();
    if (answer.rcode() != Rcode.NOERROR) {
      lines.add(Rcode.string(answer.rcode()));
    }
    for (Answer.RecordGroup choice : answer.choices()) {
      choice.records().forEach(record -> lines.add(text(record)));
    }
    answer.authority().forEach(record -> lines.add("- " + text(record)));
    for (Answer.RecordGroup choice : answer.choices()) {
      choice.extras().forEach(record -> lines.add("+ " + text(record)));
    }
    answer.extras().forEach(record -> lines.add("+ " + text(record)));
    return lines;
  }

  public static String text(Record record) {
    return record.getName()
        + " "
        + record.getTTL()
        + " "
        + Type.string(record.getType())
        + " "
        + data(record);
  }

  /// Quotes every string of a TXT record, as `dig` does. dnsjava quotes only some.
  private static String data(Record record) {
    return record instanceof TXTRecord text
        ? '"' + String.join("\" \"", text.getStrings()) + '"'
        : record.rdataToString();
  }
}
