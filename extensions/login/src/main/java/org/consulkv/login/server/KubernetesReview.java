package org.consulkv.login.server;

import java.io.IOException;
import java.util.Set;
import org.consulkv.state.configentry.ConfigValue.Fields;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/// Logs service accounts of Kubernetes in: its API says whose a token is (`TokenReview`).
///
/// @param account the token to ask the API with
record KubernetesReview(JsonClient client, String host, String account) {
  private static final Set<String> FIELDS = Set.of("Host", "CACert", "ServiceAccountJWT");
  private static final String PREFIX = "system:serviceaccount:";

  /// Names the service of a service account that is called otherwise.
  private static final String SERVICE_NAME = "consul.hashicorp.com/service-name";

  static KubernetesReview of(Fields config) {
    JwtConfig.onlyKnows(config, FIELDS);
    return new KubernetesReview(
        new JsonClient(config.text("CACert")),
        url(config.text("Host")),
        config.text("ServiceAccountJWT").strip());
  }

  /// `Host` is a URL, or a host with an optional port.
  static String url(String host) {
    return host.contains("://") ? host : "https://" + host;
  }

  /// @throws IOException if the API cannot be asked
  Identity.ServiceAccount verify(String token) throws IOException, LoginException {
    String api = ProviderUrl.base(host);
    ObjectNode review = JsonNodeFactory.instance.objectNode();
    review.put("apiVersion", "authentication.k8s.io/v1").put("kind", "TokenReview");
    review.putObject("spec").put("token", token);
    JsonNode status =
        client
            .post(api + "/apis/authentication.k8s.io/v1/tokenreviews", account, review.toString())
            .path("status");
    if (!status.path("authenticated").asBoolean(false)) {
      throw new LoginException("Kubernetes does not accept the bearer token");
    }
    String user = status.path("user").path("username").asString("");
    int colon = user.indexOf(':', PREFIX.length());
    if (!user.startsWith(PREFIX) || colon < 0) {
      throw new LoginException("the bearer token is not one of a service account");
    }
    String namespace = user.substring(PREFIX.length(), colon);
    String name = user.substring(colon + 1);
    JsonNode annotations =
        client
            .get(api + "/api/v1/namespaces/" + namespace + "/serviceaccounts/" + name, account)
            .path("metadata")
            .path("annotations");
    return new Identity.ServiceAccount(
        namespace,
        annotations.hasNonNull(SERVICE_NAME) ? annotations.path(SERVICE_NAME).asString("") : name,
        status.path("user").path("uid").asString(""));
  }
}
