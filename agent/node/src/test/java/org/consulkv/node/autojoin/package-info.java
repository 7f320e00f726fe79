@NullMarked
package org.consulkv.node.autojoin;

import org.jspecify.annotations.NullMarked;
