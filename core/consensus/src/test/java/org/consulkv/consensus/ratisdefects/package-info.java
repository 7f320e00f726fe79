/// Shows the defects of Apache Ratis that this module corrects, without any of the corrections.
///
/// Each test asserts the wrong behaviour. It fails when a release of Ratis has fixed the defect,
/// and its message names the correction that can be removed. core/consensus/ratis-defects.md
/// describes each defect.
@NullMarked
package org.consulkv.consensus.ratisdefects;

import org.jspecify.annotations.NullMarked;
