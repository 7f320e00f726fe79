@NullMarked
package org.consulkv.checks.definition;

import org.jspecify.annotations.NullMarked;
