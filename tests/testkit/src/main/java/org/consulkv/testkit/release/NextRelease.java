package org.consulkv.testkit.release;

import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.MethodModel;
import java.lang.constant.ClassDesc;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;

/// A release that supports version 2 of the state, and needs it for commands on configuration
/// entries. It differs from the current release only in the class `StateVersion`.
///
/// As an extension, it runs each test method on an instance of the test class that is loaded with
/// that release. Parameters must have types of the JDK, and `@BeforeEach` has no effect.
public final class NextRelease implements InvocationInterceptor {
  /// The class file that [#change] changes.
  public static final String CHANGED_FILE = "org/consulkv/state/StateVersion.class";

  private static final ClassDesc NEW_COMMAND =
      ClassDesc.of("org.consulkv.state.configentry.ConfigCommand");
  private static final ClassLoader LOADER = new Loader();

  /// Returns the next release's content of [#CHANGED_FILE].
  ///
  /// @param latest 2, or 1 for a release that refuses those commands, like one from before them
  public static byte[] change(byte[] current, int latest) {
    ClassFile format = ClassFile.of();
    return format.transformClass(
        format.parse(current),
        (type, element) -> {
          if (element instanceof MethodModel method
              && !method.methodName().equalsString("<init>")) {
            type.withMethodBody(
                method.methodName(),
                method.methodType(),
                method.flags().flagsMask(),
                body(method, latest));
          } else {
            type.with(element);
          }
        });
  }

  private static Consumer<CodeBuilder> body(MethodModel method, int latest) {
    return switch (method.methodName().stringValue()) {
      case "latest" -> code -> code.loadConstant(latest).ireturn();
      case "requiredBy" ->
          code -> code.aload(0).instanceOf(NEW_COMMAND).iconst_1().iadd().ireturn();
      default -> throw new IllegalStateException("unknown method " + method.methodName());
    };
  }

  @Override
  public void interceptTestMethod(
      Invocation<@Nullable Void> invocation,
      ReflectiveInvocationContext<Method> call,
      ExtensionContext context)
      throws Throwable {
    invocation.skip();
    Class<?> type = LOADER.loadClass(call.getTargetClass().getName());
    var constructor = type.getDeclaredConstructor();
    constructor.setAccessible(true);
    Method method =
        type.getDeclaredMethod(
            call.getExecutable().getName(), call.getExecutable().getParameterTypes());
    method.setAccessible(true);
    try {
      method.invoke(constructor.newInstance(), call.getArguments().toArray());
    } catch (InvocationTargetException e) {
      throw e.getTargetException();
    }
  }

  @Override
  public void interceptTestTemplateMethod(
      Invocation<@Nullable Void> invocation,
      ReflectiveInvocationContext<Method> call,
      ExtensionContext context)
      throws Throwable {
    interceptTestMethod(invocation, call, context);
  }

  /// Loads the project's classes a second time.
  private static final class Loader extends ClassLoader {
    Loader() {
      super(NextRelease.class.getClassLoader());
    }

    @Override
    protected synchronized Class<?> loadClass(String name, boolean resolve)
        throws ClassNotFoundException {
      if (!name.startsWith("org.consulkv.")) {
        return super.loadClass(name, resolve);
      }
      Class<?> loaded = findLoadedClass(name);
      return loaded == null ? findClass(name) : loaded;
    }

    @Override
    protected Class<?> findClass(String name) throws ClassNotFoundException {
      String file = name.replace('.', '/') + ".class";
      try (InputStream in = getResourceAsStream(file)) {
        if (in == null) {
          throw new ClassNotFoundException(name);
        }
        byte[] bytes = file.equals(CHANGED_FILE) ? change(in.readAllBytes(), 2) : in.readAllBytes();
        return defineClass(name, bytes, 0, bytes.length);
      } catch (IOException e) {
        throw new ClassNotFoundException(name, e);
      }
    }
  }
}
