package org.consulkv.base.process;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.util.stream.Stream;

/// Finds and calls functions of the C library.
@SuppressWarnings("restricted")
public final class CLibrary {
  private CLibrary() {}

  public static MethodHandle function(String name, FunctionDescriptor signature) {
    Linker linker = Linker.nativeLinker();
    return linker.downcallHandle(linker.defaultLookup().findOrThrow(name), signature);
  }

  /// Calls a function that returns an `int`, or whose result is not needed.
  ///
  /// @param arguments each an `Integer` or a [MemorySegment]
  @CanIgnoreReturnValue
  public static int call(String name, Object... arguments) {
    MemoryLayout[] layouts =
        Stream.of(arguments)
            .map(it -> it instanceof Integer ? ValueLayout.JAVA_INT : ValueLayout.ADDRESS)
            .toArray(MemoryLayout[]::new);
    return (int)
        call(function(name, FunctionDescriptor.of(ValueLayout.JAVA_INT, layouts)), arguments);
  }

  /// Calls a function that returns an integer of any size.
  public static long call(MethodHandle function, Object... arguments) {
    try {
      return ((Number) function.invokeWithArguments(arguments)).longValue();
    } catch (RuntimeException | Error e) {
      throw e;
    } catch (Throwable e) { // functions of the C library throw nothing
      throw new AssertionError(e);
    }
  }
}
