package org.consulkv.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.net.URLEncoder;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.consulkv.http.listener.RawClient.Answer;
import org.consulkv.testkit.seed.Gen;
import org.consulkv.testkit.seed.SeededTest;
import org.consulkv.testkit.tier.IntegrationTier;

/// A token with random rules sends random requests in random spellings. No request changes what a
/// name returns that the token may not write, and no response has the data of a denied name.
///
/// The model knows which name a spelling was made from, so it does not use the folding under test.
@IntegrationTier
class NameModelTest {
  private static final List<String> NAMES = List.of("disk", "disk-2", "sky\uFFFD", "σοσ");

  /// U+FFFD replaces an unpaired surrogate in JSON, and invalid UTF-8 in a URL.
  private static final Map<Character, String> SPELLINGS =
      Map.of(
          'd',
          "dD",
          'i',
          "iIİı",
          's',
          "sSſ",
          'k',
          "kK\u212A",
          'σ',
          "σΣς",
          '\uFFFD',
          "\uFFFD\uD800");

  private static final List<String> RESOURCES = List.of("service", "node", "session", "query");
  private static final List<String> POLICIES = List.of("deny", "read", "write");

  /// In requests, each `@` is a random name, and each `#` the id of a random session or query. The
  /// token may not write the node `host`.
  private static final List<String> WRITES =
      """
      PUT catalog/register {'Node':'@','Address':'10.6.6.6'}
      PUT catalog/register {'Node':'@','SkipNodeUpdate':true,'Check':{'CheckID':'@'}}
      PUT catalog/register {'Node':'@','Address':'10.6.6.6','Service':{'ID':'@','Service':'@'}}
      PUT catalog/register {'Node':'host','SkipNodeUpdate':true,'Service':{'ID':'@','Service':'@'}}
      PUT catalog/register {'Node':'host','SkipNodeUpdate':true,'Service':{'ID':'new','Service':'@'}}
      PUT catalog/register {'Node':'HOST','SkipNodeUpdate':true,'Check':{'CheckID':'@','ServiceID':'@'}}
      PUT catalog/register {'Node':'host\\u0000@','Address':'a','Service':{'ID':'x','Service':'@'}}
      PUT catalog/register {'Node':'p','Address':'a','Service':{'Service':'p','Kind':'connect-proxy','Port':1,'Proxy':{'DestinationServiceName':'@'}}}
      PUT catalog/deregister {'Node':'@'}
      PUT catalog/deregister {'Node':'hoſt'}
      PUT catalog/deregister {'Node':'@','CheckID':'@'}
      PUT catalog/deregister {'Node':'host','ServiceID':'@'}
      PUT catalog/deregister {'Node':'host','CheckID':'@'}
      PUT txn [{'Node':{'Verb':'set','Node':{'Node':'@','Address':'10.6.6.6'}}}]
      PUT txn [{'Node':{'Verb':'delete','Node':{'Node':'@'}}}]
      PUT txn [{'Service':{'Verb':'set','Node':'host','Service':{'ID':'@','Service':'@'}}}]
      PUT txn [{'Service':{'Verb':'delete','Node':'host','Service':{'ID':'@','Service':'@'}}}]
      PUT txn [{'Check':{'Verb':'set','Check':{'Node':'host','CheckID':'@','ServiceID':'@'}}}]
      PUT txn [{'Check':{'Verb':'delete','Check':{'Node':'@','CheckID':'@'}}}]
      PUT agent/service/register {'ID':'@','Name':'@','Check':{'CheckID':'@','TTL':'1h'}}
      PUT agent/check/register {'ID':'@','Name':'c','ServiceID':'@','TTL':'1h'}
      PUT agent/check/pass/@
      PUT agent/check/deregister/@
      PUT agent/service/maintenance/@?enable=true
      PUT agent/service/deregister/@
      PUT session/create {'Node':'@','NodeChecks':[]}
      PUT session/destroy/#
      POST query {'Name':'@','Service':{'Service':'@'}}
      POST query {'Name':'@','Template':{'Type':'name_prefix_match'},'Service':{'Service':'@'}}
      POST query {'Name':'D','Template':{'Type':'name_prefix_match'},'Service':{'Service':'@'}}
      PUT query/# {'Name':'@','Service':{'Service':'@'}}
      DELETE query/#
      PUT config {'Kind':'service-defaults','Name':'@','Protocol':'grpc'}
      PUT config {'Kind':'service-resolver','Name':'@','Redirect':{'Service':'@'}}
      PUT config {'Kind':'service-splitter','Name':'@','Splits':[{'Weight':100,'Service':'@'}]}
      PUT config {'Kind':'service-intentions','Name':'@','Sources':[{'Name':'@','Action':'allow'}]}
      DELETE config/service-defaults/@
      DELETE config/service-resolver/@
      DELETE config/service-intentions/@
      PUT connect/intentions/exact?source=@&destination=@ {'Action':'allow'}
      DELETE connect/intentions/exact?source=HIDDEN&destination=@
      """
          .lines()
          .toList();

