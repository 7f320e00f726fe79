package org.consulkv.junit;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/// Starts an agent or a cluster for a test class and its nested classes. Methods and constructors
/// can have parameters of the types [TestConsul] and [org.consulkv.client.ConsulClient].
///
/// The tests of a class share the agent, so they run one at a time. The log of the agents and of
/// the injected clients is printed only for a failure.
@Documented
@Inherited
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@ExtendWith(ConsulExtension.class)
@Execution(ExecutionMode.SAME_THREAD)
public @interface ConsulTest {
  /// The number of servers, from 1 to 7.
  int servers() default 1;

  /// Configuration of each server in HCL.
  String config() default "";

  /// The ACL token of the clients that tests receive.
  String token() default "";

  /// Whether to undo what a test and its `@BeforeEach` methods changed. What `@BeforeAll` methods
  /// wrote remains.
  boolean reset() default true;

  /// Whether to set the system properties by which Spring Cloud Consul and Micronaut find the
  /// agent, while the class runs. Put this annotation before that of the framework, and do not run
  /// such classes in parallel.
  boolean exportAddress() default false;
}
