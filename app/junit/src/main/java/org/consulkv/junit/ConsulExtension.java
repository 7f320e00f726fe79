package org.consulkv.junit;

import java.util.Optional;
import org.consulkv.client.ConsulClient;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.DynamicTestInvocationContext;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.jupiter.api.extension.TestInstancePostProcessor;
import org.junit.platform.commons.support.AnnotationSupport;
import org.opentest4j.TestAbortedException;

/// Implements [ConsulTest], with the interfaces that JUnit 5 and 6 have in common.
final class ConsulExtension
    implements BeforeAllCallback,
        TestInstancePostProcessor,
        BeforeEachCallback,
        AfterEachCallback,
        AfterAllCallback,
        InvocationInterceptor,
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
    TestConsul consul = consul(context);
    printIfFailed(context, consul, context.getExecutionException());
    try {
      consul.endTest();
    } catch (RuntimeException e) {
      printIfFailed(context, consul, Optional.of(e));
      throw e;
    }
  }

  /// Covers the failures of `@BeforeAll` and `@AfterAll` methods. It starts no agent.
  @Override
  public void afterAll(ExtensionContext context) {
    Resource resource = resource(owner(context));
    if (resource != null) {
      printIfFailed(context, resource.consul(), context.getExecutionException());
    }
  }

  /// The failure of a dynamic test does not reach [#afterEach].
  @Override
  public void interceptDynamicTest(
      Invocation<@Nullable Void> invocation,
      DynamicTestInvocationContext test,
      ExtensionContext context)
      throws Throwable {
    try {
      invocation.proceed();
    } catch (Throwable e) {
      printIfFailed(context, consul(context), Optional.of(e));
      throw e;
    }
  }

  private static void printIfFailed(
      ExtensionContext context, TestConsul consul, Optional<Throwable> outcome) {
    if (outcome.filter(it -> !(it instanceof TestAbortedException)).isPresent()) {
      consul.log().print(context.getDisplayName());
    }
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
    ExtensionContext owner = owner(context);
    Resource resource = resource(owner);
    if (resource == null) {
      resource = new Resource(new TestConsul(settings(owner).orElseThrow()));
      owner.getStore(NAMESPACE).put(owner.getRequiredTestClass(), resource);
    }
    return resource.consul();
  }

  private static ExtensionContext owner(ExtensionContext context) {
    return settings(context).isPresent() ? context : owner(context.getParent().orElseThrow());
  }

  private static Optional<ConsulTest> settings(ExtensionContext context) {
    return AnnotationSupport.findAnnotation(context.getElement(), ConsulTest.class);
  }

  private static @Nullable Resource resource(ExtensionContext owner) {
    return owner.getStore(NAMESPACE).get(owner.getRequiredTestClass(), Resource.class);
  }
}
