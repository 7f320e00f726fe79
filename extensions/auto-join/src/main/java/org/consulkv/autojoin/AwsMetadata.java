package org.consulkv.autojoin;

import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.consulkv.base.file.TextFiles;
import org.consulkv.config.address.IpAddresses;

/// Asks the metadata services of a container (ECS, EKS Pod Identity) or an EC2 instance. They are
/// local, so no proxy is used.
final class AwsMetadata {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final Set<String> CONTAINER_HOSTS =
      Set.of("localhost", "169.254.170.2", "169.254.170.23", "[fd00:ec2::23]");

  private final Environment environment;

  AwsMetadata(Environment environment) {
    this.environment = environment;
  }

  String region() throws IOException {
    Optional<String> container = environment.get("ECS_CONTAINER_METADATA_URI_V4");
    if (container.isEmpty()) {
      return PlatformRequest.json(instance("dynamic/instance-identity/document"))
          .path("region")
          .asString("");
    }
    String task = send(PlatformRequest.get(container.get() + "/task", Map.of()));
    String[] arn = PlatformRequest.json(task).path("TaskARN").asString("").split(":", -1);
    return arn.length > 3 ? arn[3] : "";
  }

  AwsCredentials credentials() throws IOException {
    Optional<String> container =
        environment
            .get("AWS_CONTAINER_CREDENTIALS_RELATIVE_URI")
            .map(path -> "http://169.254.170.2" + path)
            .or(() -> environment.get("AWS_CONTAINER_CREDENTIALS_FULL_URI"));
    if (container.isPresent()) {
      return AwsCredentials.ofJson(container(container.get()));
    }
    String roles = "meta-data/iam/security-credentials/";
    return AwsCredentials.ofJson(instance(roles + instance(roles).lines().findFirst().orElse("")));
  }

  private String container(String url) throws IOException {
    URI uri = PlatformRequest.uri(url);
    boolean local =
        CONTAINER_HOSTS.contains(uri.getHost())
            || IpAddresses.parse(uri.getHost().replaceAll("[\\[\\]]", ""))
                .filter(InetAddress::isLoopbackAddress)
                .isPresent();
    if (!local && !"https".equals(uri.getScheme())) {
      throw new IOException("AWS_CONTAINER_CREDENTIALS_FULL_URI must use https or a local address");
    }
    Optional<String> file = environment.get("AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE");
    String token =
        file.isPresent()
            ? TextFiles.read(Path.of(file.get())).strip()
            : environment.get("AWS_CONTAINER_AUTHORIZATION_TOKEN").orElse("");
    return send(
        PlatformRequest.get(url, token.isEmpty() ? Map.of() : Map.of("Authorization", token)));
  }

  private String instance(String path) throws IOException {
    if (environment.isTrue("AWS_EC2_METADATA_DISABLED")) {
      throw new IOException("AWS_EC2_METADATA_DISABLED is set");
    }
    boolean ipv6 =
        environment.get("AWS_EC2_METADATA_SERVICE_ENDPOINT_MODE").orElse("").matches("(?i)ipv6");
    String base =
        environment
                .get("AWS_EC2_METADATA_SERVICE_ENDPOINT")
                .orElse(ipv6 ? "http://[fd00:ec2::254]" : "http://169.254.169.254")
                .replaceFirst("/$", "")
            + "/latest/";
    return send(PlatformRequest.get(base + path, session(base)));
  }

  /// Returns the header of IMDSv2. Its token does not reach a container if the instance allows only
  /// one hop; then version 1 may still work.
  private Map<String, String> session(String base) throws IOException {
    Map<String, String> lifetime = Map.of("X-aws-ec2-metadata-token-ttl-seconds", "60");
    try {
      String token =
          send(new PlatformRequest("PUT", PlatformRequest.uri(base + "api/token"), lifetime, ""));
      return Map.of("X-aws-ec2-metadata-token", token.strip());
    } catch (IOException e) {
      if (environment.isTrue("AWS_EC2_METADATA_V1_DISABLED")) {
        throw e;
      }
      return Map.of();
    }
  }

  private static String send(PlatformRequest request) throws IOException {
    return request.sendWithoutProxyVariables(
        HttpClient.newBuilder().proxy(HttpClient.Builder.NO_PROXY), TIMEOUT);
  }
}
