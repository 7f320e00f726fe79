package org.consulkv.mesh.chain;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.consulkv.base.collection.HashTables;
import org.consulkv.base.text.FoldedName;
import org.consulkv.base.text.GoDuration;
import org.consulkv.base.text.Quoting;
import org.consulkv.mesh.configentry.ConfigAnswers;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.state.StateView;
import org.consulkv.state.configentry.ConfigEntry;
import org.consulkv.state.configentry.ConfigQueries;
import org.consulkv.state.configentry.ConfigValue;
import org.consulkv.state.configentry.ConfigValue.Fields;
import org.consulkv.state.configentry.ConfigValue.Flag;
import org.consulkv.state.configentry.ConfigValue.Items;
import org.consulkv.state.configentry.ConfigValue.Numeric;
import org.consulkv.state.configentry.ConfigValue.Text;
import org.consulkv.state.radix.WatchSet;

/// Compiles the discovery chain of a service into the form that the API returns.
///
/// Threading: confined to one compilation.
///
/// @see "https://developer.hashicorp.com/consul/api-docs/discovery-chain"
public final class ChainCompiler {
  private static final String NAMESPACE = "default";
  private static final String PARTITION = "default";
  private static final String DEFAULT_TIMEOUT = "5s";
  private static final Set<String> HTTP = Set.of("http", "http2", "grpc");
  private static final Set<String> HASHING = Set.of("ring_hash", "maglev");

  /// Nested splitters multiply, so a few small entries could otherwise occupy a server for ever.
  private static final int MAX_STEPS = 10_000;

  /// Names are repeated in every node and target, so a long one counts as several steps.
  private static final int CHARS_PER_STEP = 256;

  /// A target with its node takes the memory of so many references to rows.
  private static final int ROWS_PER_TARGET = 128;

  private final StateView view;
  private final WatchSet watches;
  private final Request request;
  private final String trustDomain;
  private final Map<String, Fields> nodes = new TreeMap<>();
  private final Map<String, ConfigValue> targets = new TreeMap<>();
  private final Set<String> configuredServices = new LinkedHashSet<>();

  /// By the name of the resolver, so that its nodes share one copy.
  private final Map<String, Fields> balancers = new TreeMap<>();

  private int steps;

  // The overrides that have changed something.
  private String changedGatewayMode = "";
  private Duration changedTimeout = Duration.ZERO;

  /// The layouts of a chain.
  public enum Form {
    /// As in Consul 1.10 and in the HTTP API: targets are named `web.default.dc1`.
    CLASSIC,
    /// As agents of Consul 1.11 and later need it: targets are named `web.default.default.dc1`, and
    /// splits have their definitions.
    PARTITIONED
  }

  /// @param datacenter where targets are unless an entry names another datacenter
  /// @param clientDatacenter where the chain is used; its targets need no mesh gateway
  public record Request(
      String service,
      String datacenter,
      String clientDatacenter,
      ChainOverrides overrides,
      Form form) {}

  /// @param configured the services whose entries the chain includes. Its reader needs
  ///   `service:read` for them.
  public record Compiled(Fields chain, List<String> configured) {}

  private record Target(String service, String subset, String datacenter) {
    String id(Form form) {
      return (subset.isEmpty() ? "" : subset + ".") + qualified(service, form) + "." + datacenter;
    }

    /// Replaces what a route, split, redirect or failover names. A subset belongs to its service.
    Target with(Fields reference) {
      String named = orElse(reference.text("Service"), service);
      String other = FoldedName.same(named, service) ? service : named;
      return new Target(
          other,
          orElse(reference.text("ServiceSubset"), other.equals(service) ? subset : ""),
          orElse(reference.text("Datacenter"), datacenter));
    }
  }

  /// @param splitsAgain whether the splitter of the target's service applies
  /// @param split the last one on the way, with the changes of headers of all
  private record Share(Target target, double weight, boolean splitsAgain, Fields split) {}

  private ChainCompiler(StateView view, WatchSet watches, Request request, String trustDomain) {
    this.view = view;
    this.watches = watches;
    this.request = request;
    this.trustDomain = trustDomain;
  }

