package org.consulkv.environment.process;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import org.consulkv.telemetry.unix.UnixDatagram;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Notifies systemd of the agent's state, if systemd started it with `Type=notify` or
/// `notify-reload`. Each state is one datagram to the socket in `NOTIFY_SOCKET`, see sd_notify(3).
///
/// The agent is ready without a leader. Otherwise the first of three servers would never become
/// ready while an operator waits to start the second.
///
/// Threading: immutable.
public final class SystemdNotifier {
  private static final Logger LOG = LoggerFactory.getLogger("agent");

  private static final long NANOS_PER_MICRO = 1000;

  private final Optional<String> socket;

  private SystemdNotifier(Optional<String> socket) {
    this.socket = socket;
  }

  /// @param environment of this process
  public static SystemdNotifier of(Map<String, String> environment) {
    return new SystemdNotifier(
        Optional.ofNullable(environment.get("NOTIFY_SOCKET")).filter(name -> !name.isEmpty()));
  }

  /// The agent accepts requests.
  public void ready() {
    notifySystemd("READY=1");
  }

  /// The agent reloads its configuration. [#ready] must follow, even if the reload fails.
  public void reloading() {
    notifySystemd("RELOADING=1\nMONOTONIC_USEC=" + System.nanoTime() / NANOS_PER_MICRO);
  }

  public void stopping() {
    notifySystemd("STOPPING=1");
  }

  private void notifySystemd(String state) {
    socket.ifPresent(name -> {
      try {
        UnixDatagram.send(name, state.getBytes(UTF_8));
      } catch (IOException e) {
        LOG.atWarn()
            .addKeyValue("state", state)
            .addKeyValue("error", e.getMessage())
            .log("failed to notify systemd");
      }
    });
  }
}
