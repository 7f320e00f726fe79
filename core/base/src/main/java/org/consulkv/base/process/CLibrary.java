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

  /// Finds a function whose arguments are integers or addresses.
  ///
  /// All calls pass six words, of which the function reads those that it declares. Java would
  /// generate code for each further signature, which delays a command.
  public static MethodHandle function(String name) {
    var word = ValueLayout.JAVA_LONG;
    return function(name, FunctionDescriptor.of(word, word, word, word, word, word, word));
  }

  /// Returns the address of a function, to pass it to another one.
  public static long address(String name) {
    return Linker.nativeLinker().defaultLookup().findOrThrow(name).address();
  }

  /// Calls a function that returns an `int`, or whose result is not needed.
  ///
  /// @param arguments each an `Integer` or a [MemorySegment]
  @CanIgnoreReturnValue
  public static int call(String name, Object... arguments) {
    Object[] words = {0L, 0L, 0L, 0L, 0L, 0L};
    for (int i = 0; i < arguments.length; i++) {
      words[i] =
          arguments[i] instanceof MemorySegment memory ? memory.address() : (int) arguments[i];
    }
    return (int) call(function(name), words);
  }

  /// Calls the result of [#function(String)] without allocating, for calls that are repeated.
  public static long callWithWords(MethodHandle function, long first, long second, long third) {
    try {
      return (long) function.invokeExact(first, second, third, 0L, 0L, 0L);
    } catch (RuntimeException | Error e) {
      throw e;
    } catch (Throwable e) { // functions of the C library throw nothing
      throw new AssertionError(e);
    }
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
