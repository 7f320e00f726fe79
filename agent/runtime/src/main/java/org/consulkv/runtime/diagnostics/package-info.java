/// Collects the facts about an agent and its servers that `consul doctor` judges.
@NullMarked
package org.consulkv.runtime.diagnostics;

import org.jspecify.annotations.NullMarked;
