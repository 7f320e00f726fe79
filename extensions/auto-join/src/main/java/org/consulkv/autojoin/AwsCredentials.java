package org.consulkv.autojoin;

import java.io.IOException;
import org.consulkv.base.text.XmlElement;
import tools.jackson.databind.JsonNode;

/// An access key of AWS.
///
/// @param sessionToken empty for a permanent key
record AwsCredentials(String keyId, String secretKey, String sessionToken) {
  /// Reads the answer of a metadata service or of a `credential_process`.
  static AwsCredentials ofJson(String text) throws IOException {
    JsonNode json = PlatformRequest.json(text);
    if (!json.hasNonNull("AccessKeyId") || !json.hasNonNull("SecretAccessKey")) {
      throw new IOException("the credentials lack AccessKeyId or SecretAccessKey");
    }
    return new AwsCredentials(
        json.path("AccessKeyId").asString(""),
        json.path("SecretAccessKey").asString(""),
        json.path(json.has("Token") ? "Token" : "SessionToken").asString(""));
  }

  /// Reads the answer of the Security Token Service.
  static AwsCredentials ofXml(String text) throws IOException {
    XmlElement credentials =
        XmlElement.parse(text).all("*", "Credentials").stream()
            .findFirst()
            .orElseThrow(() -> new IOException("the STS response has no credentials"));
    return new AwsCredentials(
        credentials.text("AccessKeyId"),
        credentials.text("SecretAccessKey"),
        credentials.text("SessionToken"));
  }

  @Override
  public String toString() {
    return "AwsCredentials[hidden]";
  }
}
