/// Rules for the sources, classes and documents of all modules. `tests/run analysis` runs them.
///
/// The tests read the directories of the other modules, so this module is built last.
@NullMarked
package org.consulkv.architecture;

import org.jspecify.annotations.NullMarked;
