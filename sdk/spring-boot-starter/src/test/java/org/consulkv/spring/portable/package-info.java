/// Tests that run on Spring Boot 4 here, and on 3.5 in tests/frameworks, each through a subclass.
/// They may use only JUnit, `consul-kv-junit` and what both versions of Spring have.
@NullMarked
package org.consulkv.spring.portable;

import org.jspecify.annotations.NullMarked;
