package org.consulkv.http.cluster.doctor;

import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/// A JSON object that the API has returned. Missing fields and null are read as empty or zero.
record Fact(JsonNode json) {
  static final Fact NONE = new Fact(MissingNode.getInstance());

  String text(String name) {
    return json.path(name).asString("");
  }

  long number(String name) {
    return json.path(name).asLong(0);
  }

  boolean isTrue(String name) {
    return json.path(name).asBoolean(false);
  }

  Fact object(String name) {
    return new Fact(json.path(name));
  }

  List<String> texts(String name) {
    return json.path(name).valueStream().map(it -> it.asString("")).toList();
  }

  List<Fact> objects(String name) {
    return object(name).elements();
  }

  List<Fact> elements() {
    return json.valueStream().map(Fact::new).toList();
  }
}
