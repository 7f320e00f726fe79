package org.consulkv.http.cluster.doctor;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.util.List;

/// A JSON object that the API has returned. Missing fields and null are read as empty or zero.
record Fact(JsonNode json) {
  static final Fact NONE = new Fact(MissingNode.getInstance());

  String text(String name) {
    return json.path(name).asText("");
  }

  long number(String name) {
    return json.path(name).asLong();
  }

  boolean isTrue(String name) {
    return json.path(name).asBoolean();
  }

  Fact object(String name) {
    return new Fact(json.path(name));
  }

  List<String> texts(String name) {
    return json.path(name).valueStream().map(JsonNode::asText).toList();
  }

  List<Fact> objects(String name) {
    return object(name).elements();
  }

  List<Fact> elements() {
    return json.valueStream().map(Fact::new).toList();
  }
}
