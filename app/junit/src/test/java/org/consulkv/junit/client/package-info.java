/// Tests of the module `client` that need an agent.
@NullMarked
package org.consulkv.junit.client;

import org.jspecify.annotations.NullMarked;
