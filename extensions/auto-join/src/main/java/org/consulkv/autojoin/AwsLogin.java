package org.consulkv.autojoin;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import org.consulkv.base.text.FormEncoding;
import org.consulkv.base.text.XmlElement;
import org.consulkv.config.cluster.AutoJoinEntry;
import org.consulkv.ports.Clock;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/// Signs the requests with which a role or user of AWS IAM proves its identity to an auth method.
public final class AwsLogin {
  private static final String WHO_AM_I = "Action=GetCallerIdentity&Version=2011-06-15";
  private static final String ENTITY = "X-Consul-IAM-GetEntity-";

  private AwsLogin() {}

  /// Returns the bearer token. Blocks.
  ///
  /// @param options the flags `-aws-…` of `consul login`, without that prefix
  public static String bearerToken(
      Map<String, String> options, Map<String, String> variables, Clock clock) throws IOException {
    var environment = new Environment(variables);
    String region =
        options.getOrDefault(
            "region", environment.get("AWS_REGION", "AWS_DEFAULT_REGION").orElse("us-east-1"));
    Map<String, String> settings = new HashMap<>(Map.of("region", region));
    options.forEach((name, value) -> settings.put(name.replace('-', '_'), value));
    var api = new AwsApi(new AutoJoinEntry(AutoJoinEntry.AWS, settings), environment, clock);
    String sts = options.getOrDefault("sts-endpoint", api.endpoint("sts"));

    Map<String, String> headers = new HashMap<>(AwsApi.FORM);
    if (options.containsKey("server-id-header-value")) {
      headers.put("X-Consul-IAM-ServerID", options.get("server-id-header-value"));
    }
    if (options.containsKey("include-entity")) {
      String caller = api.send(api.sign(sts, region, "sts", AwsApi.FORM, WHO_AM_I));
      PlatformRequest entity =
          entityRequest(api, environment, XmlElement.parse(caller).text("*", "Arn"), headers);
      headers.put(ENTITY + "Method", entity.method());
      headers.put(ENTITY + "URL", entity.uri().toString());
      headers.put(ENTITY + "Headers", json(entity.headers()));
      headers.put(ENTITY + "Body", entity.body());
    }
    PlatformRequest request = api.sign(sts, region, "sts", headers, WHO_AM_I);
    return JsonNodeFactory.instance
        .objectNode()
        .put("iam_http_request_method", request.method())
        .put("iam_request_url", base64(request.uri().toString()))
        .put("iam_request_headers", base64(json(request.headers())))
        .put("iam_request_body", base64(request.body()))
        .toString();
  }

  /// IAM has one endpoint for each partition of AWS.
  private static PlatformRequest entityRequest(
      AwsApi api, Environment environment, String arn, Map<String, String> headers)
      throws IOException {
    String[] path = arn.split("/", -1);
    boolean isRole = path.length == 3 && path[0].endsWith(":assumed-role");
    if (!isRole && !path[0].endsWith(":user")) {
      throw new IOException("the AWS credentials belong to neither a role nor a user");
    }
    String kind = isRole ? "Role" : "User";
    String name = path[isRole ? 1 : path.length - 1];
    Map<String, String> form =
        new TreeMap<>(Map.of("Action", "Get" + kind, kind + "Name", name, "Version", "2010-05-08"));
    String region = "us-east-1";
    String host = "iam.amazonaws.com";
    if (arn.startsWith("arn:aws-cn:")) {
      region = "cn-north-1";
      host = "iam.cn-north-1.amazonaws.com.cn";
    } else if (arn.startsWith("arn:aws-us-gov:")) {
      region = "us-gov-west-1";
      host = "iam.us-gov.amazonaws.com";
    }
    String endpoint = environment.get("AWS_ENDPOINT_URL_IAM", "AWS_ENDPOINT_URL").orElse(host);
    return api.sign(endpoint, region, "iam", headers, FormEncoding.encode(form));
  }

  private static String json(Map<String, String> headers) {
    ObjectNode json = JsonNodeFactory.instance.objectNode();
    headers.forEach((name, value) -> json.putArray(name).add(value));
    return json.toString();
  }

  private static String base64(String text) {
    return Base64.getEncoder().encodeToString(text.getBytes(UTF_8));
  }
}
