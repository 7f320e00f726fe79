/// What tests with real agents need from the machine: free ports and waiting.
@NullMarked
package org.consulkv.testkit.machine;

import org.jspecify.annotations.NullMarked;
