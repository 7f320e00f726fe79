package org.consulkv.autojoin;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.consulkv.base.file.TextFiles;
import org.consulkv.base.http.HttpClients;
import org.consulkv.base.pem.PemStores;
import org.consulkv.base.text.FormEncoding;
import org.consulkv.base.text.XmlElement;
import org.consulkv.config.cluster.AutoJoinEntry;
import org.consulkv.net.Ascii;
import org.consulkv.ports.Clock;

/// Calls the APIs of AWS, with the region, endpoints and credentials that its SDKs would find.
///
/// @see "docs.aws.amazon.com/sdkref/latest/guide/standardized-credentials.html"
final class AwsApi {
  static final Map<String, String> FORM =
      Map.of("Content-Type", "application/x-www-form-urlencoded; charset=utf-8");

  /// Limits a chain of `source_profile`, which may be a cycle.
  private static final int MAX_ROLES = 5;

  private final AutoJoinEntry entry;
  private final Environment environment;
  private final Clock clock;
  private final String profileName;
  private final String region;
  private final AwsCredentials credentials;

  /// Blocks while it finds the region and the credentials.
  AwsApi(AutoJoinEntry entry, Environment environment, Clock clock) throws IOException {
    this.entry = entry;
    this.environment = environment;
    this.clock = clock;
    profileName = environment.get("AWS_PROFILE", "AWS_DEFAULT_PROFILE").orElse("default");
    region = findRegion();
    credentials = findCredentials();
  }

  XmlElement ec2(Map<String, String> parameters) throws IOException {
    return XmlElement.parse(signed("ec2", FORM, FormEncoding.encode(parameters), credentials));
  }

  String ecs(String action, String json) throws IOException {
    Map<String, String> headers =
        Map.of(
            "Content-Type",
            "application/x-amz-json-1.1",
            "X-Amz-Target",
            "AmazonEC2ContainerServiceV20141113." + action);
    return signed("ecs", headers, json, credentials);
  }

  private String signed(
      String service, Map<String, String> headers, String body, AwsCredentials key)
      throws IOException {
    return send(AwsSignature.sign(post(service, headers, body), key, region, service, clock.now()));
  }

  /// Returns a signed request without sending it.
  PlatformRequest sign(
      String endpoint, String region, String service, Map<String, String> headers, String body)
      throws IOException {
    return AwsSignature.sign(
        postTo(endpoint, headers, body), credentials, region, service, clock.now());
  }

  String send(PlatformRequest request) throws IOException {
    Optional<Path> bundle = environment.get("AWS_CA_BUNDLE").map(environment::path);
    return request.send(
        HttpClients.client(
            request.uri(), bundle.isEmpty() ? List.of() : PemStores.certificates(bundle.get())));
  }

  private PlatformRequest post(String service, Map<String, String> headers, String body)
      throws IOException {
    return postTo(endpoint(service), headers, body);
  }

  private static PlatformRequest postTo(String endpoint, Map<String, String> headers, String body)
      throws IOException {
    String url =
        (endpoint.contains("://") ? "" : "https://")
            + endpoint
            + (endpoint.endsWith("/") ? "" : "/");
    return new PlatformRequest("POST", PlatformRequest.uri(url), headers, body);
  }

  String endpoint(String service) {
    if (!service.equals("sts") && !entry.get("endpoint").isEmpty()) {
      return entry.get("endpoint");
    }
    boolean china = region.startsWith("cn-");
    String domain;
    if (environment.isTrue("AWS_USE_DUALSTACK_ENDPOINT")) {
      domain = china ? "api.amazonwebservices.com.cn" : "api.aws";
    } else {
      domain = china ? "amazonaws.com.cn" : "amazonaws.com";
    }
    boolean fips = environment.isTrue("AWS_USE_FIPS_ENDPOINT");
    return environment
        .get("AWS_ENDPOINT_URL_" + Ascii.upper(service), "AWS_ENDPOINT_URL")
        .orElse(service + (fips ? "-fips." : ".") + region + "." + domain);
  }

  private String findRegion() throws IOException {
    String found = entry.get("region");
    if (found.isEmpty()) {
      found = environment.get("AWS_REGION", "AWS_DEFAULT_REGION").orElse("");
    }
    if (found.isEmpty()) {
      found = profile(profileName).getOrDefault("region", "");
    }
    try {
      found = found.isEmpty() ? new AwsMetadata(environment).region() : found;
    } catch (IOException e) {
      throw new IOException("cannot find the region; set region=: " + e.getMessage(), e);
    }
    if (!found.matches("[a-z0-9-]+")) {
      throw new IOException("invalid region; expected a name such as eu-west-1");
    }
    return found;
  }

