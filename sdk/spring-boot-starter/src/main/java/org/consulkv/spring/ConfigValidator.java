package org.consulkv.spring;

import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Executable;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.beans.BeanUtils;
import org.springframework.beans.factory.BeanCreationException;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.ConfigurationPropertiesBindingPostProcessor;
import org.springframework.boot.context.properties.ConstructorBound;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.BindMethod;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.validation.BindValidationException;
import org.springframework.boot.logging.LogLevel;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.MethodParameter;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.convert.TypeDescriptor;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;
import org.springframework.validation.FieldError;

/// Tries a configuration before the application sees it.
///
/// Spring Cloud binds a changed environment to the live beans, so an invalid value would leave them
/// half changed. This class binds a new instance of each `@ConfigurationProperties` bean instead,
/// in a scratch context that has the new properties and the application's converters and
/// validators. It also converts the `@Value` parameters and fields of `@RefreshScope` beans.
///
/// A new instance lacks what a `@Bean` method has set in the real one, and may be invalid for that
/// reason alone. So a problem counts only if the current configuration does not have it too.
///
/// Threading: stateless.
final class ConfigValidator {
  static final String REFRESH_SCOPE = "refresh";

  private final ConfigurableListableBeanFactory beans;

  ConfigValidator(ConfigurableApplicationContext context) {
    beans = context.getBeanFactory();
  }

  /// Returns the problems that the candidate has, and the current environment has not.
  List<String> problems(ConfigurableEnvironment candidate, ConfigurableEnvironment current) {
    Map<String, String> problems = bindAll(candidate);
    if (!problems.isEmpty()) {
      problems.entrySet().removeAll(bindAll(current).entrySet());
    }
    return List.copyOf(problems.values());
  }

  /// Describes a failure without the rejected value, which may be a secret.
  static String describe(Throwable failure) {
    Throwable root = NestedExceptionUtils.getMostSpecificCause(failure);
    if (root instanceof BindValidationException invalid) {
      return invalid.getValidationErrors().getAllErrors().stream()
          .map(error ->
              error.getObjectName()
                  + (error instanceof FieldError field ? "." + field.getField() : "")
                  + ": "
                  + Objects.requireNonNullElse(error.getDefaultMessage(), "not valid"))
          .sorted()
          .collect(Collectors.joining(", "));
    }
    String what = "the refresh failed";
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof BindException binding) {
        what = "cannot bind " + binding.getName() + " to " + binding.getTarget().getType();
      } else if (cause instanceof BeanCreationException creation) {
        what = "cannot create the bean " + creation.getBeanName();
      }
    }
    return what + " (" + root.getClass().getSimpleName() + ")";
  }

  /// Returns the problems by the bean or the expression that has them.
  private Map<String, String> bindAll(ConfigurableEnvironment environment) {
    Map<String, String> problems = new TreeMap<>();
    try {
      // A refresh ignores an unknown level, but a start does not.
      Binder.get(environment).bind("logging.level", Bindable.mapOf(String.class, LogLevel.class));
    } catch (BindException e) {
      problems.put("logging.level", describe(e));
    }
    try (GenericApplicationContext scratch = scratchContext(environment)) {
      for (String name : beans.getBeanDefinitionNames()) {
        if (!(beans.getMergedBeanDefinition(name) instanceof RootBeanDefinition definition)
            || definition.isAbstract()
            || beans.containsBeanDefinition(ScopedProxyUtils.getTargetBeanName(name))) {
          continue;
        }
        Class<?> found = beans.getType(name, false);
        if (found == null) {
          continue;
        }
        Class<?> type = ClassUtils.getUserClass(found);
        if (beans.findAnnotationOnBean(name, ConfigurationProperties.class, false) != null) {
          try {
            bind(scratch, name, definition, type);
          } catch (RuntimeException e) {
            problems.put(name, describe(e));
          }
        }
        if (REFRESH_SCOPE.equals(definition.getScope())) {
          convertValues(scratch.getEnvironment(), definition, type, problems);
        }
      }
    }
    return problems;
  }

  /// Its parent is only the bean factory, so its events do not reach the application.
  private GenericApplicationContext scratchContext(ConfigurableEnvironment environment) {
    var scratch = new GenericApplicationContext();
    scratch.setEnvironment(environment);
    scratch.setClassLoader(beans.getBeanClassLoader());
    scratch.getBeanFactory().setParentBeanFactory(beans);
    scratch.getBeanFactory().setConversionService(beans.getConversionService());
    ConfigurationPropertiesBindingPostProcessor.register(scratch);
    scratch.refresh();
    return scratch;
  }

  /// Skips a mutable bean without a default constructor: creating one could have side effects.
  private static void bind(
      GenericApplicationContext scratch, String name, RootBeanDefinition original, Class<?> type) {
    if (original.getAttribute(BindMethod.class.getName()) == BindMethod.VALUE_OBJECT) {
      ConstructorBound.from(scratch.getBeanFactory(), name, type);
    } else if (!Modifier.isAbstract(type.getModifiers())
        && Stream.of(type.getDeclaredConstructors()).anyMatch(it -> it.getParameterCount() == 0)) {
      // The binder looks there for the annotations of a @Bean method.
      var definition = new RootBeanDefinition(type);
      definition.setResolvedFactoryMethod(original.getResolvedFactoryMethod());
      scratch.registerBeanDefinition(name, definition);
      scratch
          .getBean(ConfigurationPropertiesBindingPostProcessor.class)
          .postProcessBeforeInitialization(BeanUtils.instantiateClass(type), name);
    }
  }

  private void convertValues(
      ConfigurableEnvironment candidate,
      RootBeanDefinition definition,
      Class<?> type,
      Map<String, String> problems) {
    ReflectionUtils.doWithFields(
        type, field -> convert(candidate, field, new TypeDescriptor(field), problems));
    List<Executable> creators = new ArrayList<>(List.of(type.getDeclaredConstructors()));
    Stream.ofNullable(definition.getResolvedFactoryMethod()).forEach(creators::add);
    creators.stream()
        .flatMap(creator -> Stream.of(creator.getParameters()))
        .forEach(parameter ->
            convert(
                candidate,
                parameter,
                new TypeDescriptor(MethodParameter.forParameter(parameter)),
                problems));
  }

  /// Does not evaluate SpEL, which can call any bean.
  private void convert(
      ConfigurableEnvironment candidate,
      AnnotatedElement element,
      TypeDescriptor type,
      Map<String, String> problems) {
    Value value = AnnotatedElementUtils.findMergedAnnotation(element, Value.class);
    if (value == null || value.value().contains("#{")) {
      return;
    }
    try {
      String text = candidate.resolveRequiredPlaceholders(value.value());
      if (!text.contains("#{")) {
        beans.getTypeConverter().convertIfNecessary(text, type.getType(), type);
      }
    } catch (RuntimeException _) {
      String problem = value.value() + " is missing or not a valid " + type.getResolvableType();
      problems.put(problem, problem);
    }
  }
}