  /// @throws ApiException if the chain is too large
  public static Compiled compile(
      StateView view, WatchSet watches, Request request, String trustDomain) {
    var compiler = new ChainCompiler(view, watches, request, trustDomain);
    Fields chain = compiler.chain();
    return new Compiled(chain, List.copyOf(compiler.configuredServices));
  }

  private Fields chain() {

    String configured = ConfigQueries.protocol(view, watches, request.service());
    String protocol = orElse(request.overrides().protocol(), configured);
    Target own = new Target(request.service(), "", request.datacenter());
    String start = HTTP.contains(protocol) ? router(own) : resolver(own);
    Fields chain =
        text("ServiceName", request.service())
            .with("Namespace", new Text(NAMESPACE))
            .with("Datacenter", new Text(request.datacenter()));
    Fields defaults =
        ConfigQueries.get(view, watches, ConfigEntry.SERVICE_DEFAULTS, request.service())
            .value()
            .map(ConfigEntry::data)
            .orElse(Fields.NONE);
    if (isPartitioned()) {
      chain = chain.with("Partition", new Text(PARTITION));
      List<ConfigValue> extensions = new ArrayList<>(proxyDefaults().objects("EnvoyExtensions"));
      extensions.addAll(defaults.objects("EnvoyExtensions"));
      if (!extensions.isEmpty()) {
        chain = chain.with("EnvoyExtensions", new Items(extensions));
      }
    }
    Fields meta = defaults.object("Meta");
    if (!meta.equals(Fields.NONE)) {
      chain = chain.with("ServiceMeta", meta);
    }
    var effective =
        new ChainOverrides(
            protocol.equals(configured) ? "" : protocol, changedGatewayMode, changedTimeout);
    if (!effective.equals(ChainOverrides.NONE)) {
      chain = chain.with("CustomizationHash", new Text(effective.customizationHash()));
    }
    Fields first = nodes.getOrDefault(start, Fields.NONE).object("Resolver");
    boolean isDefault = first.has("Default") && first.text("Target").equals(id(own));
    return chain
        .with("Default", new Flag(isDefault))
        .with("Protocol", new Text(protocol))
        .with("StartNode", new Text(start))
        .with("Nodes", new Fields(new LinkedHashMap<>(nodes)))
        .with("Targets", new Fields(targets));
  }

  /// Like [#splitter] and [#resolver], adds the nodes for a target and returns the first one's key.
  private String router(Target own) {
    Fields router = entry(ConfigEntry.SERVICE_ROUTER, own.service());
    if (router.equals(Fields.NONE)) {
      return splitter(own);
    }
    List<Fields> definitions = new ArrayList<>(router.objects("Routes"));
    definitions.add(
        Fields.NONE
            .with("Match", Fields.NONE.with("HTTP", text("PathPrefix", "/")))
            .with(
                "Destination",
                text("Service", own.service()).with("Namespace", new Text(NAMESPACE))));
    List<ConfigValue> routes = new ArrayList<>();
    for (Fields definition : definitions) {
      String next = splitter(own.with(definition.object("Destination")));
      routes.add(Fields.NONE.with("Definition", definition).with("NextNode", new Text(next)));
    }
    return add(
        node("router", qualified(own.service(), request.form())).with("Routes", new Items(routes)));
  }

  private String splitter(Target target) {
    if (splitsOf(target).isEmpty()) {
      return resolver(target);
    }
    Fields node = node("splitter", qualified(target.service(), request.form()));
    if (nodes.containsKey(key(node))) {
      return key(node);
    }
    List<ConfigValue> splits = new ArrayList<>();
    for (Share share : flatten(target)) {
      String next = resolver(share.target());
      Fields split =
          Fields.NONE
              .with("Weight", new Numeric(Math.round(share.weight() * 100) / 100.0))
              .with("NextNode", new Text(next));
      if (isPartitioned()) {
        split = split.with("Definition", share.split());
      } else if (HeaderChanges.count(share.split()) > 0) {
        split = split.with("ChangesHeaders", new Flag(true));
      }
      splits.add(split);
      Fields balancer = nodes.getOrDefault(next, Fields.NONE).object("LoadBalancer");
      if (!node.has("LoadBalancer") && HASHING.contains(balancer.text("Policy"))) {
        node = node.with("LoadBalancer", balancer);
      }
    }
    return add(node.with("Splits", new Items(splits)));
  }

