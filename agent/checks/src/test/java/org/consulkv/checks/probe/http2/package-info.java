@NullMarked
package org.consulkv.checks.probe.http2;

import org.jspecify.annotations.NullMarked;
