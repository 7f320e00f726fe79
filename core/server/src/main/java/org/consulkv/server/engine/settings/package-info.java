/// The settings and limits of a server.
@NullMarked
package org.consulkv.server.engine.settings;

import org.jspecify.annotations.NullMarked;
