package org.consulkv.cli;

import static org.consulkv.cli.CommandGroups.entry;
import static org.consulkv.cli.CommandGroups.group;

import org.consulkv.cli.command.CommandGroup;
import org.jspecify.annotations.Nullable;

/// Commands of the service mesh that have subcommands.
final class ConnectGroups {
  private ConnectGroups() {}

  static @Nullable CommandGroup find(String name) {
    return switch (name) {
      case "intention" ->
          group(
              name,
              "Allows and denies connections between services.",
              entry("check", "Checks whether a connection is allowed"),
              entry("create", "Allows or denies a connection"),
              entry("delete", "Deletes an intention"),
              entry("get", "Prints an intention"),
              entry("list", "Lists all intentions"),
              entry("match", "Lists the intentions for a name"));
      case "connect" ->
          group(
              name,
              "Manages the service mesh.",
              entry("ca", "Manages its certificate authority"),
              entry("envoy", "Runs Envoy as a proxy (not available)"),
              entry("expose", "Exposes a service through an ingress gateway (not available)"),
              entry("proxy", "Runs the built-in proxy (not available)"),
              entry("redirect-traffic", "Redirects a host's traffic to a proxy (not available)"));
      case "connect ca" ->
          group(
              name,
              "Manages the certificate authority of the service mesh.",
              entry("get-config", "Prints its configuration"),
              entry("set-config", "Changes its configuration"));
      default -> null;
    };
  }
}