  /// Replaces nested splitters by their splits, in order.
  private List<Share> flatten(Target start) {
    List<Share> flat = new ArrayList<>();
    Deque<Share> open = new ArrayDeque<>(List.of(new Share(start, 100, true, Fields.NONE)));
    while (!open.isEmpty()) {
      Share share = open.removeFirst();
      List<Fields> splits = share.splitsAgain() ? splitsOf(share.target()) : List.of();
      if (splits.isEmpty()) {
        flat.add(share);
      }
      for (Fields split : splits.reversed()) {
        Target next = share.target().with(split);
        countSteps(1 + next.service().length() / CHARS_PER_STEP);
        open.addFirst(
            new Share(
                next,
                share.weight() * split.number("Weight") / 100,
                !FoldedName.same(next.service(), share.target().service()),
                inherit(share.split(), split)));
      }
    }
    return flat;
  }

  /// Only the partitioned form shows the changes, so the other does not pay for merging them.
  private Fields inherit(Fields outer, Fields inner) {
    int inherited = HeaderChanges.count(outer);
    if (inherited == 0) {
      return inner;
    }
    if (!isPartitioned()) {
      return outer;
    }
    countSteps(inherited + HeaderChanges.count(inner));
    return HeaderChanges.merge(outer, inner);
  }

  private List<Fields> splitsOf(Target target) {
    return target.subset().isEmpty()
        ? entry(ConfigEntry.SERVICE_SPLITTER, target.service()).objects("Splits")
        : List.of();
  }

  private String resolver(Target requested) {
    Target target = resolve(requested);
    Fields node = node("resolver", id(target));
    if (nodes.containsKey(key(node))) {
      return key(node);
    }
    Fields entry = resolverOf(target);
    Fields resolver =
        text("ConnectTimeout", connectTimeout(entry)).with("Target", addTarget(target));
    if (Set.of("Kind", "Name", "Meta").containsAll(entry.fields().keySet())) {
      resolver = resolver.with("Default", new Flag(true));
    }
    if (entry.has("RequestTimeout")) {
      resolver = resolver.with("RequestTimeout", new Text(entry.text("RequestTimeout")));
    }
    List<ConfigValue> failover = failover(target, entry.object("Failover"));
    if (!failover.isEmpty()) {
      resolver = resolver.with("Failover", Fields.NONE.with("Targets", new Items(failover)));
    }
    node = node.with("Resolver", resolver);
    if (entry.has("LoadBalancer")) {
      Fields balancer =
          balancers.computeIfAbsent(
              entry.text("Name"), _ -> ConfigAnswers.loadBalancer(entry.object("LoadBalancer")));
      node = node.with("LoadBalancer", balancer);
    }
    return add(node);
  }

  /// Follows redirects and applies the default subset.
  private Target resolve(Target requested) {
    Target target = requested;
    while (true) {
      Fields entry = resolverOf(target);
      countSteps(
          1
              + (target.id(Form.CLASSIC).length() + entry.text("DefaultSubset").length())
                  / CHARS_PER_STEP);
      Target next = target.with(entry.object("Redirect"));
      if (next.equals(target)) {
        return new Target(
            target.service(),
            orElse(target.subset(), entry.text("DefaultSubset")),
            target.datacenter());
      }
      target = next;
    }
  }

  private List<ConfigValue> failover(Target target, Fields bySubset) {
    Fields rule = bySubset.object(bySubset.has(target.subset()) ? target.subset() : "*");
    List<ConfigValue> datacenters =
        rule.get("Datacenters") instanceof Items list ? list.items() : List.of(new Text(""));
    List<Fields> references =
        rule.has("Targets")
            ? rule.objects("Targets")
            : datacenters.stream().map(datacenter -> rule.with("Datacenter", datacenter)).toList();
    List<ConfigValue> ids = new ArrayList<>();
    for (Fields reference : references) {
      Target other = resolve(target.with(reference));
      if (!other.equals(target)) {
        ids.add(addTarget(other));
      }
    }
    return ids.stream().filter(HashTables.distinctBy(id -> id)).toList();
  }