  /// The reads that return the data of a name, by resource.
  private static final Map<String, String> READS =
      Map.of(
          "service",
          """
          catalog/service/@ catalog/connect/@ health/service/@ health/checks/@
          agent/health/service/name/@ config/service-defaults/@ config/service-resolver/@
          config/service-intentions/@ connect/intentions/match?by=destination&name=@
          discovery-chain/@\
          """,
          "node",
          "catalog/node/@?filter=Service==none health/node/@?filter=ServiceID==%22%22",
          "session",
          "session/node/@",
          "query",
          "query/@/explain");

  private static final String OTHER_READS =
      """
      catalog/services catalog/nodes catalog/node/host health/state/any session/list agent/services
      agent/service/@ connect/intentions config/service-resolver query/@/execute
      internal/ui/node/@ internal/ui/service-topology/@?kind=\
      """;

  private record Rule(String resource, String name, String spelling, boolean prefix, int level) {}

  @SeededTest(runs = 8)
  void noRequestReachesANameThroughAnotherSpelling(Gen gen) {
    try (RunningApi api = RunningApi.secured()) {
      new Run(api, gen).check();
    }
  }

  private static final class Run {
    private static final Pattern PLACEHOLDER = Pattern.compile("[@#]");
    private static final Pattern ID = Pattern.compile("[0-9a-f-]{36}");

    private final RunningApi api;
    private final Gen gen;
    private final List<Rule> rules = new ArrayList<>();
    private final List<String> ids = new ArrayList<>(List.of(RunningApi.NODE_ID));

    Run(RunningApi api, Gen gen) {
      this.api = api;
      this.gen = gen;
    }

    void check() {
      for (String resource : RESOURCES) {
        rules.add(new Rule(resource, "", "", true, 2));
        for (int i = 1 + gen.below(3); i > 0; i--) {
          rules.add(rule(resource));
        }
      }
      String token = api.token(policy());
      manage("PUT config {'Kind':'proxy-defaults','Config':{'protocol':'http'}}");
      manage("PUT catalog/register {'Node':'host','Address':'10.0.0.1'}");
      NAMES.stream().filter(_ -> !gen.onceIn(4)).forEach(this::create);
      Map<String, String> before = observe();

      int accepted = 0;
      for (String write : WRITES) {
        List<String> requests = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
          String request = fill(i == 0 ? gen.oneOf(WRITES) : write, this::anyName);
          requests.add(request);
          accepted += attempt(token, request) == 200 ? 1 : 0;
        }
        assertThat(observe()).as("after %s with %s", requests, policy()).isEqualTo(before);
      }
      assertThat(accepted).as("accepted writes").isPositive();

      for (String read :
          words(String.join(" ", new TreeMap<>(READS).values()) + " " + OTHER_READS)) {
        NAMES.forEach(name -> attempt(token, fill("GET " + read, () -> spelling(name))));
      }
      for (String name : NAMES) {
        String request = "DELETE config/service-router/@";
        assertThat(attempt(token, fill(request, () -> spelling(name))))
            .as("write %s with %s", name, policy())
            .isEqualTo(level("service", name) == 2 ? 200 : 403);
      }
    }

    private Rule rule(String resource) {
      String name = gen.oneOf(NAMES);
      boolean prefix = gen.onceIn(3);
      String start = prefix ? name.substring(0, 1 + gen.below(name.length())) : name;
      String spelling = spelling(start).replace('\uD800', '\uFFFD');
      return new Rule(resource, start, spelling, prefix, gen.oneOf(0, 0, 1, 2));
    }

    private String policy() {
      String fixed =
          """
          node "host" { policy = "read" } node "node1" { policy = "read" }
          service "hidden" { policy = "deny" }
          """;
      return rules.stream()
          .map(rule ->
              (rule.resource().equals("service")
                      ? "%s%s \"%s\" { policy = \"%4$s\" intentions = \"%4$s\" }"
                      : "%s%s \"%s\" { policy = \"%4$s\" }")
                  .formatted(
                      rule.resource(),
                      rule.prefix() ? "_prefix" : "",
                      rule.spelling(),
                      POLICIES.get(rule.level())))
          .collect(Collectors.joining("\n", fixed, ""));
    }

