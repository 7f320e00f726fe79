@NullMarked
package org.consulkv.membership.event;

import org.jspecify.annotations.NullMarked;
