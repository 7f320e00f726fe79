package org.consulkv.config.definition;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.consulkv.checks.CheckDefinition;
import org.consulkv.state.catalog.Service;
import org.consulkv.state.catalog.ServiceBuilder;
import org.jspecify.annotations.Nullable;

/// Reads the definition of a service.
public final class ServiceDefinitionReader {
  private static final CheckDefinition EMPTY_CHECK =
      CheckDefinition.builder().h2pingUseTls(true).build();

  private ServiceDefinitionReader() {}

  /// Reads a service without validating it, and fills in what it leaves out. Checks without any
  /// field are ignored.
  public static <E extends Exception> ServiceDefinition read(DefinitionFields<E> fields) throws E {
    List<DefinitionFields<E>> sidecars = sidecars(fields);
    return ServiceDefinition.completed(
        service(fields),
        fields.text("token"),
        checks(fields),
        sidecars.isEmpty() ? Optional.empty() : Optional.of(sidecar(sidecars.getFirst())),
        sidecars.size() > 1
            ? Optional.of("connect.sidecar_service can be given only once")
            : fieldError(fields));
  }

  private static <E extends Exception> Service service(DefinitionFields<E> fields) throws E {
    return new ServiceBuilder()
        .id(fields.text("id"))
        .name(fields.text("name"))
        .kind(fields.text("kind"))
        .tags(fields.texts("tags"))
        .address(fields.text("address"))
        .taggedAddresses(addresses(fields))
        .meta(fields.textMap("meta"))
        .port(fields.integer("port"))
        .socketPath(fields.text("socket_path"))
        .weights(weights(fields.object("weights")))
        .enableTagOverride(fields.flag("enable_tag_override"))
        .mesh(MeshDefinitionReader.read(fields))
        .build();
  }

  private static <E extends Exception> List<DefinitionFields<E>> sidecars(
      DefinitionFields<E> fields) throws E {
    DefinitionFields<E> connect = fields.object("connect");
    return connect == null ? List.of() : connect.blocks("sidecar_service");
  }

  private static <E extends Exception> Sidecar sidecar(DefinitionFields<E> fields) throws E {
    Optional<String> fieldError =
        !fields.text("id").isEmpty()
            ? Optional.of("ID cannot be set, it follows from the service")
            : sidecars(fields).isEmpty()
                ? fieldError(fields)
                : Optional.of("A SidecarService cannot have a nested SidecarService");
    return new Sidecar(service(fields), fields.text("token"), checks(fields), fieldError);
  }

  private static <E extends Exception> Optional<String> fieldError(DefinitionFields<E> fields)
      throws E {
    for (DefinitionFields<E> check : checkFields(fields)) {
      if (CheckDefinitionReader.hasInvalidStatus(check)) {
        return Optional.of("Status for checks must 'passing', 'warning', 'critical'");
      }
    }
    return Optional.empty();
  }

  private static <E extends Exception> List<CheckDefinition> checks(DefinitionFields<E> fields)
      throws E {
    List<CheckDefinition> checks = new ArrayList<>();
    for (DefinitionFields<E> check : checkFields(fields)) {
      CheckDefinition read = CheckDefinitionReader.read(check);
      if (!read.equals(EMPTY_CHECK)) {
        checks.add(read);
      }
    }
    return checks;
  }

  private static <E extends Exception> List<DefinitionFields<E>> checkFields(
      DefinitionFields<E> fields) throws E {
    List<DefinitionFields<E>> all = new ArrayList<>(fields.blocks("check"));
    all.addAll(fields.objects("checks"));
    return all;
  }

  private static <E extends Exception> @Nullable Map<String, Service.Address> addresses(
      DefinitionFields<E> fields) throws E {
    Map<String, Service.Address> addresses = new LinkedHashMap<>();
    for (Map.Entry<String, DefinitionFields<E>> entry :
        fields.objectMap("tagged_addresses").entrySet()) {
      DefinitionFields<E> address = entry.getValue();
      addresses.put(
          entry.getKey(), new Service.Address(address.text("address"), address.integer("port")));
    }
    return addresses.isEmpty() ? null : addresses;
  }

  private static <E extends Exception> Service.Weights weights(@Nullable DefinitionFields<E> fields)
      throws E {
    return fields == null
        ? Service.Weights.EQUAL
        : new Service.Weights(
            fields.has("passing") ? fields.integer("passing") : fields.omittedWeight(),
            fields.has("warning") ? fields.integer("warning") : fields.omittedWeight());
  }
}
