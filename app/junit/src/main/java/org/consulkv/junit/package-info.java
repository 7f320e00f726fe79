/// Agents for JUnit tests. Start with [org.consulkv.junit.ConsulTest].
@NullMarked
package org.consulkv.junit;

import org.jspecify.annotations.NullMarked;
