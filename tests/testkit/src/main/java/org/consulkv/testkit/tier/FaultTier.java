package org.consulkv.testkit.tier;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;

/// A test that injects faults or hostile input into processes of the distribution. `tests/run
/// faults` runs its short form, and `tests/run long-faults` samples its long form.
///
/// The timeout only catches hangs. A class whose long form needs more time declares its own.
@Documented
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
@Tag("faults")
@Timeout(value = 15, unit = TimeUnit.MINUTES)
public @interface FaultTier {}
