package org.consulkv.simulator.workload.overload;

import org.consulkv.simulator.http.Request;
import org.consulkv.simulator.workload.Caller;

/// Something that a program takes with an ordinary write, and gives up with one that has priority.
///
/// @param read its response contains `mark` while the program has the thing
public record Possession(Request take, Request giveUp, String read, String mark) {
  private static final String NODE = "\"Node\": \"bystanders\", \"Address\": \"10.1.0.3\"";

  /// The ways to take and give up.
  public enum Kind {
    INSTANCE,
    TRANSACTION,
    CHECK,
    MAINTENANCE,
    AGENTLESS,
    AGENTLESS_MAINTENANCE,
    LOCK
  }

  /// Prepares the data of one that is not taken yet. Blocks in virtual time.
  public static Possession of(Kind kind, Caller owner) {
    String name = "bystander-" + owner.name() + "-" + kind;
    String passing = "/v1/health/service/" + name + "?passing";
    String service =
        "{%s, \"Service\": {\"Service\": \"%s\", \"ID\": \"%<s\"}".formatted(NODE, name);
    Request register = Request.put("/v1/catalog/register", service + "}");
    Request agentless =
        Request.put(
            "/v1/agent/service/register?agentless",
            "{\"Name\": \"%s\", \"Check\": {\"TTL\": \"1h\", \"Status\": \"passing\"}}"
                .formatted(name));
    owner.require(Request.put("/v1/catalog/register", "{" + NODE + "}"));
    return switch (kind) {
      case INSTANCE -> {
        String body = "{%s, \"ServiceID\": \"%s\"}".formatted(NODE, name);
        yield new Possession(register, Request.put("/v1/catalog/deregister", body), passing, name);
      }
      case TRANSACTION -> {
        String body =
            "[{\"Service\": {\"Verb\": \"delete\", \"Node\": \"bystanders\", \"Service\": {\"ID\":"
                + " \"%s\", \"Service\": \"%<s\"}}}]".formatted(name);
        yield new Possession(register, Request.put("/v1/txn", body), passing, name);
      }
      case CHECK -> {
        String body =
            service
                + ", \"Check\": {\"Name\": \"%s\", \"ServiceID\": \"%<s\", \"Status\": \"%s\"}}";
        Request fail = Request.put("/v1/catalog/register", body.formatted(name, "critical"));
        owner.require(fail);
        yield new Possession(
            Request.put("/v1/catalog/register", body.formatted(name, "passing")),
            fail,
            passing,
            name);
      }
      case MAINTENANCE -> {
        owner.require(register);
        yield maintained("/v1/catalog/maintenance/bystanders?service=" + name, passing, name);
      }
      case AGENTLESS -> {
        Request leave = Request.put("/v1/agent/service/deregister/" + name + "?agentless", "");
        owner.require(agentless);
        yield new Possession(agentless, leave, passing, name);
      }
      case AGENTLESS_MAINTENANCE -> {
        owner.require(agentless);
        yield maintained("/v1/agent/service/maintenance/" + name + "?agentless", passing, name);
      }
      case LOCK -> {
        Request create = Request.put("/v1/session/create", "{" + NODE + ", \"NodeChecks\": []}");
        String session = owner.require(create).json().path("ID").asString();
        String key = "/v1/kv/bystander/" + name;
        yield new Possession(
            Request.put(key + "?acquire=" + session, ""),
            Request.put(key + "?release=" + session, ""),
            key,
            session);
      }
    };
  }

  private static Possession maintained(String target, String read, String mark) {
    return new Possession(
        Request.put(target + "&enable=false", ""),
        Request.put(target + "&enable=true", ""),
        read,
        mark);
  }

  /// Blocks in virtual time.
  public boolean isTaken(Caller owner) {
    return owner.retry(Request.get(read)).text().contains(mark);
  }
}
