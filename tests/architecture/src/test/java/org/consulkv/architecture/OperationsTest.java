package org.consulkv.architecture;

import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.AccessTarget;
import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaField;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.domain.ReferencedClassObject;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Front ends only translate: they cannot evaluate ACL rules, and reach the state and the log only
/// through the gateway. So they cannot wait at the barrier either. Class names are without
/// `org.consulkv.`.
class OperationsTest {
  private static final String ROOT = "org.consulkv.";

  /// The packages with the operations of the service mesh.
  private static final String MESH = "mesh\\.(ca|chain|configentry|intention)";

  /// The modules that implement the state and its operations, and the benchmarks that measure them.
  private static final Pattern INSIDE =
      Pattern.compile(
          "(state|server|login\\.server|interop\\.snapshot|" + MESH + "|benchmarks)\\..*");

  private static final Pattern RULES =
      Pattern.compile("server\\.engine\\.permission\\.(Authorizer|ResolvedToken)");

  private static final Pattern STATE =
      Pattern.compile(
          "state\\.(Snapshot|StateView|store\\.Store|(\\w+\\.)?Transaction|\\w+\\.\\w+(Queries|Tables?))"
              + "|server\\.engine\\.log\\.(CommandProposer|ReadBarrier)"
              + "|server\\.engine\\.blocking\\.BlockingQuer(y|ies)"
              + "|server\\.engine\\.operation\\.(Context|ReadContext)");

  private static final Map<String, String> MAY_USE_RULES =
      Map.of(
          "routing.acl.Authenticator", "resolves the agent's recovery token",
          "routing.acl.RemoteTokens", "caches the permissions of tokens on client agents");

  private static final Map<String, String> MAY_USE_STATE =
      Map.ofEntries(
          entry("dns.answer.RemoteLookup", "is an operation that needs the library for DNS"),
          entry(
              "runtime.server.CatchUpGate",
              "refuses the calls of agents until the server has caught up"),
          entry("registry.keycheck.ServerChecks", "gives the leader its prober"),
          entry("runtime.server.ServerNode", "assembles a server from its store and its log"),
          entry(
              "mesh.identity.ServiceIdentities",
              "assembles the certificate authority, and reports its expiry"),
          entry(
              "routing.acl.AclReplication",
              "connects a secondary datacenter's server to the primary"),
          entry("interop.takeover.TakeoverSetup", "pauses writes and the expiry of sessions"),
          entry("interop.InteropExtension", "gives a server the snapshot format of Consul"),
          entry("routing.operation.OperationExecutor", "checks the fences of writes"),
          entry("cache.view.Views", "has a ViewHistory of its own, for selections from its views"),
          entry("telemetry.server.StateGauges", "counts the rows of the state for metrics"),
          entry(
              "interop.takeover.ConsulAgentMonitor",
              "reports the unsupported proxies of Consul's agents"),
          entry("runtime.server.ServerHealthGauges", "reports the state of components as metrics"),
          entry(
              "runtime.diagnostics.DiagnosticsCollector",
              "reports the state of components to consul doctor"),
          entry("runtime.diagnostics.OverloadRows", "reports the callers of its own server"),
          entry("telemetry.server.LeaderContactMetrics", "reports autopilot's view as metrics"),
          entry(
              "runtime.server.GracefulShutdown",
              "hands over the leadership and ends blocking queries"),
          entry(
              "runtime.server.RaftPeerRemoval",
              "removes this server from the Raft group when it leaves"),
          entry(
              "cache.view.ViewReads",
              "runs blocking queries on a client agent, which has no state"));

  private static final Map<String, String> MAY_BYPASS_TOKENS =
      Map.of(
          "embedded.EmbeddedAgent",
          "waits for its own registration",
          "embedded.EmbeddedCluster",
          "controls its servers for the program that embeds them",
          "routing.operation.OperationExecutor",
          "runs the operations of a server's own agent",
          "mesh.MeshExtension",
          "creates the configuration entries of its own configuration",
          "routing.acl.Authenticator",
          "authenticates the agent's recovery token",
          "runtime.secure.InitialTokens",
          "creates the first tokens of a cluster");

  /// The packages that enforce permissions for what an agent does without a server.
  private static final Map<String, String> MAY_CHECK_PERMISSIONS =
      Map.of(
          "interop.rpc.method",
          "fires events, changes gossip keys, and refuses long input before it is decoded",
          "http.agent",
          "answers the agent's own endpoints",
          "http.route",
          "enforces the guards of routes, and limits the size of requests",
          "mesh.routes",
          "denies the authorization of a connection before it checks the body",
          "http.cluster.event",
          "lists the events that this agent has received",
          "routing.keyring",
          "changes the gossip keys",
          "interop.takeover",
          "reports and retires a server that replaces those of Consul",
          "runtime.diagnostics",
          "examines a server, and the tokens of the agent",
          "registry.local",
          "resolves aliases of local checks",
          "routing.tls",
          "refuses a request for a certificate before it checks its names");

