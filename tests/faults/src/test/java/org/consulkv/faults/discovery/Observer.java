package org.consulkv.faults.discovery;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.consulkv.client.ConsulClient;
import org.consulkv.client.ConsulException;
import org.consulkv.client.LoadBalancer;
import org.consulkv.client.ServiceInstance;
import org.consulkv.client.Watch;
import org.consulkv.faults.kv.KvJson;
import org.consulkv.faults.node.Answer;
import org.consulkv.faults.node.Client;
import org.consulkv.faults.node.Node;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.SRVRecord;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;
import tools.jackson.databind.JsonNode;

/// Asks one agent for the passing instances of one subject in one way, as an application does. It
/// reports at once if an answer lists an instance twice, or if a watch goes back in time.
///
/// Threading: an observer that waits runs [#watch] on a thread of its own. Any thread may call
/// [#look].
final class Observer {
  /// Longer than any run waits for a change, so that no timeout hides a missed notification.
  private static final Duration WAIT = Duration.ofMinutes(10);

  private static final Duration READ_TIMEOUT = Duration.ofSeconds(15);

  private final Lookup lookup;
  private final Subject subject;
  private final Node agent;
  private final Context context;
  private final Client client;
  private volatile Sighting latest = Sighting.failed("no answer yet");
  private volatile String lastError = "none";

  /// The highest index of the watch since the agent's last start. The ports that a watcher has had
  /// and lost again, since [#takeOmittedPorts].
  private final Set<Integer> omitted = ConcurrentHashMap.newKeySet();

  private long index;

  private int agentStarts;
  private String lastEventId = "0";
  private final Map<String, Integer> streamed = new HashMap<>();

  /// The result of a lookup.
  ///
  /// @param ports of the listed backends; empty if the lookup has failed
  record Sighting(Optional<List<Integer>> ports, String details) {
    static Sighting failed(Object error) {
      return new Sighting(Optional.empty(), String.valueOf(error).strip());
    }
  }

  /// @param agentStarts how often the agent was started
  /// @param instances all instances; the agent has alias checks for those of its datacenter
  /// @param violations receives the description of each answer that is never allowed
  /// @param consistentReplies receives each listing of a consistent blocking query
  record Context(
      Supplier<String> token,
      IntSupplier agentStarts,
      List<Instance> instances,
      Deployment deployment,
      Consumer<String> violations,
      BiConsumer<Subject, Answer.Reply> consistentReplies) {}

  Observer(Lookup lookup, Subject subject, Node agent, Context context) {
    this.lookup = lookup;
    this.subject = subject;
    this.agent = agent;
    this.context = context;
    client = agent.client().withToken(context.token());
  }

  Lookup lookup() {
    return lookup;
  }

  Subject subject() {
    return subject;
  }

  Node agent() {
    return agent;
  }

  /// Asks the agent, or returns the last result of the watch.
  Sighting look() {
    return switch (lookup) {
      case DEFAULT_READ, STALE_READ, CACHED_READ -> of(client.get(path(), READ_TIMEOUT));
      case PREPARED_QUERY ->
          of(client.get("/v1/query/web/execute?dc=" + subject.datacenter(), READ_TIMEOUT));
      case DNS -> resolve("web.service");
      case DNS_PREPARED_QUERY -> resolve("web.query");
      case ALIAS_CHECKS -> aliasChecks();
      default -> new Sighting(latest.ports(), latest.details() + "; last error: " + lastError);
    };
  }

  /// Whether the agent answers a stale read as in an outage, without asking a server.
  boolean getsOutageAnswer() {
    return client.get(path(), READ_TIMEOUT) instanceof Answer.Reply reply && reply.hasAge();
  }

  /// Looks up a service that the agent has never cached, and discards the answer.
  void resolveAnotherService() {
    resolve("s" + System.nanoTime() + ".service");
  }

  private String path() {
    return subject.path(agent) + lookup.parameters();
  }

  private Sighting of(Answer answer) {
    if (!(answer instanceof Answer.Reply reply)) {
      return Sighting.failed(answer);
    }
    if (reply.status() == 404 && subject == Subject.KEYS) {
      return listing(List.of(), "index " + reply.index());
    }
    if (reply.status() != 200) {
      return Sighting.failed(reply);
    }
    JsonNode body = KvJson.tree(reply.body());
    return listing(ports(body.isArray() ? body : body.path("Nodes")), "index " + reply.index());
  }

