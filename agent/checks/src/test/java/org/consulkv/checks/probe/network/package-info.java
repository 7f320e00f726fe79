@NullMarked
package org.consulkv.checks.probe.network;

import org.jspecify.annotations.NullMarked;
