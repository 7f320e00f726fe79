package org.consulkv.faults.sampling;

/// The unit that the sampler picks: a test method, or one invocation of a parameterized test.
///
/// A seeded test is one case, whose inputs depend on the seed of the run. So is a test factory: it
/// needs a running server to list its tests, and samples them itself with a [TimeSlice].
///
/// @param name `Class#method`, followed by `:N` for the Nth invocation
/// @param arguments of the invocation, for the reader; otherwise empty
/// @param uniqueId by which JUnit selects it
record TestCase(String name, String arguments, String uniqueId) {
  String className() {
    return name.substring(0, name.indexOf('#'));
  }

  /// Whether the selector names this case, its method or its class.
  boolean matches(String selector) {
    return name.equals(selector)
        || name.startsWith(selector + "#")
        || name.startsWith(selector + ":");
  }
}
