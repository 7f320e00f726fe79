package org.consulkv.login;

import org.consulkv.http.ApiExtension;
import org.consulkv.http.read.ReadHandler;
import org.consulkv.http.route.Routes;
import org.consulkv.login.routes.AuthMethodRoutes;
import org.consulkv.login.routes.LoginRoutes;
import org.consulkv.login.server.AuthMethods;
import org.consulkv.ports.Clock;
import org.consulkv.ports.RandomSource;
import org.consulkv.ports.Timers;
import org.consulkv.runtime.Agent;

/// Adds auth methods, binding rules and logins to an agent.
public final class LoginExtension implements ApiExtension {
  @Override
  public void start(Agent agent, Clock clock, Timers timers, RandomSource random) {
    agent.server().ifPresent(it -> it.provide(AuthMethods.class, new AuthMethods(clock, random)));
  }

  @Override
  public void addRoutes(Routes routes, ReadHandler reading) {
    new AuthMethodRoutes(reading).addTo(routes);
    LoginRoutes.addTo(routes);
  }
}
