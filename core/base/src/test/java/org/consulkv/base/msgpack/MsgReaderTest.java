package org.consulkv.base.msgpack;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import org.consulkv.base.binary.Bytes;
import org.junit.jupiter.api.Test;

class MsgReaderTest {
  private static final int MESSAGE_BYTES = 1 << 20;
  private static final int ARRAY_HEAD_BYTES = 5;

  /// Each of the nested lists claims to have as many values as there are bytes left.
  @Test
  void allocatesNoMemoryForValuesThatAMessageOnlyClaimsToHave() {
    MsgWriter out = new MsgWriter();
    for (int left = MESSAGE_BYTES; left > MESSAGE_BYTES - 100; left -= ARRAY_HEAD_BYTES) {
      out.array(left - ARRAY_HEAD_BYTES);
    }
    Bytes message = out.append(Bytes.owning(new byte[MESSAGE_BYTES])).toBytes();
    var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    long before = threads.getCurrentThreadAllocatedBytes();
    assertThatThrownBy(() -> new MsgReader(message).value()).isInstanceOf(MalformedException.class);
    assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(8 * MESSAGE_BYTES);
  }
}
