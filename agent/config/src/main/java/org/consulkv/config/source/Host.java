package org.consulkv.config.source;

import java.util.List;
import org.consulkv.config.address.AddressException;
import org.consulkv.config.address.AddressTemplate;
import org.consulkv.config.address.InterfaceAddress;
import org.consulkv.config.address.NetworkInterfaces;
import org.consulkv.net.MachineName;
import org.jspecify.annotations.Nullable;

/// The machine for which a configuration is built. It lists the network interfaces at most once, so
/// the same settings always result in the same addresses.
///
/// Threading: thread-safe; its own lock guards the list.
public final class Host {
  private final String name;
  private final boolean starting;
  private final NetworkInterfaces interfaces;
  private @Nullable List<InterfaceAddress> addresses;

  public Host(String name, boolean starting, NetworkInterfaces interfaces) {
    this.name = name;
    this.starting = starting;
    this.interfaces = interfaces;
  }

  public static Host thisMachine() {
    return new Host(MachineName.VALUE, true, NetworkInterfaces.ofThisMachine());
  }

  /// Has no interfaces, because `consul validate` must not depend on the machine that it runs on.
  public static Host forValidation() {
    return new Host(MachineName.VALUE, false, List::of);
  }

  public String name() {
    return name;
  }

  /// Whether an agent starts here, and so needs the machine's addresses.
  public boolean starting() {
    return starting;
  }

  /// Returns the text of a key with its address templates evaluated.
  String evaluate(String path, String text) {
    try {
      return new AddressTemplate(this::addresses).evaluate(text);
    } catch (AddressException e) {
      throw new ConfigException(path + ": " + e.getMessage());
    }
  }

  /// Like [#evaluate], for addresses that are separated by spaces.
  public List<String> evaluateList(String path, String text) {
    String all = evaluate(path, text);
    return all.isBlank() ? List.of() : List.of(all.strip().split("\\s+", -1));
  }

  /// Like [#evaluateList], for a key that requires an address. A validation checks a template, and
  /// takes an address from the ranges for documentation as its result.
  public List<String> evaluateRequired(String path, String text) {
    List<String> all = evaluateList(path, text);
    if (!starting && text.contains("{{")) {
      return List.of(path.endsWith("ipv6") ? "2001:db8::1" : "192.0.2.1");
    }
    if (all.isEmpty()) {
      throw new ConfigException(path + ": no addresses found for \"" + text + "\"");
    }
    return all;
  }

  private synchronized List<InterfaceAddress> addresses() {
    if (addresses == null) {
      addresses = List.copyOf(interfaces.all());
    }
    return addresses;
  }
}
