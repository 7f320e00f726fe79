package org.consulkv.dns.lookup;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.consulkv.base.text.FoldedName;
import org.consulkv.base.text.GoDuration;
import org.consulkv.dns.lookup.Answer.Order;
import org.consulkv.dns.lookup.Answer.RecordGroup;
import org.consulkv.dns.lookup.ParsedName.Apex;
import org.consulkv.dns.lookup.ParsedName.OfAddress;
import org.consulkv.dns.lookup.ParsedName.OfConnect;
import org.consulkv.dns.lookup.ParsedName.OfIngress;
import org.consulkv.dns.lookup.ParsedName.OfNode;
import org.consulkv.dns.lookup.ParsedName.OfQuery;
import org.consulkv.dns.lookup.ParsedName.OfService;
import org.consulkv.dns.lookup.ParsedName.Unknown;
import org.consulkv.server.discovery.catalog.CatalogReader;
import org.consulkv.server.discovery.catalog.HealthFilter;
import org.consulkv.server.discovery.catalog.InstanceSet;
import org.consulkv.server.discovery.query.QueryResult;
import org.consulkv.state.catalog.CatalogQueries.Health;
import org.consulkv.state.catalog.Service;
import org.consulkv.state.query.PreparedQuery;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.AAAARecord;
import org.xbill.DNS.ARecord;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Name;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.SOARecord;
import org.xbill.DNS.Type;

/// Answers questions from the catalog as one caller sees it.
///
/// Threading: immutable, so thread-safe.
public final class Lookup {
  /// Maximum number of aliases that are resolved for a question.
  static final int FOLLOWED_ALIASES = 3;

  private static final int V4_HEX = 8;
  private static final int V6_HEX = 32;

  private final Zone zone;
  private final QueryExecutor queries;
  private final SOARecord soa;
  private final InstanceAnswers.@Nullable Report report;

  /// @param serial the serial number in the zone's SOA record
  public Lookup(Zone zone, QueryExecutor queries, long serial) {
    this(zone, queries, zone.soa(serial), null);
  }

  private Lookup(
      Zone zone, QueryExecutor queries, SOARecord soa, InstanceAnswers.@Nullable Report report) {
    this.zone = zone;
    this.queries = queries;
    this.soa = soa;
    this.report = report;
  }

  /// The same lookup, which also collects the instances on a node that it finds, by their record.
  public Lookup reporting(String node, Map<Record, List<Health>> found) {
    return new Lookup(zone, queries, soa, new InstanceAnswers.Report(node, found));
  }

  /// The same lookup in the domain of the question.
  private Lookup answering(Question question) {
    Zone asked = zone.answering(question.name());
    return new Lookup(asked, queries, asked.soa(soa.getSerial()), report);
  }

  /// Returns the answer; empty if the name is not in the agent's domains.
  public Optional<Answer> answer(CatalogReader catalogReader, Question question) {
    if (zone.contains(question.name())) {
      Answer answer = answering(question).answer(catalogReader, question, FOLLOWED_ALIASES);
      boolean foundNothing =
          answer.rcode() == Rcode.NXDOMAIN
              || (question.type() == Type.NS && answer.choices().isEmpty());
      return Optional.of(
          foundNothing && !seesAll(catalogReader, question) ? answer.asRestricted() : answer);
    }
    return Zone.isReverse(question.name())
        ? new ReverseAnswers(zone).answer(catalogReader, question.name())
        : Optional.empty();
  }

  /// Answers a question that needs no data: a zone transfer, or a name that contains its address.
  ///
  /// @return empty for any other
  public static Optional<Answer> withoutCatalog(Zone zone, Question question, long serial) {
    if (!zone.contains(question.name())) {
      return Optional.empty();
    }
    if (question.type() == Type.AXFR || question.type() == Type.IXFR) {
      return Optional.of(Answer.empty(Rcode.NOTIMP));
    }
    if (!question.isAboutZone()
        && ParsedName.of(zone.labels(question.name()), question.type())
            instanceof OfAddress(var hex)) {
      var lookup = new Lookup(zone.answering(question.name()), QueryExecutor.NONE, serial);
      return Optional.of(lookup.address(question, hex));
    }
    return Optional.empty();
  }

  /// Answers a question [about a service][Topic#service] from its instances alone.
  ///
  /// @param restricted whether the caller may not read all of them
  /// @return empty if an alias leads to another name in the agent's domains
  public Optional<Answer> answer(InstanceSet all, boolean restricted, Question question) {
    var metAlias = new AtomicBoolean();
    var aliases =
        new AliasResolver(
            zone,
            1,
            _ -> {
              metAlias.set(true);
              return Answer.empty(Rcode.NOERROR);
            });
    var name = (OfService) ParsedName.of(zone.labels(question.name()), question.type());
    Lookup asked = answering(question);
    Answer answer =
        service(new InstanceAnswers(asked.zone, aliases, asked.soa, report), all, name, question);
    return metAlias.get()
        ? Optional.empty()
        : Optional.of(
            restricted && answer.rcode() == Rcode.NXDOMAIN ? answer.asRestricted() : answer);
  }

  /// Whether the caller may read everything that questions of this kind can find.
  private boolean seesAll(CatalogReader catalogReader, Question question) {
    if (question.type() == Type.NS) {
      return catalogReader.seesAllInstances();
    }
    ParsedName name = ParsedName.of(zone.labels(question.name()), question.type());
    return zone.isElsewhere(name)
        || switch (name) {
          case Apex _, Unknown _, OfAddress _ -> true;
          case OfNode _ -> catalogReader.seesAllNodes();
          case OfService _, OfConnect _, OfIngress _, OfQuery _ -> catalogReader.seesAllInstances();
        };
  }

