package org.consulkv.spring;

import org.springframework.cloud.client.discovery.event.HeartbeatEvent;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.event.GenericApplicationListenerAdapter;
import org.springframework.context.support.AbstractApplicationContext;
import org.springframework.core.ResolvableType;

/// The changes for which an application needs a [HeartbeatEvent]. Most applications have no
/// listener, and thousands of them must not follow every instance of the datacenter.
enum HeartbeatDemand {
  /// The events are switched off.
  NONE,

  /// Changes of the routes of Gateway's locator, once the services have been listed.
  SERVICES,

  /// Changes of any instance.
  INSTANCES;

  /// Call it after the refresh of the context, which registers the listeners.
  static HeartbeatDemand of(ApplicationContext context) {
    Boolean enabled =
        StarterSettings.properties(context.getEnvironment()).discovery().heartbeatEvents();
    if (enabled != null) {
      return enabled ? INSTANCES : NONE;
    }
    return hasListener(context) ? INSTANCES : SERVICES;
  }

  private static boolean hasListener(ApplicationContext context) {
    // The context lists a lazy bean as a listener only after its first event.
    ResolvableType type =
        ResolvableType.forClassWithGenerics(ApplicationListener.class, HeartbeatEvent.class);
    return context.getBeanNamesForType(type, true, false).length > 0
        || (context instanceof AbstractApplicationContext running
            && running.getApplicationListeners().stream().anyMatch(HeartbeatDemand::isListener));
  }

  /// Listeners for all events do not count, because many libraries have one. A lambda of the
  /// application does, because its type of event is unknown.
  private static boolean isListener(ApplicationListener<?> listener) {
    Class<?> type = listener.getClass();
    if (type.isSynthetic()) {
      return !type.getName().startsWith("org.springframework.")
          && !type.getPackageName().equals(HeartbeatDemand.class.getPackageName());
    }
    var adapter = new GenericApplicationListenerAdapter(listener);
    return adapter.supportsEventType(HeartbeatEvent.class)
        && !adapter.supportsEventType(ApplicationEvent.class);
  }
}
