package org.consulkv.junit;

import java.util.Optional;
import org.consulkv.client.ConsulClient;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.jupiter.api.extension.TestInstancePostProcessor;
import org.junit.platform.commons.support.AnnotationSupport;

/// Implements [ConsulTest], with the interfaces that JUnit 5 and 6 have in common.
final class ConsulExtension
    implements BeforeAllCallback,
        TestInstancePostProcessor,
        BeforeEachCallback,
        AfterEachCallback,
        ParameterResolver {
  private static final ExtensionContext.Namespace NAMESPACE =
      ExtensionContext.Namespace.create(ConsulExtension.class);

  /// JUnit closes it after all callbacks of the class, even if the class failed to start.
  @SuppressWarnings("deprecation") // JUnit closes an AutoCloseable only since 5.13
  private record Resource(TestConsul consul)
      implements AutoCloseable, ExtensionContext.Store.CloseableResource {
    @Override
    public void close() {
      consul.close();
    }
  }

  @Override
  public void beforeAll(ExtensionContext context) {
    consul(context);
  }

  /// With one instance per class, Spring starts the application in this step, which precedes
  /// [#beforeAll].
  @Override
  public void postProcessTestInstance(Object instance, ExtensionContext context) {
    consul(context);
  }

  @Override
  public void beforeEach(ExtensionContext context) {
    consul(context).beginTest();
  }

  @Override
  public void afterEach(ExtensionContext context) {
    consul(context).endTest();
  }

  @Override
  public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
    Class<?> type = parameter.getParameter().getType();
    return type == TestConsul.class || type == ConsulClient.class;
  }

  @Override
  public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
    TestConsul consul = consul(context);
    return parameter.getParameter().getType() == TestConsul.class ? consul : consul.client();
  }

  /// Returns the agents of the innermost annotated class, and starts them on first use.
  private static TestConsul consul(ExtensionContext context) {
    Optional<ConsulTest> settings =
        AnnotationSupport.findAnnotation(context.getElement(), ConsulTest.class);
    if (settings.isEmpty()) {
      return consul(context.getParent().orElseThrow());
    }
    ExtensionContext.Store store = context.getStore(NAMESPACE);
    Resource resource = store.get(context.getRequiredTestClass(), Resource.class);
    if (resource == null) {
      resource = new Resource(new TestConsul(settings.get(), AgentLauncher.launch()));
      store.put(context.getRequiredTestClass(), resource);
    }
    return resource.consul();
  }
}
