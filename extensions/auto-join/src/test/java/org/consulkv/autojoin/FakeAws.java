package org.consulkv.autojoin;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.GeneralSecurityException;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.consulkv.base.digest.Sha256;
import org.consulkv.base.text.FormEncoding;

/// EC2, ECS, STS and the metadata services on one port. It verifies signatures. The secret of a key
/// is `ID-secret`; a key whose id starts with `TEMP` requires the session token `ID-token`.
public final class FakeAws implements AutoCloseable {
  private static final Pattern AUTHORIZATION =
      Pattern.compile(
          "AWS4-HMAC-SHA256 Credential=(\\w+)/(\\d{8}/([\\w-]+)/(\\w+)/aws4_request),"
              + " SignedHeaders=([\\w;-]*host;x-amz-date[\\w;-]*), Signature=(\\w{64})");

  /// `KEY REGION SERVICE` of each request with a valid signature.
  public final List<String> callers = new CopyOnWriteArrayList<>();

  private final HttpServer server;

  public FakeAws() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/", this::handle);
    server.start();
  }

  public String url() {
    return "http://127.0.0.1:" + server.getAddress().getPort();
  }

  private void handle(HttpExchange exchange) throws IOException {
    try (exchange) {
      String answer = answer(exchange, new String(exchange.getRequestBody().readAllBytes(), UTF_8));
      String refusal = "<Error><Code>AuthFailure</Code><Message>TEMP-token</Message></Error>";
      byte[] body = (answer.isEmpty() ? refusal : answer).getBytes(UTF_8);
      exchange.sendResponseHeaders(answer.isEmpty() ? 401 : 200, body.length);
      exchange.getResponseBody().write(body);
    } catch (GeneralSecurityException e) {
      throw new IOException(e);
    }
  }

  /// Returns an empty text to refuse the request.
  private String answer(HttpExchange request, String body) throws GeneralSecurityException {
    String path = request.getRequestURI().getPath();
    if (!path.equals("/")) {
      return metadata(request, path);
    }
    if (!header(request, "X-Amz-Target").isEmpty()) {
      return isSigned(request, body) ? ecs(header(request, "X-Amz-Target"), body) : "";
    }
    Map<String, String> form = FormEncoding.decode(body);
    if ("AssumeRoleWithWebIdentity".equals(form.get("Action"))) {
      return "jwt".equals(form.get("WebIdentityToken")) ? assumed(form) : "";
    }
    if (!isSigned(request, body)) {
      return "";
    }
    return switch (form.getOrDefault("Action", "")) {
      case "AssumeRole" -> assumed(form);
      case "GetCallerIdentity" ->
          """
          <Response><GetCallerIdentityResult><Arn>arn:aws:sts::12:assumed-role/web/i-1</Arn>
          <UserId>AROA1:i-1</UserId></GetCallerIdentityResult></Response>\
          """;
      case "GetRole" ->
          """
          <Response><GetRoleResult><Role><Arn>arn:aws:iam::12:role/shop/web</Arn>
          <Path>/shop/</Path><RoleId>AROA1</RoleId></Role></GetRoleResult></Response>\
          """;
      default -> instances(form);
    };
  }

  private static String metadata(HttpExchange request, String path) {
    if (path.equals("/latest/api/token")) {
      boolean valid = !header(request, "X-aws-ec2-metadata-token-ttl-seconds").isEmpty();
      return valid && request.getRequestMethod().equals("PUT") ? "session" : "";
    }
    if (path.startsWith("/latest/")
        && !header(request, "X-aws-ec2-metadata-token").equals("session")) {
      return "";
    }
    return switch (path) {
      case "/latest/dynamic/instance-identity/document" -> "{\"region\":\"ap-south-1\"}";
      case "/latest/meta-data/iam/security-credentials/" -> "role\n";
      case "/latest/meta-data/iam/security-credentials/role" -> json("TEMPINSTANCE");
      case "/container" -> header(request, "Authorization").equals("pod") ? json("TEMPTASK") : "";
      case "/v4/task" -> "{\"TaskARN\":\"arn:aws:ecs:us-west-2:1:task/a\"}";
      default -> "";
    };
  }

  static String json(String id) {
    return "{\"AccessKeyId\":\"ID\",\"SecretAccessKey\":\"ID-secret\",\"Token\":\"ID-token\"}"
        .replace("ID", id);
  }

  private static String assumed(Map<String, String> form) {
    return """
    <Response xmlns="https://sts.amazonaws.com/doc/2011-06-15/"><Result><Credentials>
      <AccessKeyId>ID</AccessKeyId><SecretAccessKey>ID-secret</SecretAccessKey>
      <SessionToken>ID-token</SessionToken>
    </Credentials></Result></Response>\
    """
        .replace("ID", "TEMP" + form.get("RoleArn"));
  }

  private static String instances(Map<String, String> form) {
    boolean matches =
        form.values()
            .containsAll(List.of("DescribeInstances", "tag:role", "consul server", "running"));
    boolean first = !form.containsKey("NextToken");
    return !matches
        ? "<DescribeInstancesResponse><reservationSet/></DescribeInstancesResponse>"
        : """
        <DescribeInstancesResponse><reservationSet><item><instancesSet><item>
          <networkInterfaceSet><item><privateIpAddress>10.9.9.9</privateIpAddress>
            <ipv6AddressesSet><item><ipv6Address>2001:db8::%1$d</ipv6Address></item></ipv6AddressesSet>
          </item></networkInterfaceSet>
          <privateIpAddress>10.0.0.%1$d</privateIpAddress>%2$s
        </item></instancesSet></item></reservationSet>%3$s</DescribeInstancesResponse>\
        """
            .formatted(
                first ? 1 : 2,
                first ? "<ipAddress>192.0.2.1</ipAddress>" : "",
                first ? "<nextToken>a+b=</nextToken>" : "");
  }

  private static String ecs(String target, String body) {
    String task =
        """
        {"tags":[{"key":"role","value":"%s"}],"attachments":[{"details":[
          {"name":"subnetId","value":"s"},{"name":"privateIPv4Address","value":"%s"}]}]}\
        """;
    return switch (target.replace("AmazonEC2ContainerServiceV20141113.", "")) {
      case "ListClusters" -> "{\"clusterArns\":[\"main\"]}";
      case "ListTasks" -> body.contains("\"main\"") ? "{\"taskArns\":[\"a\",\"b\"]}" : "{}";
      case "DescribeTasks" ->
          body.contains("[\"TAGS\"]") && body.contains("[\"a\",\"b\"]")
              ? "{\"tasks\":["
                  + task.formatted("consul server", "10.1.0.1")
                  + ","
                  + task.formatted("web", "10.1.0.2")
                  + "]}"
              : "";
      default -> "";
    };
  }

  private boolean isSigned(HttpExchange request, String body) throws GeneralSecurityException {
    Matcher given = AUTHORIZATION.matcher(header(request, "Authorization"));
    if (!given.matches()) {
      return false;
    }
    String id = given.group(1);
    StringBuilder canonical = new StringBuilder("POST\n/\n\n");
    for (String name : given.group(5).split(";", -1)) {
      canonical.append(name).append(':').append(header(request, name)).append('\n');
    }
    canonical.append('\n').append(given.group(5)).append('\n').append(hash(body));
    String text =
        String.join(
            "\n",
            "AWS4-HMAC-SHA256",
            header(request, "X-Amz-Date"),
            given.group(2),
            hash(canonical.toString()));
    byte[] key = ("AWS4" + id + "-secret").getBytes(UTF_8);
    for (String part : (given.group(2) + "/").split("/", -1)) {
      Mac mac = Mac.getInstance("HmacSHA256");
      mac.init(new SecretKeySpec(key, "HmacSHA256"));
      key = mac.doFinal((part.isEmpty() ? text : part).getBytes(UTF_8));
    }
    return HexFormat.of().formatHex(key).equals(given.group(6))
        && header(request, "X-Amz-Security-Token")
            .equals(id.startsWith("TEMP") ? id + "-token" : "")
        && callers.add(id + " " + given.group(3) + " " + given.group(4));
  }

  private static String hash(String text) {
    return HexFormat.of().formatHex(Sha256.of(text.getBytes(UTF_8)));
  }

  private static String header(HttpExchange request, String name) {
    return Objects.requireNonNullElse(request.getRequestHeaders().getFirst(name), "");
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
