package org.consulkv.telemetry.unix;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.invoke.MethodHandle;

/// Finds and calls functions of the C library.
@SuppressWarnings("restricted")
final class CLibrary {
  private CLibrary() {}

  static MethodHandle function(String name, FunctionDescriptor signature) {
    Linker linker = Linker.nativeLinker();
    return linker.downcallHandle(linker.defaultLookup().findOrThrow(name), signature);
  }

  /// Calls a function that returns an integer of any size.
  static long call(MethodHandle function, Object... arguments) {
    try {
      return ((Number) function.invokeWithArguments(arguments)).longValue();
    } catch (RuntimeException | Error e) {
      throw e;
    } catch (Throwable e) { // functions of the C library throw nothing
      throw new AssertionError(e);
    }
  }
}
