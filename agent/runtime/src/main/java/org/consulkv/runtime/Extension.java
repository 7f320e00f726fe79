package org.consulkv.runtime;

import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.consulkv.config.AgentConfig;
import org.consulkv.membership.AddressFinder;
import org.consulkv.ports.Clock;
import org.consulkv.ports.RandomSource;
import org.consulkv.ports.Timers;
import org.consulkv.runtime.diagnostics.ForeignMembers;
import org.consulkv.runtime.diagnostics.MonitoredCertificate;
import org.consulkv.runtime.server.ServerParts;
import org.consulkv.server.Server;

/// A feature that only some users need, such as the service mesh. It lives in `extensions/`, and an
/// agent works without it. The program that assembles an agent creates its extensions, and passes
/// them to [RunningAgent#start].
///
/// An extension that has routes implements `ApiExtension` of the module `http`, and one that has
/// commands also has a `CommandExtension` of the module `cli`. Its tables and log commands stay in
/// the module `state`, because every server must apply every command.
///
/// An object belongs to one agent. Every agent creates all extensions, so the constructor must do
/// nothing, and [#start] should load only the classes that the configuration asks for.
///
/// Threading: started and closed by the thread that runs the agent.
public interface Extension extends AutoCloseable {
  /// Those of [AgentConfig#extensionKeys] that this extension implements. An agent refuses to start
  /// with a key that none of its extensions has.
  default List<String> keys() {
    return List.of();
  }

  /// Validates the settings whose content only this extension understands. The program calls it
  /// whenever it has loaded a configuration, also for `consul validate`, so it needs no [#start].
  ///
  /// @throws org.consulkv.config.source.ConfigException if one is invalid
  default void check(AgentConfig config) {}

  /// Returns the finder for entries of `retry_join` that are not addresses, if this extension has
  /// one. Called before [#start], because an agent joins its cluster while it is being assembled.
  default Optional<AddressFinder> addressFinder(Clock clock) {
    return Optional.empty();
  }

  /// Called on a server before its port opens and its log starts. Use it only for what must be in
  /// place for the first connection or the first write; everything else belongs in [#start].
  ///
  /// @return receives the server before it accepts a write
  /// @throws org.consulkv.environment.AgentException if the agent must not start
  default Consumer<Server> prepareServer(ServerParts parts) {
    return _ -> {};
  }

  /// Adds operations, capabilities and tasks to an agent that is assembled, and does not serve
  /// clients yet. Extensions start in the order of their list.
  ///
  /// @throws org.consulkv.environment.AgentException if the agent must not start
  default void start(Agent agent, Clock clock, Timers timers, RandomSource random) {}

  /// Called after [#start], when a server has loaded its files; at once on a client agent.
  default void loaded() {}

  /// Returns findings for `consul doctor`, if this extension has any. Called on any thread.
  default Optional<ForeignMembers> foreignMembers() {
    return Optional.empty();
  }

  /// The certificates whose expiry the agent reports. Any thread may call it, also before [#start].
  default List<MonitoredCertificate> certificates() {
    return List.of();
  }

  /// Stops the tasks, before the agent's own components stop. Also called if the [#start] of any
  /// extension has failed. An earlier failure closes no extension, so the methods that are called
  /// before [#start] must start nothing.
  @Override
  default void close() {}
}