  private AwsCredentials findCredentials() throws IOException {
    if (!entry.get("access_key_id").isEmpty()) {
      return new AwsCredentials(
          entry.get("access_key_id"), entry.get("secret_access_key"), entry.get("session_token"));
    }
    Optional<AwsCredentials> fixed = ofVariables();
    if (fixed.isPresent()) {
      return fixed.get();
    }
    Optional<String> tokenFile = environment.get("AWS_WEB_IDENTITY_TOKEN_FILE");
    if (tokenFile.isPresent()) {
      return webIdentity(environment.get("AWS_ROLE_ARN").orElse(""), tokenFile.get());
    }
    return ofProfile(profileName, 0);
  }

  private Optional<AwsCredentials> ofVariables() {
    String token = environment.get("AWS_SESSION_TOKEN").orElse("");
    return environment
        .get("AWS_ACCESS_KEY_ID", "AWS_ACCESS_KEY")
        .flatMap(id ->
            environment
                .get("AWS_SECRET_ACCESS_KEY", "AWS_SECRET_KEY")
                .map(secret -> new AwsCredentials(id, secret, token)));
  }

  private AwsCredentials ofProfile(String name, int depth) throws IOException {
    Map<String, String> profile = profile(name);
    String role = profile.get("role_arn");
    if (role == null) {
      return withoutRole(profile);
    }
    String tokenFile = profile.get("web_identity_token_file");
    if (tokenFile != null) {
      return webIdentity(role, tokenFile);
    }
    if (depth == MAX_ROLES) {
      throw new IOException("profile " + name + ": too many levels of source_profile");
    }
    String source = profile.getOrDefault("source_profile", name);
    Map<String, String> form = assume("AssumeRole", role);
    Optional.ofNullable(profile.get("external_id")).ifPresent(id -> form.put("ExternalId", id));
    AwsCredentials caller =
        source.equals(name) ? withoutRole(profile) : ofProfile(source, depth + 1);
    return AwsCredentials.ofXml(signed("sts", FORM, FormEncoding.encode(form), caller));
  }

  private AwsCredentials withoutRole(Map<String, String> profile) throws IOException {
    String id = profile.get("aws_access_key_id");
    if (id != null) {
      return new AwsCredentials(
          id,
          profile.getOrDefault("aws_secret_access_key", ""),
          profile.getOrDefault("aws_session_token", ""));
    }
    String command = profile.get("credential_process");
    if (command != null) {
      return AwsCredentials.ofJson(ExternalCommand.shell(command));
    }
    if (profile.containsKey("sso_session") || profile.containsKey("sso_start_url")) {
      throw new IOException(
          "profiles with single sign-on are not supported; use credential_process");
    }
    try {
      return new AwsMetadata(environment).credentials();
    } catch (IOException e) {
      throw new IOException(
          "no credentials in the entry, the environment, a profile or the metadata service: "
              + e.getMessage(),
          e);
    }
  }

  private AwsCredentials webIdentity(String role, String tokenFile) throws IOException {
    Map<String, String> form = assume("AssumeRoleWithWebIdentity", role);
    form.put("WebIdentityToken", TextFiles.read(environment.path(tokenFile)).strip());
    return AwsCredentials.ofXml(send(post("sts", FORM, FormEncoding.encode(form))));
  }

  private Map<String, String> assume(String action, String role) {
    String session = environment.get("AWS_ROLE_SESSION_NAME").orElse("consul");
    return new HashMap<>(
        Map.of(
            "Action",
            action,
            "Version",
            "2011-06-15",
            "RoleArn",
            role,
            "RoleSessionName",
            session));
  }

  private Map<String, String> profile(String name) throws IOException {
    Map<String, String> profile = new HashMap<>();
    readSection(environment.get("AWS_CONFIG_FILE").orElse("~/.aws/config"), name, profile);
    readSection(
        environment.get("AWS_SHARED_CREDENTIALS_FILE").orElse("~/.aws/credentials"), name, profile);
    return profile;
  }

  private void readSection(String path, String name, Map<String, String> into) throws IOException {
    Path file = environment.path(path);
    if (!Files.isReadable(file)) {
      return;
    }
    boolean inside = false;
    for (String line : TextFiles.read(file).lines().toList()) {
      String[] setting = line.split("=", 2);
      if (line.strip().startsWith("[")) {
        inside = line.replaceFirst("^\\s*\\[\\s*(?:profile\\s+)?(.*?)\\s*].*", "$1").equals(name);
      } else if (inside && setting.length == 2) {
        into.put(Ascii.lower(setting[0].strip()), setting[1].strip());
      }
    }
  }
}
