package org.consulkv.spring;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.consulkv.client.ConsulClient;
import org.consulkv.client.ConsulException;
import org.consulkv.client.KvEntry;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.cloud.context.refresh.ContextRefresher;
import org.springframework.cloud.context.scope.refresh.RefreshScope;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.core.Ordered;
import org.springframework.core.env.MutablePropertySources;

/// Applies changed keys to the running application, as a whole or not at all.
///
/// One watch covers all imports, so a transaction is one state. Each state takes these steps:
///
/// 1. It is parsed, and tried by the [ConfigValidator]. A failure leaves the application untouched.
/// 2. It replaces the property sources. One `EnvironmentChangeEvent` makes Spring Cloud bind the
///    `@ConfigurationProperties` beans again, and the `@RefreshScope` beans are created again.
/// 3. If a bean fails in step 2 for a reason that no trial shows, such as its `@PostConstruct`
///    method, step 2 is repeated with the previous state.
///
/// A refused state is thrown to the watch, which logs it and does not save it. So the state
/// directory only ever has a configuration with which the application has run.
///
/// Threading: the watch calls it on one thread. A refresh holds the lock of Spring Cloud's
/// `ContextRefresher`, so it never overlaps one through `/actuator/refresh`.
final class ConfigRefresher
    implements SmartLifecycle, ApplicationListener<EnvironmentChangeEvent>, Ordered {
  private static final System.Logger LOG = System.getLogger("org.consulkv.spring");

  private final ConfigurableApplicationContext context;
  private final MutablePropertySources sources;
  private volatile List<KeysPropertySource> accepted = List.of();
  private volatile @Nullable ConsulClient client;

  ConfigRefresher(ConfigurableApplicationContext context) {
    this.context = context;
    sources = context.getEnvironment().getPropertySources();
  }

  @Override
  public void start() {
    List<KeysPropertySource> watched =
        sources.stream()
            .filter(KeysPropertySource.class::isInstance)
            .map(KeysPropertySource.class::cast)
            .filter(source -> source.resource.isWatched)
            .toList();
    if (watched.isEmpty()) {
      return;
    }
    accepted = watched;
    ConsulClient started =
        watched.get(0).resource.client.builder().onError(ConfigRefresher::log).build();
    client = started;
    List<String> prefixes =
        watched.stream().flatMap(source -> source.resource.layout.prefixes().stream()).toList();
    List<KvEntry> loaded = watched.stream().flatMap(source -> source.entries.stream()).toList();
    started.kv().prefixes(prefixes).watch(loaded, this::changed);
  }

  @Override
  public void stop() {
    ConsulClient started = client;
    client = null;
    accepted = List.of();
    if (started != null) {
      started.close();
    }
  }

  @Override
  public boolean isRunning() {
    return client != null;
  }

  /// Spring Cloud's own refresh loads all imports again, without a trial. This puts the accepted
  /// state back before any bean is bound.
  @Override
  public void onApplicationEvent(EnvironmentChangeEvent event) {
    install();
  }

  @Override
  public int getOrder() {
    return HIGHEST_PRECEDENCE;
  }

  private void changed(List<KvEntry> entries) {
    ContextRefresher refresher = context.getBeanProvider(ContextRefresher.class).getIfUnique();
    Object lock = refresher == null ? this : refresher;
    synchronized (lock) {
      List<KeysPropertySource> previous = accepted;
      List<KeysPropertySource> next;
      try {
        next = previous.stream().map(it -> new KeysPropertySource(it.resource, entries)).toList();
      } catch (IllegalArgumentException e) {
        throw new Refused(String.valueOf(e.getMessage()));
      }
      Set<String> names = new TreeSet<>();
      for (int i = 0; i < next.size(); i++) {
        previous.get(i).differences(next.get(i)).forEach(names::add);
      }
      if (!names.isEmpty()) {
        change(previous, next, names);
      }
    }
  }

  private void change(
      List<KeysPropertySource> previous, List<KeysPropertySource> next, Set<String> names) {
    List<String> problems = new ConfigValidator(context).problems(next);
    if (!problems.isEmpty()) {
      throw new Refused(String.join("; ", problems) + " changed=" + names);
    }
    try {
      refresh(next, names);
    } catch (Throwable e) { // Kotlin throws checked exceptions, and a missing class an Error
      LOG.log(System.Logger.Level.DEBUG, "the refresh failed", e);
      refresh(previous, names);
      throw new Refused(ConfigValidator.describe(e) + " changed=" + names);
    }
    LOG.log(System.Logger.Level.INFO, "configuration refreshed changed=" + names);
  }

  private void refresh(List<KeysPropertySource> state, Set<String> names) {
    accepted = state;
    install();
    context.publishEvent(new EnvironmentChangeEvent(context, names));
    context.getBeanProvider(RefreshScope.class).forEach(RefreshScope::refreshAll);
    // Otherwise the next request would be the first to find that a bean cannot be created.
    for (String name : context.getBeanDefinitionNames()) {
      BeanDefinition definition = context.getBeanFactory().getBeanDefinition(name);
      if (ConfigValidator.REFRESH_SCOPE.equals(definition.getScope()) && !definition.isLazyInit()) {
        context.getBean(name);
      }
    }
  }

  private void install() {
    for (KeysPropertySource source : accepted) {
      if (sources.contains(source.getName())) {
        sources.replace(source.getName(), source);
      }
    }
  }

  private static void log(RuntimeException error) {
    LOG.log(
        System.Logger.Level.WARNING,
        "keeping the last good configuration: " + error.getMessage(),
        error instanceof Refused || error instanceof ConsulException ? null : error);
  }

  /// A state of the keys that the application cannot use.
  private static final class Refused extends RuntimeException {
    Refused(String reason) {
      super(reason);
    }
  }
}
