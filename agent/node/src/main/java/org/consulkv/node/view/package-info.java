/// Keeps views on client agents up to date, by calls that carry only the changes.
@NullMarked
package org.consulkv.node.view;

import org.jspecify.annotations.NullMarked;
