package org.consulkv.login.server;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.consulkv.base.text.XmlElement;
import org.consulkv.net.Ascii;
import org.consulkv.state.configentry.ConfigValue;
import org.consulkv.state.configentry.ConfigValue.Fields;

/// Logs roles and users of AWS IAM in. The client signs a request `sts:GetCallerIdentity`, and AWS
/// answers it with the signer's identity. The client must not be able to choose who answers, or
/// which question is asked.
///
/// @param principals the ARNs that may log in
/// @param details whether the path and the tags are read, with a second signed request
/// @param serverId the required value of the header `X-Consul-IAM-ServerID`; empty for none
/// @param stsEndpoint empty for the endpoint of AWS that the client has signed for
/// @param extraHeaders the allowed headers besides the usual ones, in lower case
record AwsIamReview(
    List<String> principals,
    boolean details,
    List<String> tags,
    String serverId,
    int maxRetries,
    String iamEndpoint,
    String stsEndpoint,
    List<String> extraHeaders) {
  private static final String PRINCIPALS = "BoundIAMPrincipalARNs";
  private static final String DETAILS = "EnableIAMEntityDetails";
  private static final Set<String> FIELDS =
      Set.of(
          PRINCIPALS,
          DETAILS,
          "IAMEntityTags",
          "ServerIDHeaderValue",
          "MaxRetries",
          "IAMEndpoint",
          "STSEndpoint",
          "AllowedSTSHeaderValues");
  private static final int MAX_RETRIES = 10;

  private static final String SERVER_ID = "x-consul-iam-serverid";
  private static final Pattern USUAL_HEADER =
      Pattern.compile(
          "authorization|content-type|user-agent|amz-sdk-(invocation-id|request)"
              + "|x-amz-(date|security-token|content-sha256|user-agent)"
              + "|x-consul-iam-(serverid|getentity-(method|url|headers|body))");

  /// The region is matched strictly, because other names in this domain belong to customers.
  private static final String AWS_HOST =
      "(-fips)?(\\.us-gov|\\.[a-z]{2}(-[a-z]+){1,2}-\\d)?\\.(amazonaws\\.com(\\.cn)?|api\\.aws)/?";

  private static final Pattern CALLER_QUERY =
      Pattern.compile("Action=GetCallerIdentity&Version=[0-9-]+");
  private static final Pattern ENTITY_QUERY =
      Pattern.compile("Action=Get(Role|User)&\\1Name=[^&]+&Version=[0-9-]+");

  /// The groups are the partition, the account, and the name of the role or of the user.
  private static final Pattern CALLER_ARN =
      Pattern.compile(
          "arn:([a-z-]+):(?:sts|iam)::(\\d+):(?:assumed-role/([^/]+)/[^/]+|user/(?:.*/)?([^/]+))");

  /// @throws ApiException if a field is missing, unknown or malformed
  static AwsIamReview of(Fields config) {
    JwtConfig.onlyKnows(config, FIELDS);
    boolean details =
        switch (config.get(DETAILS)) {
          case null -> false;
          case ConfigValue.Flag flag -> flag.flag();
          default -> throw JwtConfig.invalid(DETAILS, "must be true or false");
        };
    List<String> principals = JwtConfig.texts(config, PRINCIPALS);
    if (principals.isEmpty()) {
      throw JwtConfig.invalid(PRINCIPALS, "is required");
    }
    for (String arn : principals) {
      if (arn.contains("*") && !(details && arn.indexOf('*') == arn.length() - 1)) {
        throw JwtConfig.invalid(PRINCIPALS, "may have '*' only at the end, and with " + DETAILS);
      }
    }
    List<String> tags = JwtConfig.texts(config, "IAMEntityTags");
    if (!tags.isEmpty() && !details) {
      throw JwtConfig.invalid("IAMEntityTags", "needs " + DETAILS);
    }
    int retries =
        switch (config.get("MaxRetries")) {
          case null -> 0;
          case ConfigValue.Numeric(var count) when count >= 0 && count <= MAX_RETRIES ->
              (int) count;
          default -> throw JwtConfig.invalid("MaxRetries", "must be from 0 to " + MAX_RETRIES);
        };
    return new AwsIamReview(
        principals,
        details,
        tags,
        JwtConfig.text(config, "ServerIDHeaderValue"),
        retries,
        JwtConfig.text(config, "IAMEndpoint"),
        JwtConfig.text(config, "STSEndpoint"),
        JwtConfig.texts(config, "AllowedSTSHeaderValues").stream().map(Ascii::lower).toList());
  }

  /// Whether binding rules can use this variable.
  boolean provides(String variable) {
    String prefix = Identity.AwsEntity.TAG_PREFIX;
    return List.of("entity_name", "entity_id", "account_id").contains(variable)
        || (details && variable.equals("entity_path"))
        || (variable.startsWith(prefix) && tags.contains(variable.substring(prefix.length())));
  }

  /// @throws IOException if AWS cannot be asked
  Identity.AwsEntity verify(String bearerToken) throws IOException, LoginException {
    SignedAwsRequest request = SignedAwsRequest.parse(bearerToken);
    if (!serverId.isEmpty()
        && !(request.header(SERVER_ID).equals(serverId) && request.signs(SERVER_ID))) {
      throw new LoginException("the header X-Consul-IAM-ServerID is missing, wrong or not signed");
    }
    XmlElement answer = send(request, CALLER_QUERY, endpoint(request, "sts", stsEndpoint));
    Matcher arn = CALLER_ARN.matcher(required(answer, "GetCallerIdentityResult", "Arn"));
    if (!arn.matches()) {
      throw new LoginException("the caller is neither an IAM role nor an IAM user");
    }
    boolean isRole = arn.group(3) != null;
    String name = arn.group(isRole ? 3 : 4);
    String id = required(answer, "GetCallerIdentityResult", "UserId").split(":", 2)[0];
    String account = arn.group(2);
    if (!details) {
      requireBound(
          "arn:" + arn.group(1) + ":iam::" + account + (isRole ? ":role/" : ":user/") + name);
      return new Identity.AwsEntity(name, id, account, "", Map.of());
    }
    XmlElement entity = entity(request.entityRequest(), isRole ? "Role" : "User", id);
    requireBound(required(entity, "Arn"));
    return new Identity.AwsEntity(name, id, account, required(entity, "Path"), tagsOf(entity));
  }

  /// The client names the entity, so only the unique ID proves that it is the caller.
  private XmlElement entity(SignedAwsRequest request, String kind, String id)
      throws IOException, LoginException {
    if (request.sortedBody().startsWith("Action=Get" + kind + "&")) {
      XmlElement answer = send(request, ENTITY_QUERY, endpoint(request, "iam", iamEndpoint));
      for (XmlElement entity : answer.all("Get" + kind + "Result", kind)) {
        if (required(entity, kind + "Id").equals(id)) {
          return entity;
        }
      }
    }
    throw new LoginException("the entity in the bearer token is not the caller");
  }

  private void requireBound(String arn) throws LoginException {
    for (String bound : principals) {
      if (bound.endsWith("*")
          ? arn.startsWith(bound.substring(0, bound.length() - 1))
          : arn.equals(bound)) {
        return;
      }
    }
    throw new LoginException(arn + " is not in " + PRINCIPALS);
  }

  private Map<String, String> tagsOf(XmlElement entity) {
    Map<String, String> values = new TreeMap<>();
    tags.forEach(tag -> values.put(tag, ""));
    for (XmlElement tag : entity.all("Tags", "member")) {
      values.replace(tag.text("Key"), tag.text("Value"));
    }
    return values;
  }

  private static String endpoint(SignedAwsRequest request, String service, String configured)
      throws LoginException {
    if (!configured.isEmpty()) {
      return configured;
    }
    if (!request.url().matches("https://" + service + AWS_HOST)) {
      throw new LoginException("the URL in the bearer token is not that of AWS " + service);
    }
    return request.url();
  }

  private XmlElement send(SignedAwsRequest request, Pattern query, String url)
      throws IOException, LoginException {
    if (!query.matcher(request.sortedBody()).matches()) {
      throw new LoginException("the bearer token has an unexpected action or parameter");
    }
    for (String name : request.headers().keySet()) {
      if (!USUAL_HEADER.matcher(name).matches() && !extraHeaders.contains(name)) {
        throw new LoginException("the bearer token has a header that is not allowed");
      }
    }
    for (int attempt = 0; ; attempt++) {
      try {
        return XmlElement.parse(
            new JsonClient("").postForXml(url, request.headers(), request.body()));
      } catch (IllegalArgumentException _) {
        throw new LoginException("the bearer token has a malformed header");
      } catch (IOException e) {
        if (e instanceof JsonClient.StatusException refused && refused.status / 100 == 4) {
          throw new LoginException("AWS refuses the signed request with status " + refused.status);
        }
        if (attempt == maxRetries) {
          throw e;
        }
      }
    }
  }

  private static String required(XmlElement parent, String... path) throws IOException {
    String text = parent.text(path);
    if (text.isEmpty()) {
      throw new IOException("the AWS response lacks " + String.join("/", path));
    }
    return text;
  }
}
