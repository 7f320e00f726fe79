package org.consulkv.cli.acl;

import java.io.IOException;
import java.util.Map;

/// Creates the bearer token for an auth method of the type `aws-iam`.
public interface AwsSigner {
  /// @param options the values of the given `-aws-…` flags, by their names without that prefix
  /// @throws IOException if there are no credentials, or AWS refuses them
  String bearerToken(Map<String, String> options, Map<String, String> environment)
      throws IOException;
}
