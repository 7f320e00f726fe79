@NullMarked
package org.consulkv.checks.probe.http;

import org.jspecify.annotations.NullMarked;