  private Answer answer(CatalogReader catalogReader, Question question, int depth) {
    return switch (question.type()) {
      case Type.AXFR, Type.IXFR -> Answer.empty(Rcode.NOTIMP);
      case Type.SOA -> new ServerAnswers(zone, soa).startOfAuthority(catalogReader);
      case Type.NS -> new ServerAnswers(zone, soa).nameServers(catalogReader);
      default -> {
        var aliases =
            new AliasResolver(
                zone,
                depth,
                next ->
                    catalogReader.mayFollowAlias()
                        ? answer(catalogReader, next, depth - 1)
                        : Answer.empty(Rcode.NOERROR));
        ParsedName subject = ParsedName.of(zone.labels(question.name()), question.type());
        yield zone.isElsewhere(subject)
            ? missing()
            : about(catalogReader, subject, question, aliases);
      }
    };
  }

  private Answer about(
      CatalogReader catalogReader, ParsedName subject, Question question, AliasResolver aliases) {
    var instances = new InstanceAnswers(zone, aliases, soa, report);
    return switch (subject) {
      case Apex _, Unknown _ -> missing();
      case OfNode(var name, var _) ->
          catalogReader
              .node(name)
              .map(node -> new NodeAnswers(zone, aliases).answer(node, question))
              .orElseGet(this::missing);
      case OfService service ->
          service(instances, catalogReader.health(service.service()), service, question);
      case OfConnect(var service, var _) ->
          instances.answer(
              usable(catalogReader.connectHealth(service)),
              question,
              zone.serviceTtl(service),
              Order.ANY);
      case OfIngress(var service, var _) ->
          instances.answer(
              usable(catalogReader.ingressHealth(service)),
              question,
              zone.serviceTtl(service),
              Order.ANY);
      case OfQuery(var nameOrId, var _) -> query(catalogReader, nameOrId, question, instances);
      case OfAddress(var hex) -> address(question, hex);
    };
  }

  private Answer service(
      InstanceAnswers answers, InstanceSet all, OfService name, Question question) {
    return answers.answer(
        ServerAnswers.withoutReplicas(
            name.service(), usable(atPort(tagged(all, name.tag()), name.port()))),
        question,
        zone.serviceTtl(name.service()),
        Order.ANY);
  }

  private Answer missing() {
    return Answer.nothing(Rcode.NXDOMAIN, soa, Order.FIXED);
  }

  private InstanceSet usable(InstanceSet selected) {
    return selected.admittedBy(HealthFilter.of(zone.config().onlyPassing()));
  }

  private static InstanceSet tagged(InstanceSet all, Optional<String> tag) {
    return tag.isEmpty()
        ? all
        : all.with(
            all.instances().stream().filter(one -> hasTag(one.service(), tag.get())).toList());
  }

  /// The instances that have a port of this name, with it as their port; all if no port is named.
  private static InstanceSet atPort(InstanceSet all, Optional<String> port) {
    if (port.isEmpty()) {
      return all;
    }
    List<Health> selected = new ArrayList<>();
    for (Health one : all.instances()) {
      AddressSelector.atPort(one.service(), port.get())
          .ifPresent(service -> selected.add(new Health(one.node(), service, one.checks())));
    }
    return all.with(selected);
  }

  private static boolean hasTag(Service service, String tag) {
    return service.tags() != null
        && service.tags().stream().anyMatch(one -> FoldedName.same(one, tag));
  }

  private Answer query(
      CatalogReader catalogReader, String nameOrId, Question question, InstanceAnswers instances) {
    Optional<QueryResult> found = queries.run(catalogReader, nameOrId, question.asker());
    if (found.isEmpty()) {
      return missing();
    }
    QueryResult result = found.get();
    PreparedQuery query = result.query();
    catalogReader.count(result.nodes());
    // Instances of another datacenter keep the order in which that datacenter returned them.
    // Shuffled answers would be cached until the state of this datacenter changes.
    boolean isOrdered = !query.service().near().isEmpty() || result.failovers() > 0;
    return instances.answer(
        new InstanceSet(result.nodes(), result.belowThreshold()),
        question,
        query.dnsTtl().isEmpty()
            ? zone.serviceTtl(query.service().service())
            : GoDuration.parse(query.dnsTtl()).toSeconds(),
        isOrdered ? Order.NEAREST : Order.ANY);
  }

  /// Answers with the address that the name contains, if it has the asked type. Some clients, such
  /// as nginx, ask for both families, and reject a response with a record of the other one.
  private Answer address(Question question, String hex) {
    // A copy, because the object of the question stands for each client's own spelling.
    var owner = new Name(question.name().canonicalize(), 0);
    int type = question.type();
    if (hex.length() != V4_HEX && hex.length() != V6_HEX) {
      return Answer.empty(Rcode.NOERROR);
    }
    try {
      InetAddress address = InetAddress.getByAddress(HexFormat.of().parseHex(hex));
      Record record =
          hex.length() == V4_HEX
              ? new ARecord(owner, DClass.IN, zone.nodeTtl(), address)
              : new AAAARecord(owner, DClass.IN, zone.nodeTtl(), address);
      return type == record.getType() || type == Type.ANY
          ? Answer.of(List.of(RecordGroup.of(record)))
          : Answer.nothing(Rcode.NOERROR, soa, Order.FIXED);
    } catch (IllegalArgumentException | UnknownHostException _) {
      return missing();
    }
  }
}