  private static List<Integer> ports(JsonNode rows) {
    return rows.valueStream().map(Observer::port).toList();
  }

  private static int port(JsonNode row) {
    return row.has("Value")
        ? Integer.parseInt(
            new String(Base64.getDecoder().decode(row.get("Value").asString()), UTF_8))
        : row.path("Service").path("Port").asInt();
  }

  private Sighting listing(List<Integer> ports, String details) {
    if (Set.copyOf(ports).size() < ports.size()) {
      context.violations().accept("%s lists an instance twice: %s".formatted(this, ports));
    }
    return new Sighting(Optional.of(ports), details + " at " + Journal.now());
  }

  /// Uses TCP, because an answer over UDP has only a few of the records.
  private Sighting resolve(String labels) {
    String datacenter = subject.isLocalTo(agent) ? "" : subject.datacenter() + ".";
    Name name = Name.fromConstantString("%s.%sconsul.".formatted(labels, datacenter));
    byte[] query =
        Message.newQuery(org.xbill.DNS.Record.newRecord(name, Type.SRV, DClass.IN)).toWire();
    try (var socket = new Socket()) {
      socket.connect(
          new InetSocketAddress(agent.settings().host().address(), agent.settings().ports().dns()));
      socket.setSoTimeout((int) READ_TIMEOUT.toMillis());
      socket.setTcpNoDelay(true);
      var out = new DataOutputStream(socket.getOutputStream());
      out.writeShort(query.length);
      out.write(query);
      var in = new DataInputStream(socket.getInputStream());
      var response = new Message(in.readNBytes(in.readUnsignedShort()));
      String code = Rcode.string(response.getRcode());
      return response.getRcode() == Rcode.NOERROR || response.getRcode() == Rcode.NXDOMAIN
          ? listing(
              response.getSection(Section.ANSWER).stream()
                  .map(answer -> ((SRVRecord) answer).getPort())
                  .toList(),
              code)
          : Sighting.failed(code);
    } catch (IOException e) {
      return Sighting.failed(e);
    }
  }

  private Sighting aliasChecks() {
    Answer answer = client.get("/v1/agent/checks", READ_TIMEOUT);
    if (!(answer instanceof Answer.Reply reply) || reply.status() != 200) {
      return Sighting.failed(answer);
    }
    JsonNode checks = KvJson.tree(reply.body());
    return listing(
        context.instances().stream()
            .filter(instance ->
                checks
                    .path("service:alias-" + instance.id())
                    .path("Status")
                    .asString()
                    .equals("passing"))
            .map(Instance::port)
            .toList(),
        "local checks");
  }

  /// Follows the subject until the thread is interrupted. It retries after every failure.
  void watch() {
    while (!Thread.currentThread().isInterrupted()) {
      Optional<String> error =
          switch (lookup) {
            case RESULT_STREAM, CHANGE_STREAM -> stream();
            case JAVA_BALANCER, JAVA_STREAM -> followWithJava();
            default -> block();
          };
      if (error.isPresent()) {
        lastError = error.get() + " at " + Journal.now();
        LockSupport.parkNanos(Deployment.RETRY_DELAY.toNanos());
      }
    }
  }

  /// Starts one watch of the Java client, which has to outlast all faults, and returns the error of
  /// its start.
  private Optional<String> followWithJava() {
    String datacenter = subject.isLocalTo(agent) ? "" : subject.datacenter();
    try (JavaClient application =
        context.deployment().javaClient(List.of(agent), datacenter, context.token().get())) {
      Watch watch = startJavaWatch(application.consul());
      while (!Thread.currentThread().isInterrupted()) {
        application.useToken(context.token().get());
        lastError = application.lastError();
        if (watch instanceof LoadBalancer balancer) {
          latest =
              listing(
                  balancer.instances().stream().map(ServiceInstance::port).toList(),
                  "stale: " + watch.isStale());
        }
        LockSupport.parkNanos(Deployment.RETRY_DELAY.toNanos());
      }
      return Optional.empty();
    } catch (ConsulException e) {
      return Optional.of(e.toString());
    }
  }

