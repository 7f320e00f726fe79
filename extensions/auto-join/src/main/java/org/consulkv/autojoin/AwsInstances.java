package org.consulkv.autojoin;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.consulkv.base.text.XmlElement;
import org.consulkv.config.cluster.AutoJoinEntry;
import org.consulkv.ports.Clock;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/// Lists the addresses of the running EC2 instances or ECS tasks with a tag (`provider=aws`).
final class AwsInstances {
  private static final int MAX_PAGES = 100;

  private final AutoJoinEntry entry;
  private final AwsApi api;

  AwsInstances(AutoJoinEntry entry, Environment environment, Clock clock) throws IOException {
    this.entry = entry;
    api = new AwsApi(entry, environment, clock);
  }

  List<String> addresses() throws IOException {
    List<String> all = entry.get("service").equals("ecs") ? ofTasks() : ofInstances();
    return all.stream().filter(address -> !address.isEmpty()).toList();
  }

  private List<String> ofInstances() throws IOException {
    Map<String, String> form = new TreeMap<>();
    form.put("Action", "DescribeInstances");
    form.put("Version", "2016-11-15");
    form.put("Filter.1.Name", "tag:" + entry.get("tag_key"));
    form.put("Filter.1.Value.1", entry.get("tag_value"));
    form.put("Filter.2.Name", "instance-state-name");
    form.put("Filter.2.Value.1", "running");
    form.put("MaxResults", "500");
    List<String> addresses = new ArrayList<>();
    for (int page = 0; page < MAX_PAGES; page++) {
      XmlElement answer = api.ec2(form);
      for (XmlElement instance : answer.all("reservationSet", "item", "instancesSet", "item")) {
        addresses.add(address(instance));
      }
      if (answer.text("nextToken").isEmpty()) {
        break;
      }
      form.put("NextToken", answer.text("nextToken"));
    }
    return addresses;
  }

  private String address(XmlElement instance) {
    return switch (entry.get("addr_type")) {
      case "public_v4" -> instance.text("ipAddress");
      case "public_v6" ->
          instance.text("networkInterfaceSet", "item", "ipv6AddressesSet", "item", "ipv6Address");
      default -> instance.text("privateIpAddress");
    };
  }

  private List<String> ofTasks() throws IOException {
    List<String> clusters =
        entry.get("ecs_cluster").isEmpty()
            ? list("ListClusters", object(), "clusterArns")
            : List.of(entry.get("ecs_cluster"));
    List<String> addresses = new ArrayList<>();
    for (String cluster : clusters) {
      ObjectNode query = object().put("cluster", cluster).put("desiredStatus", "RUNNING");
      if (!entry.get("ecs_family").isEmpty()) {
        query.put("family", entry.get("ecs_family"));
      }
      List<String> tasks = list("ListTasks", query, "taskArns");
      for (int from = 0; from < tasks.size(); from += 100) { // the limit of DescribeTasks
        ObjectNode request = object().put("cluster", cluster);
        request.putArray("include").add("TAGS");
        tasks.stream().skip(from).limit(100).forEach(request.putArray("tasks")::add);
        PlatformRequest.json(api.ecs("DescribeTasks", request.toString()))
            .path("tasks")
            .valueStream()
            .filter(this::hasTag)
            .flatMap(AwsInstances::addressOfTask)
            .forEach(addresses::add);
      }
    }
    return addresses;
  }

  private boolean hasTag(JsonNode task) {
    return task.path("tags")
        .valueStream()
        .anyMatch(tag ->
            tag.path("key").asString("").equals(entry.get("tag_key"))
                && tag.path("value").asString("").equals(entry.get("tag_value")));
  }

  private static Stream<String> addressOfTask(JsonNode task) {
    return task.path("attachments")
        .valueStream()
        .flatMap(attachment -> attachment.path("details").valueStream())
        .filter(detail -> detail.path("name").asString("").equals("privateIPv4Address"))
        .map(detail -> detail.path("value").asString(""))
        .limit(1);
  }

  private List<String> list(String action, ObjectNode request, String field) throws IOException {
    List<String> all = new ArrayList<>();
    for (int page = 0; page < MAX_PAGES; page++) {
      JsonNode answer = PlatformRequest.json(api.ecs(action, request.toString()));
      answer.path(field).forEach(name -> all.add(name.asString("")));
      String next = answer.path("nextToken").asString("");
      if (next.isEmpty()) {
        break;
      }
      request.put("nextToken", next);
    }
    return all;
  }

  private static ObjectNode object() {
    return JsonNodeFactory.instance.objectNode();
  }
}
