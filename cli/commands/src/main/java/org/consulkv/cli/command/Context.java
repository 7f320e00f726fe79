package org.consulkv.cli.command;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.consulkv.base.collection.HashTables;
import org.consulkv.base.text.Quoting;
import org.consulkv.protocol.http.ClientError;

/// A named address with its CA, certificate and token. It replaces all of Consul's environment
/// variables, so that no part of one cluster's settings is used for another.
///
/// @param variables the values of [#VARIABLES] that are set
public record Context(String name, Map<String, String> variables) {
  public static final String VARIABLE = "CONSUL_CONTEXT";

  /// Selects no context, wherever a name is expected.
  public static final String NONE = "none";

  public static final String ADDRESS = "CONSUL_HTTP_ADDR";
  public static final String TOKEN = "CONSUL_HTTP_TOKEN";
  public static final String TOKEN_FILE = "CONSUL_HTTP_TOKEN_FILE";
  public static final String CA_FILE = "CONSUL_CACERT";
  public static final String CA_PATH = "CONSUL_CAPATH";
  public static final String CLIENT_CERT = "CONSUL_CLIENT_CERT";
  public static final String CLIENT_KEY = "CONSUL_CLIENT_KEY";
  public static final String SERVER_NAME = "CONSUL_TLS_SERVER_NAME";
  static final String AUTH = "CONSUL_HTTP_AUTH";
  static final String SSL = "CONSUL_HTTP_SSL";
  static final String SSL_VERIFY = "CONSUL_HTTP_SSL_VERIFY";
  static final String NAMESPACE = "CONSUL_NAMESPACE";
  static final String PARTITION = "CONSUL_PARTITION";

  static final List<String> VARIABLES =
      List.of(
          ADDRESS,
          TOKEN,
          TOKEN_FILE,
          CA_FILE,
          CA_PATH,
          CLIENT_CERT,
          CLIENT_KEY,
          SERVER_NAME,
          AUTH,
          SSL,
          SSL_VERIFY,
          NAMESPACE,
          PARTITION);

  public Context {
    variables = HashTables.copyOf(variables);
  }

  /// @throws ClientError unless a new context may have this name
  public static void requireValidName(String name) {
    if (name.equals(NONE) || !name.matches("[A-Za-z0-9][A-Za-z0-9._-]{0,63}")) {
      throw new ClientError(
          Quoting.go(name)
              + " cannot name a context. Use up to 64 letters, digits, dots, dashes and"
              + " underscores, start with a letter or digit, and avoid \"none\"");
    }
  }

  /// Returns a setting; empty if it is not set.
  public String get(String variable) {
    return variables.getOrDefault(variable, "");
  }

  /// Returns the address without a password.
  public String displayAddress() {
    return get(ADDRESS).replaceFirst("^(https?://)?[^/]*@", "$1");
  }

  /// Returns an environment in which this context has replaced Consul's variables.
  Map<String, String> applyTo(Map<String, String> inherited) {
    Map<String, String> environment = new HashMap<>(inherited);
    environment.keySet().removeAll(VARIABLES);
    environment.putAll(variables);
    return environment;
  }

  /// Returns the environment of a child process. Our commands in it use this context, also after
  /// another one is selected. Other programs find the address, but no credentials, which they might
  /// send elsewhere.
  Map<String, String> forChild(Map<String, String> inherited) {
    Map<String, String> environment = applyTo(inherited);
    environment.keySet().removeAll(List.of(TOKEN, TOKEN_FILE, CLIENT_CERT, CLIENT_KEY));
    environment.put(ADDRESS, displayAddress());
    environment.put(VARIABLE, name);
    return environment;
  }

  /// Omits the token.
  @Override
  public String toString() {
    return "context " + name + " (" + displayAddress() + ")";
  }
}
