/// Runs one application with Spring Cloud Consul and with the starter, and compares what it gets.
@NullMarked
package org.consulkv.differential;

import org.jspecify.annotations.NullMarked;