  private static final Map<String, String> MAY_HOLD_OBJECTS =
      Map.of(
          "server.cluster.operator.SnapshotOperations$Restore",
              "reads the body of its request as a stream",
          "interop.snapshot.FollowSnapshot", "reads the body of its request as a stream",
          "server.keyvalue.kv.KvSync", "reads the body of its request as a stream",
          "server.keyvalue.kv.QueuedAcquire", "ends its wait with the connection of its request",
          "server.discovery.catalog.CatalogLookup", "runs the lookup of a DNS query",
          "server.engine.operation.RequirePermission",
              "is never sent, and a permission is a function");

  /// Immutable values that are no records.
  private static final Pattern VALUES =
      Pattern.compile(
          "java\\.(lang\\.(String|Long|Integer|Boolean|Double|Object)|time\\.\\w+|nio\\.file\\.Path|security\\.PublicKey|util\\.(UUID|List|Map|Set|Optional\\w*|Sorted\\w+))|(pki|server\\.format)\\..*");

  private static final Map<String, String> MAY_PROPOSE =
      Map.of(
          "telemetry.server.InstrumentedLog", "measures the proposals of the server",
          "runtime.bootstrap.BootstrapLog",
              "refuses the proposals of the server until it has a log");

  @Test
  void onlyLocalEndpointsCheckPermissionsOutsideOperations() {
    Set<String> checks = Set.of("require", "has", "hasAnyPermission", "readable");
    Predicate<AccessTarget> isCheck =
        target ->
            name(target.getOwner()).equals("server.engine.permission.Caller")
                && checks.contains(target.getName());

    assertThat(
            classes()
                .filter(type -> !INSIDE.matcher(name(type)).matches())
                .filter(type -> accesses(type, isCheck).findAny().isPresent())
                .map(type -> type.getPackageName().replace(ROOT, "")))
        .as("packages that check permissions; declare them in an operation instead")
        .hasSameElementsAs(MAY_CHECK_PERMISSIONS.keySet());
  }

  /// An operation with a live object could not be built on a client agent, or sent to a server.
  @Test
  void operationsArePlainData() {
    assertThat(
            classes()
                .filter(type -> type.isAssignableTo(ROOT + "server.engine.operation.Operation"))
                .filter(type -> !type.isInterface() && !isData(type, new HashSet<>()))
                .map(OperationsTest::name))
        .as("operations with a live object; get it from Context.capability instead")
        .hasSameElementsAs(MAY_HOLD_OBJECTS.keySet());
  }

  @Test
  void everyCapabilityThatIsLookedUpIsProvided() {
    assertThat(classArguments("capability")).isNotEmpty().isSubsetOf(classArguments("provide"));
  }

  /// The log accepts encoded commands, which need none of the classes of the state.
  @Test
  void onlyTheServerProposesToTheLog() {
    Predicate<AccessTarget> isProposal =
        target ->
            target.getName().equals("propose")
                && target.getOwner().isAssignableTo(ROOT + "ports.ReplicatedLog");

    assertOnly(MAY_PROPOSE, type -> accesses(type, isProposal));
  }

  @Test
  void onlyTheServerEvaluatesRules() {
    assertOnly(MAY_USE_RULES, type -> uses(type, RULES));
  }

  @Test
  void onlyOperationsReachTheStateAndTheLog() {
    Set<JavaClass> components = components();

    assertThat(components)
        .map(OperationsTest::name)
        .contains(
            "server.keyvalue.session.Sessions",
            "login.server.AuthMethods",
            "mesh.ca.ServiceAuthority");
    assertOnly(
        MAY_USE_STATE,
        type ->
            Stream.concat(
                uses(type, STATE),
                accesses(
                    type,
                    target ->
                        components.contains(target.getOwner())
                            && !isStatic(target)
                            && !(target instanceof AccessTarget.ConstructorCallTarget))));
  }

  @Test
  void onlyListedClassesActWithoutAToken() {
    assertOnly(
        MAY_BYPASS_TOKENS,
        type ->
            accesses(
                type,
                target ->
                    target.getName().equals("ofSystem")
                        || (name(target.getOwner()).equals("server.engine.permission.Caller")
                            && Set.of("SYSTEM", "unrestricted", "of").contains(target.getName()))));
  }

  /// A capability that knew the assembly could reach all others without declaring it.
  /// `http.forward` needs the position of the server in its log.
  @Test
  void capabilitiesDoNotKnowTheServer() {
    Pattern capability =
        Pattern.compile(
            "(?!http\\.forward)((server|http|login)\\.[a-z]+|interop\\.(snapshot|routes)|mesh\\.routes|"
                + MESH
                + ")\\..*");
    Pattern server = Pattern.compile("server\\.Server");

    assertThat(
            classes()
                .filter(type -> capability.matcher(name(type)).matches())
                .flatMap(type -> uses(type, server)))
        .isEmpty();
  }

