package org.consulkv.base.process;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;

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
  /// All calls pass six words, of which the function reads those that it declares. Java would
  /// generate code for each further signature, which delays a command.
  ///
  /// @param arguments each an `Integer` or a [MemorySegment]
  @CanIgnoreReturnValue
  public static int call(String name, Object... arguments) {
    Object[] words = {0L, 0L, 0L, 0L, 0L, 0L};
    for (int i = 0; i < arguments.length; i++) {
      words[i] =
          arguments[i] instanceof MemorySegment memory ? memory.address() : (int) arguments[i];
    }
    var word = ValueLayout.JAVA_LONG;
    return (int)
        call(
            function(name, FunctionDescriptor.of(word, word, word, word, word, word, word)), words);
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
