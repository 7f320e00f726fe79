@NullMarked
package org.consulkv.autojoin;

import org.jspecify.annotations.NullMarked;
