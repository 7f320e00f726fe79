@NullMarked
package org.consulkv.node.view;

import org.jspecify.annotations.NullMarked;
