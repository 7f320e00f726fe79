@NullMarked
package org.consulkv.membership.autojoin;

import org.jspecify.annotations.NullMarked;
