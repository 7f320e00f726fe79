@NullMarked
package org.consulkv.checks.result;

import org.jspecify.annotations.NullMarked;
