/// Rules that all translations to and from Consul's formats share.
@NullMarked
package org.consulkv.server.format.translation;

import org.jspecify.annotations.NullMarked;