  /// Requires that the classes outside the server with such a use are exactly the exceptions.
  private static void assertOnly(
      Map<String, String> exceptions, Function<JavaClass, Stream<String>> uses) {
    Map<String, List<String>> found =
        classes()
            .filter(type -> !INSIDE.matcher(name(type)).matches())
            .flatMap(type -> uses.apply(type).map(use -> Map.entry(outermost(type), use)))
            .collect(
                Collectors.groupingBy(
                    Map.Entry::getKey,
                    Collectors.mapping(Map.Entry::getValue, Collectors.toList())));

    assertThat(
            found.entrySet().stream()
                .filter(user -> !exceptions.containsKey(user.getKey()))
                .flatMap(user -> user.getValue().stream())
                .sorted())
        .as("forbidden uses; write an operation instead")
        .isEmpty();
    assertThat(found.keySet()).as("exceptions that are needed").containsAll(exceptions.keySet());
  }

  private static Stream<JavaClass> classes() {
    return ArchitectureTest.CLASSES.stream();
  }

  /// Includes calls that return such a type, whose result could be used without naming it.
  private static Stream<String> uses(JavaClass type, Pattern names) {
    return Stream.concat(
        type.getDirectDependenciesFromSelf().stream()
            .filter(dependency -> names.matcher(name(dependency.getTargetClass())).matches())
            .map(Dependency::getDescription),
        accesses(
            type,
            target ->
                target instanceof AccessTarget.CodeUnitAccessTarget method
                    && names.matcher(name(method.getRawReturnType())).matches()));
  }

  private static Stream<String> accesses(JavaClass type, Predicate<AccessTarget> matches) {
    return type.getAccessesFromSelf().stream()
        .filter(access -> matches.test(access.getTarget()))
        .map(JavaAccess::getDescription);
  }

  /// Whether a type consists only of values: records, enums, and our classes with `equals`.
  private static boolean isData(JavaClass type, Set<JavaClass> seen) {
    if (!seen.add(type)
        || type.isPrimitive()
        || type.isEnum()
        || VALUES.matcher(name(type)).matches()) {
      return true;
    }
    if (!type.getName().startsWith(ROOT)) {
      return false;
    }
    if (type.isInterface()) {
      return !type.getSubclasses().isEmpty()
          && type.getSubclasses().stream().allMatch(it -> isData(it, seen));
    }
    return type.isRecord()
        ? fields(type).flatMap(SharedReadsTest::comparedTypes).allMatch(it -> isData(it, seen))
        : type.tryGetMethod("equals", Object.class).isPresent();
  }

  private static Stream<JavaField> fields(JavaClass type) {
    return type.getFields().stream()
        .filter(field -> !field.getModifiers().contains(JavaModifier.STATIC));
  }

  /// The class literals in the statements that call a method of the table of capabilities.
  private static Set<JavaClass> classArguments(String method) {
    Pattern tables =
        Pattern.compile("server\\.(Server|engine\\.operation\\.(Capabilities|(Read)?Context))");
    return classes()
        .flatMap(type -> type.getMethodCallsFromSelf().stream())
        .filter(call ->
            call.getName().equals(method) && tables.matcher(name(call.getTargetOwner())).matches())
        .flatMap(call ->
            call.getOrigin().getReferencedClassObjects().stream()
                .filter(literal ->
                    literal.getLineNumber() <= call.getLineNumber()
                        && literal.getLineNumber() >= call.getLineNumber() - 1))
        .map(ReferencedClassObject::getValue)
        .collect(Collectors.toSet());
  }

  /// The objects with behaviour that operations get from their context.
  private static Set<JavaClass> components() {
    JavaClass engine = ArchitectureTest.CLASSES.get(ROOT + "server.engine.operation.Engine");
    return Stream.concat(
            classArguments("provide").stream(), fields(engine).map(JavaField::getRawType))
        .filter(type -> name(type).matches("((login\\.)?server|" + MESH + ")\\..*"))
        .filter(type -> !type.isRecord() && !type.isEnum() && !type.isInterface())
        .collect(Collectors.toSet());
  }

  private static boolean isStatic(AccessTarget target) {
    return target
        .resolveMember()
        .filter(it -> it.getModifiers().contains(JavaModifier.STATIC))
        .isPresent();
  }

  private static String name(JavaClass type) {
    return type.getName().replace(ROOT, "");
  }

  private static String outermost(JavaClass type) {
    return name(type).replaceFirst("\\$.*", "");
  }
}
