/// Malformed and expensive input for every port of an agent, created from seeds.
@NullMarked
package org.consulkv.faults.fuzz;

import org.jspecify.annotations.NullMarked;
