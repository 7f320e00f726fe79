package org.consulkv.cli.agent;

import java.util.Comparator;
import java.util.List;
import org.consulkv.protocol.json.JsonObject;

/// A member of the gossip pool, from `/v1/agent/members`.
///
/// @param address with the port
/// @param status the name of the API's status code
record Member(String name, String address, String status, JsonObject tags) {
  /// Servers first, then by segment and name.
  static final Comparator<Member> ORDER =
      Comparator.comparing((Member member) -> !member.type().equals("server"))
          .thenComparing(Member::segment)
          .thenComparing(Member::name);

  static final List<String> STATUSES = List.of("none", "alive", "leaving", "left", "failed");

  /// Replaces the status of a member that has the tag of a graceful restart.
  static final String RESTARTING = "restarting";

  static Member of(JsonObject json) {
    String host = json.text("Addr");
    String bare = host.indexOf(':') >= 0 ? "[" + host + "]" : host;
    int status = (int) json.number("Status");
    String name = status >= 0 && status < STATUSES.size() ? STATUSES.get(status) : "unknown";
    return new Member(
        json.text("Name"),
        bare + ":" + json.text("Port"),
        json.object("Tags").text("restart_until").isEmpty() ? name : RESTARTING,
        json.object("Tags"));
  }

  JsonObject json() {
    return new JsonObject()
        .put("Name", name)
        .put("Address", address)
        .put("Status", status)
        .put("Type", type())
        .put("Build", build())
        .put("Datacenter", tag("dc"))
        .put("Tags", tags);
  }

  String tag(String name) {
    return tags.text(name);
  }

  String type() {
    return switch (tag("role")) {
      case "consul" -> "server";
      case "node" -> "client";
      default -> "unknown";
    };
  }

  /// The version, without the revision.
  String build() {
    String build = tag("build");
    int colon = build.indexOf(':');
    return colon < 0 ? build : build.substring(0, colon);
  }

  String segment() {
    return switch (tag("role")) {
      case "consul" -> "<all>";
      case "node" -> tag("segment").isEmpty() ? "<default>" : tag("segment");
      default -> "";
    };
  }

  /// All tags as `name=value`, sorted by name.
  String allTags() {
    return String.join(",", tags.sortedNames().stream().map(it -> it + "=" + tag(it)).toList());
  }
}
