package org.consulkv.spring;

import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.cloud.context.properties.ConfigurationPropertiesRebinder;
import org.springframework.cloud.context.scope.refresh.RefreshScope;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.util.ReflectionUtils;

/// Passes a changed environment to the beans.
///
/// Spring Cloud would bind every `@ConfigurationProperties` bean again, and one that does not
/// tolerate that would fail every change. It does so only for an event whose source is the context.
/// So this class publishes the event with the environment as its source, and binds only the beans
/// that the change affects.
///
/// Threading: the caller serializes changes.
final class BeanRefresher {
  private final ConfigurableApplicationContext context;
  private final ConfigurableListableBeanFactory beans;

  /// The `@RefreshScope` beans, except lazy ones that the application has never used.
  private final Set<String> inUse = new LinkedHashSet<>();

  BeanRefresher(ConfigurableApplicationContext context) {
    this.context = context;
    beans = context.getBeanFactory();
  }

  /// A difference between two environments.
  ///
  /// @param names those of the properties that differ
  /// @param beans those of the `@ConfigurationProperties` beans that use them
  /// @param formerValues what these beans have before the change
  record Change(Set<String> names, Set<String> beans, BeanValues formerValues) {}

  Change change(Set<String> names, ConfigurableEnvironment before, ConfigurableEnvironment after) {
    List<ConfigurationPropertyName> properties = new ArrayList<>();
    names.forEach(name -> properties.add(ConfigurationPropertyName.adapt(name, '.')));
    for (PropertySource<?> source : after.getPropertySources()) {
      if (source instanceof EnumerablePropertySource<?> listed) {
        char separator = source instanceof SystemEnvironmentPropertySource ? '_' : '.';
        for (String name : listed.getPropertyNames()) {
          if (differs(() -> source.getProperty(name), before, after)) {
            properties.add(ConfigurationPropertyName.adapt(name, separator));
          }
        }
      }
    }
    Set<String> affected = new LinkedHashSet<>();
    context
        .getBeanProvider(ConfigurationPropertiesRebinder.class)
        .ifUnique(rebinder -> {
          for (String bean : rebinder.getBeanNames()) {
            if ((binds(bean, properties) || injectsChangedValue(bean, before, after))
                && isRebindable(bean, rebinder)) {
              affected.add(bean);
            }
          }
        });
    var formerValues = new BeanValues();
    for (String bean : affected) {
      ConfigurationPropertyName prefix = prefix(bean);
      properties.stream()
          .filter(prefix::isAncestorOf)
          .forEach(name ->
              formerValues.record(beans.getBean(bean), name.subName(prefix.getNumberOfElements())));
    }
    return new Change(names, affected, formerValues);
  }

  /// Binds the affected beans, notifies the listeners, and creates the `@RefreshScope` beans again.
  /// It passes on whatever they throw.
  void refresh(Change change) {
    context
        .getBeanProvider(ConfigurationPropertiesRebinder.class)
        .ifUnique(rebinder -> {
          // Actuator's health is DOWN while a bean has an error.
          rebinder.getErrors().keySet().removeAll(change.beans());
          change.beans().forEach(rebinder::rebind);
        });
    context.publishEvent(new EnvironmentChangeEvent(context.getEnvironment(), change.names()));
    context.getBeanProvider(RefreshScope.class).forEach(this::recreate);
  }

  /// Creates the beans at once. Otherwise the next request would be the first to find that one
  /// cannot be created.
  private void recreate(RefreshScope scope) {
    for (String name : context.getBeanDefinitionNames()) {
      BeanDefinition definition = beans.getBeanDefinition(name);
      // Only destroying a lazy bean shows whether it exists.
      if (ConfigValidator.REFRESH_SCOPE.equals(definition.getScope())
          && !inUse.contains(name)
          && (!definition.isLazyInit() || scope.refresh(name))) {
        inUse.add(name);
      }
    }
    scope.refreshAll();
    inUse.forEach(context::getBean);
  }

  /// Spring Cloud checks only the class of the instance, and fails if a library has wrapped that.
  private boolean isRebindable(String name, ConfigurationPropertiesRebinder rebinder) {
    Method factory =
        beans.containsBeanDefinition(name)
                && beans.getMergedBeanDefinition(name) instanceof RootBeanDefinition definition
            ? definition.getResolvedFactoryMethod()
            : null;
    if (factory == null) {
      return true;
    }
    Object bean = beans.getBean(name);
    return !rebinder.getNeverRefreshable().contains(factory.getReturnType().getName())
        && (AopUtils.isAopProxy(bean) || factory.getReturnType().isInstance(bean));
  }

  private boolean binds(String bean, List<ConfigurationPropertyName> properties) {
    ConfigurationPropertyName prefix = prefix(bean);
    return properties.stream().anyMatch(name -> prefix.equals(name) || prefix.isAncestorOf(name));
  }

  private ConfigurationPropertyName prefix(String bean) {
    ConfigurationProperties annotation =
        beans.findAnnotationOnBean(bean, ConfigurationProperties.class, false);
    return ConfigurationPropertyName.of(annotation == null ? "" : annotation.prefix());
  }

  private boolean injectsChangedValue(
      String bean, ConfigurableEnvironment before, ConfigurableEnvironment after) {
    List<AnnotatedElement> members = new ArrayList<>();
    Class<?> type = beans.getType(bean, false);
    if (type != null) {
      ReflectionUtils.doWithFields(type, members::add);
      ReflectionUtils.doWithMethods(type, members::add);
    }
    return members.stream()
        .map(member -> member.getAnnotation(Value.class))
        .anyMatch(value -> value != null && differs(value::value, before, after));
  }

  /// Whether a value has placeholders, and they give different texts.
  private static boolean differs(
      Supplier<@Nullable Object> value,
      ConfigurableEnvironment before,
      ConfigurableEnvironment after) {
    try {
      return value.get() instanceof String text
          && text.contains("${")
          && !before.resolvePlaceholders(text).equals(after.resolvePlaceholders(text));
    } catch (RuntimeException unreadable) {
      return true; // binding reports it, if a bean uses it
    }
  }
}
