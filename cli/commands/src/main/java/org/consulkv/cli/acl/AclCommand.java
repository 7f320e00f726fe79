package org.consulkv.cli.acl;

import org.consulkv.cli.command.ClientCommand;
import org.consulkv.cli.command.OutputFormat;
import org.consulkv.cli.command.RequestScope;
import org.consulkv.cli.command.Terminal;
import org.consulkv.process.ExitCode;
import org.consulkv.protocol.http.Request;
import org.consulkv.protocol.json.JsonObject;

/// A command that prints a token, policy, role, auth method or binding rule, as text or as JSON.
public abstract class AclCommand extends ClientCommand {
  static final String JSON_INDENT = "    ";

  public final AclKind kind;
  final OutputFormat format = outputFormat();

  AclCommand(AclKind kind, RequestScope scope, String failure) {
    super(scope, failure);
    this.kind = kind;
  }

  final int show(JsonObject entry, boolean meta, Terminal terminal) {
    if (!format.printed(entry, terminal)) {
      terminal.printText(AclText.one(kind, entry, meta));
    }
    return ExitCode.OK;
  }

  /// Sends a request with an entry.
  ///
  /// @return the stored entry from the response
  public static JsonObject send(Request request, JsonObject entry) {
    return request.jsonBody(entry).sendOk().object();
  }
}
