/// Tests that run whole applications, which see only the public classes of the starter.
@NullMarked
package org.consulkv.spring.application;

import org.jspecify.annotations.NullMarked;
