/// Tests of the effect of parsed configuration entries on the definitions of proxies.
@NullMarked
package org.consulkv.config.definition;

import org.jspecify.annotations.NullMarked;
