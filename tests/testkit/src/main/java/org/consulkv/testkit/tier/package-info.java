/// Assigns tests to the tiers of docs/internals/testing.md. A test without one of these annotations
/// is a unit test, which `mvn verify` runs.
@NullMarked
package org.consulkv.testkit.tier;

import org.jspecify.annotations.NullMarked;