  /// Returns the target's id.
  private Text addTarget(Target target) {
    view.visit(ROWS_PER_TARGET);
    Fields resolver = resolverOf(target);
    Fields defaults = entry(ConfigEntry.SERVICE_DEFAULTS, target.service());
    boolean external = defaults.has("ExternalSNI");
    boolean direct = external || target.datacenter().equals(request.clientDatacenter());
    String name = target.id(Form.CLASSIC) + ".internal." + trustDomain;
    Fields fields = text("ID", id(target)).with("Service", new Text(target.service()));
    if (!target.subset().isEmpty()) {
      fields = fields.with("ServiceSubset", new Text(target.subset()));
    }
    fields =
        fields
            .with("Namespace", new Text(NAMESPACE))
            .with("Datacenter", new Text(target.datacenter()))
            .with("MeshGateway", direct ? Fields.NONE : meshGateway(defaults))
            .with("Subset", resolver.object("Subsets").object(target.subset()))
            .with("ConnectTimeout", new Text(connectTimeout(resolver)))
            .with("SNI", new Text(orElse(defaults.text("ExternalSNI"), name)))
            .with("Name", new Text(name));
    if (isPartitioned()) {
      boolean dialed = isDialedDirectly(defaults) || isDialedDirectly(proxyDefaults());
      fields =
          fields
              .with("Partition", new Text(PARTITION))
              .with("TransparentProxy", Fields.NONE.with("DialedDirectly", new Flag(dialed)));
    }
    targets.put(id(target), external ? fields.with("External", new Flag(true)) : fields);
    return new Text(id(target));
  }

  private static boolean isDialedDirectly(Fields defaults) {
    return defaults.object("TransparentProxy").has("DialedDirectly");
  }

  private boolean isPartitioned() {
    return request.form() == Form.PARTITIONED;
  }

  private String id(Target target) {
    return target.id(request.form());
  }

  private static String qualified(String service, Form form) {
    return service + "." + NAMESPACE + (form == Form.PARTITIONED ? "." + PARTITION : "");
  }

  private Fields proxyDefaults() {
    return entry(ConfigEntry.PROXY_DEFAULTS, ConfigEntry.GLOBAL);
  }

  private Fields meshGateway(Fields serviceDefaults) {
    String configured =
        orElse(
            serviceDefaults.object("MeshGateway").text("Mode"),
            proxyDefaults().object("MeshGateway").text("Mode"));
    String mode = orElse(request.overrides().meshGatewayMode(), configured);
    if (!mode.equals(configured)) {
      changedGatewayMode = mode;
    }
    return mode.isEmpty() ? Fields.NONE : text("Mode", mode);
  }

  private String connectTimeout(Fields resolver) {
    String configured = orElse(resolver.text("ConnectTimeout"), DEFAULT_TIMEOUT);
    Duration override = request.overrides().connectTimeout();
    if (!override.isPositive() || GoDuration.format(override).equals(configured)) {
      return configured;
    }
    changedTimeout = override;
    return GoDuration.format(override);
  }

  private void countSteps(int count) {
    steps += count;
    if (steps > MAX_STEPS) {
      throw new ApiException(
          ErrorKind.REFUSED,
          "discovery chain "
              + Quoting.go(request.service())
              + " has too many splits, redirects and targets");
    }
  }

  private Fields resolverOf(Target target) {
    return entry(ConfigEntry.SERVICE_RESOLVER, target.service());
  }

  private Fields entry(String kind, String name) {
    Optional<ConfigEntry> found = ConfigQueries.get(view, watches, kind, name).value();
    if (found.isPresent() && !kind.equals(ConfigEntry.PROXY_DEFAULTS)) {
      configuredServices.add(name);
    }
    return found.map(ConfigEntry::data).orElse(Fields.NONE);
  }

  private String add(Fields node) {
    nodes.put(key(node), node);
    return key(node);
  }

  private static String key(Fields node) {
    return node.text("Type") + ":" + node.text("Name");
  }

  private static Fields node(String type, String name) {
    return text("Type", type).with("Name", new Text(name));
  }

  private static Fields text(String name, String value) {
    return Fields.NONE.with(name, new Text(value));
  }

  private static String orElse(String value, String byDefault) {
    return value.isEmpty() ? byDefault : value;
  }
}