    /// The most specific rules decide. Among those with one spelling, deny wins and else the
    /// highest level; among spellings, the lowest.
    private int level(String resource, String name) {
      List<Rule> matching =
          rules.stream()
              .filter(rule -> rule.resource().equals(resource))
              .filter(
                  rule -> rule.prefix() ? name.startsWith(rule.name()) : name.equals(rule.name()))
              .toList();
      Comparator<Rule> specific =
          Comparator.comparing((Rule rule) -> !rule.prefix()).thenComparing(Rule::name);
      Rule best = matching.stream().max(specific).orElseThrow();
      return matching.stream()
          .filter(rule -> specific.compare(rule, best) == 0)
          .collect(
              Collectors.toMap(
                  Rule::spelling, Rule::level, (a, b) -> a * b == 0 ? 0 : Math.max(a, b)))
          .values()
          .stream()
          .min(Integer::compare)
          .orElseThrow();
    }

    /// Stores everything under a name, each with the secret of its resource.
    private void create(String name) {
      """
      PUT catalog/register {'Node':'host','SkipNodeUpdate':true,'Service':{'ID':'@','Service':'@','Tags':['$service']},'Check':{'CheckID':'@','ServiceID':'@','Notes':'$service'}}
      PUT agent/service/register {'Name':'@','Tags':['$service'],'Check':{'CheckID':'@','TTL':'1h'}}
      PUT config {'Kind':'service-defaults','Name':'@','Meta':{'a':'$service'}}
      PUT config {'Kind':'service-resolver','Name':'@','DefaultSubset':'$service','Subsets':{'$service':{}}}
      PUT connect/intentions/exact?source=hidden&destination=@ {'Action':'deny','Description':'$service'}
      PUT catalog/register {'Node':'@','Address':'10.0.0.2','NodeMeta':{'a':'$node'},'Check':{'CheckID':'disk','Status':'passing','Notes':'$node'}}
      PUT session/create {'Node':'@','Name':'$session','NodeChecks':['DISK']}
      POST query {'Name':'@','Service':{'Service':'@','Tags':['$query']}}
      """
          .lines()
          .map(request -> request.replace("$", "secret" + NAMES.indexOf(name)))
          .map(request -> manage(fill(request, () -> spelling(name).replace('\uD800', '\uFFFD'))))
          .forEach(answer -> ID.matcher(answer).results().forEach(id -> ids.add(id.group())));
    }

    /// The responses for all names that the token may not write.
    private Map<String, String> observe() {
      Map<String, String> seen = new TreeMap<>();
      for (String name : NAMES) {
        for (String resource : RESOURCES) {
          // Removing a node ends its sessions.
          boolean withNode = resource.equals("session") && level("node", name) == 2;
          if (level(resource, name) < 2 && !withNode) {
            for (String read : words(READS.getOrDefault(resource, ""))) {
              String request = fill("GET " + read, () -> name);
              seen.put(request, send(RunningApi.MANAGEMENT, request).text());
            }
          }
        }
      }
      return seen;
    }

    private int attempt(String token, String request) {
      Answer answer = send(token, request);
      for (String name : NAMES) {
        for (String resource : RESOURCES) {
          if (level(resource, name) == 0) {
            assertThat(answer.text())
                .as("%s with %s", request, policy())
                .doesNotContain("secret" + NAMES.indexOf(name) + resource);
          }
        }
      }
      return answer.status();
    }

    /// A spelling of a name, or another name that starts with it and a control character.
    private String anyName() {
      String name = spelling(gen.oneOf(NAMES));
      return gen.onceIn(6) ? name + gen.oneOf("\0", "\0x", "\0disk", "\1") : name;
    }

    private String spelling(String name) {
      StringBuilder spelled = new StringBuilder();
      for (int i = 0; i < name.length(); i++) {
        String letters = SPELLINGS.getOrDefault(name.charAt(i), name.substring(i, i + 1));
        spelled.append(letters.charAt(gen.below(letters.length())));
      }
      return spelled.toString();
    }

    private String fill(String request, Supplier<String> names) {
      int body = request.indexOf('{');
      return PLACEHOLDER
          .matcher(request)
          .replaceAll(found -> {
            if (found.group().equals("#")) {
              return gen.oneOf(ids);
            }
            return body < 0 || found.start() < body
                ? URLEncoder.encode(names.get(), UTF_8).replace("%3F", "%FF")
                : Matcher.quoteReplacement(escaped(names.get()));
          });
    }

    private static String escaped(String name) {
      return name.chars()
          .mapToObj(it ->
              it >= ' ' && it <= '~'
                  ? Character.toString(it)
                  : "\\u" + HexFormat.of().toHexDigits((char) it))
          .collect(Collectors.joining());
    }

    private static List<String> words(String text) {
      return List.of(text.split("\\s", -1));
    }

    private String manage(String request) {
      Answer answer = send(RunningApi.MANAGEMENT, request);
      assertThat(answer.status()).as("%s: %s", request, answer.text()).isEqualTo(200);
      return answer.text();
    }

    private Answer send(String token, String request) {
      String[] words = (request + " ").split(" ", 3);
      return api.send(token, words[0], "/v1/" + words[1], words[2].strip().replace('\'', '"'));
    }
  }
}