  private Watch startJavaWatch(ConsulClient consul) {
    if (lookup == Lookup.JAVA_BALANCER) {
      return consul.services().balancer("web");
    }
    if (subject == Subject.KEYS) {
      return consul.kv().passing().stream(
          "backends/",
          changes -> {
            Map<String, Integer> written = new HashMap<>();
            changes.written().forEach(key -> written.put(key.key(), Integer.parseInt(key.text())));
            apply(changes.index(), changes.reset(), written, changes.deleted());
          });
    }
    return consul.services().stream(
        "web",
        changes -> {
          Map<String, Integer> written = new HashMap<>();
          changes.written().forEach((id, instance) -> written.put(id.toString(), instance.port()));
          apply(
              changes.index(),
              changes.reset(),
              written,
              changes.deleted().stream().map(Object::toString).toList());
        });
  }

  private void apply(long at, boolean reset, Map<String, Integer> written, List<String> deleted) {
    if (reset) {
      streamed.clear();
    }
    streamed.putAll(written);
    deleted.forEach(streamed::remove);
    advance(at, listing(List.copyOf(streamed.values()), "index " + at));
  }

  /// Sends one blocking query, and returns its error.
  private Optional<String> block() {
    String path = "%s&wait=%ds&index=%d".formatted(path(), WAIT.toSeconds(), index);
    Answer answer = client.get(path, WAIT.multipliedBy(2));
    Sighting sighting = of(answer);
    if (sighting.ports().isEmpty()) {
      return Optional.of(sighting.details());
    }
    if (lookup == Lookup.CONSISTENT_BLOCKING_QUERY) {
      context.consistentReplies().accept(subject, answer.reply());
    }
    advance(answer.reply().index(), sighting);
    return Optional.empty();
  }

  private void advance(long next, Sighting sighting) {
    int starts = context.agentStarts().getAsInt();
    if (next < index && starts == agentStarts) {
      context.violations().accept("%s went back from %s to %s".formatted(this, latest, sighting));
    }
    latest.ports().stream()
        .flatMap(List::stream)
        .filter(port -> !sighting.ports().orElseThrow().contains(port))
        .forEach(omitted::add);
    agentStarts = starts;
    index = next;
    latest = sighting;
  }

  /// Reads one stream to its end, and returns the reason. Returns the ports that have left the
  /// results of this watcher since the last call, however briefly.
  Set<Integer> takeOmittedPorts() {
    Set<Integer> taken = Set.copyOf(omitted);
    omitted.removeAll(taken);
    return taken;
  }

  private Optional<String> stream() {
    boolean serviceChanges = lookup == Lookup.CHANGE_STREAM && subject != Subject.KEYS;
    String path =
        "%s%s&wait=%ds&index=%s"
            .formatted(path(), serviceChanges ? "&changes" : "", WAIT.toSeconds(), lastEventId);
    String last = "";
    try (var lines = new BufferedReader(new InputStreamReader(client.stream(path), UTF_8))) {
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        apply(KvJson.tree(line));
        last = line;
      }
      return Optional.of("the stream ended after " + last);
    } catch (IOException e) {
      return Optional.of(e.toString());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return Optional.empty();
    }
  }

  private void apply(JsonNode event) {
    String type = event.path("Type").asString();
    String row =
        event.has("Key")
            ? event.get("Key").asString()
            : event.path("Node").asString() + "/" + event.path("ServiceID").asString();
    long at = event.path("Index").asLong();
    switch (type) {
      case "result" -> advance(at, listing(ports(event.path("Result")), "index " + at));
      case "reset" -> streamed.clear();
      case "put" -> streamed.put(row, port(event.has("Key") ? event : event.get("Instance")));
      case "delete" -> streamed.remove(row);
      default -> {}
    }
    if (type.equals("sync") || event.path("Last").asBoolean()) {
      advance(at, listing(List.copyOf(streamed.values()), "index " + at));
    }
    lastEventId = event.path("ID").asString(lastEventId);
  }

  @Override
  public String toString() {
    return "%s of %s on %s".formatted(lookup, subject, Deployment.name(agent));
  }
}
