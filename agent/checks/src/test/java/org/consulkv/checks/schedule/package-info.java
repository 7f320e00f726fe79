@NullMarked
package org.consulkv.checks.schedule;

import org.jspecify.annotations.NullMarked;
