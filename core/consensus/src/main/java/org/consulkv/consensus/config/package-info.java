/// The settings and limits of a log, and the observer that receives its metrics.
@NullMarked
package org.consulkv.consensus.config;

import org.jspecify.annotations.NullMarked;
