@NullMarked
package org.consulkv.membership.coordinate;

import org.jspecify.annotations.NullMarked;
