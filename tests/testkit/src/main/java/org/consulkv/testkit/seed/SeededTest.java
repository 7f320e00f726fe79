package org.consulkv.testkit.seed;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.TestTemplate;
import org.junit.jupiter.api.extension.ExtendWith;

/// A test that runs with many generated inputs; see [Gen]. The inputs grow from run to run, so the
/// first failure usually has a small one. The seed is part of each run's name and of its failure.
/// `-Dseed=…` repeats a single run, `-Druns=…` changes the number of runs.
///
/// `mvn verify` runs a sample of a fixed list of seeds, and `.ci/run` the whole list. `tests/run
/// seeds` passes `-Dtest.seeds=new`, so the test must pass with any seed.
@Documented
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
@TestTemplate
@ExtendWith(SeededRuns.class)
public @interface SeededTest {
  /// Number of runs.
  int runs() default 100;
}
