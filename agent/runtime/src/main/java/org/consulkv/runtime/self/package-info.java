/// Describes this agent: for `/v1/agent/self`, and as its entry in the catalog.
@NullMarked
package org.consulkv.runtime.self;

import org.jspecify.annotations.NullMarked;
