package org.consulkv.http;

import org.consulkv.http.read.ReadHandler;
import org.consulkv.http.route.Routes;
import org.consulkv.runtime.Extension;

/// An extension that has routes.
public interface ApiExtension extends Extension {
  /// Adds the routes after those of the core. It is called after [#start], on an event loop, at the
  /// first request that needs the whole table, so it must not wait for anything.
  void addRoutes(Routes routes, ReadHandler reading);
}
