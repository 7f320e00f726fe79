package org.consulkv.telemetry.log;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.Configurator;
import ch.qos.logback.core.spi.ContextAwareBase;

/// Prevents Logback from searching for configuration files, which is slow and would let a file on
/// the class path change an agent. [AgentLog] configures Logback; nothing is logged before that.
///
/// The module `app` registers this service, so that it does not affect applications that embed an
/// agent.
public final class NoConfigFileConfigurator extends ContextAwareBase implements Configurator {
  @Override
  public ExecutionStatus configure(LoggerContext context) {
    context.getLogger(Logger.ROOT_LOGGER_NAME).setLevel(Level.OFF);
    return ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY;
  }
}
