package org.consulkv.config.definition;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.consulkv.checks.definition.CheckDefinition;
import org.consulkv.config.definition.Sidecar.SidecarPorts;
import org.consulkv.config.source.ConfigException;
import org.consulkv.config.source.ConfigValues;
import org.consulkv.config.source.Settings;
import org.consulkv.server.format.json.FieldSource;
import org.consulkv.server.format.json.JsonDecodeException;
import org.consulkv.server.format.json.JsonType;

/// Builds the services and checks that the configuration defines.
public final class DefinitionBuilder {
  private final ConfigValues values;

  public DefinitionBuilder(ConfigValues values) {
    this.values = values;
  }

  public Definitions build() {
    List<ServiceDefinition> services = new ArrayList<>();
    for (Settings block : all("service", "services")) {
      services.add(service(new SettingsFields(block)));
    }
    List<CheckDefinition> checks = new ArrayList<>();
    for (Settings block : all("check", "checks")) {
      checks.add(check(new SettingsFields(block)));
    }
    return new Definitions(services, checks, sidecarPorts());
  }

  private SidecarPorts sidecarPorts() {
    int min = values.integer("ports.sidecar_min_port");
    int max = values.integer("ports.sidecar_max_port");
    if (min < 0 || max > 65_535 || min > max) {
      throw new ConfigException(
          "ports.sidecar_min_port and ports.sidecar_max_port cannot be "
              + min
              + " and "
              + max
              + ". They must be a range of ports");
    }
    return new SidecarPorts(min, max);
  }

  private List<Settings> all(String singular, String plural) {
    List<Settings> all = new ArrayList<>(values.blocks(singular));
    all.addAll(values.blocks(plural));
    return all;
  }

  private static ServiceDefinition service(SettingsFields fields) {
    ServiceDefinition service = read(ServiceDefinitionReader::read, fields);
    service
        .fault()
        .ifPresent(fault -> {
          throw new ConfigException("service \"" + service.service().id() + "\": " + fault);
        });
    return service;
  }

  private static CheckDefinition check(SettingsFields fields) {
    CheckDefinition read = read(CheckJson.DEFINITION::read, fields);
    CheckDefinition check = read.withDefaultId();
    String fault =
        check.id().isEmpty()
            ? "Missing check name"
            : read.status() == null && !fields.text("status").isEmpty()
                ? "Bad check status"
                : check.fault().orElse("");
    if (!fault.isEmpty()) {
      throw new ConfigException("check \"" + check.id() + "\": " + fault);
    }
    return check;
  }

  private static <T> T read(JsonType.Decoder<FieldSource, T> reader, SettingsFields fields) {
    try {
      return Objects.requireNonNull(reader.decode(fields));
    } catch (JsonDecodeException e) {
      throw new ConfigException("invalid definition: " + e.getMessage());
    }
  }
}
