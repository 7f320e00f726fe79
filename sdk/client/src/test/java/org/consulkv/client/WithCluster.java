package org.consulkv.client;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;

/// Gives the tests of a class a [TestCluster] or its [ConsulClient] as a parameter. It stands in
/// for `@ConsulTest`, whose module depends on this one.
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@ExtendWith(TestCluster.Extension.class)
@interface WithCluster {
  int servers() default 1;

  String config() default "";

  String token() default "";

  /// Whether the data and the links are restored after each test.
  boolean reset() default true;
}
