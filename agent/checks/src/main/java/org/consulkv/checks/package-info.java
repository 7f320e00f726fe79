/// Health checks: their definitions, their schedule, and one prober for each type.
@NullMarked
package org.consulkv.checks;

import org.jspecify.annotations.NullMarked;
