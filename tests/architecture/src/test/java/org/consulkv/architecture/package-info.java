/// Rules for the sources and classes of all modules: format, length, layers and forbidden APIs.
///
/// The tests read the directories of the other modules, so this module is built last and depends on
/// none of them.
@NullMarked
package org.consulkv.architecture;

import org.jspecify.annotations.NullMarked;
