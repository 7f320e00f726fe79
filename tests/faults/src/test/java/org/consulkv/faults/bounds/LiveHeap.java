package org.consulkv.faults.bounds;

import com.sun.tools.attach.AttachNotSupportedException;
import com.sun.tools.attach.VirtualMachine;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryMXBean;
import javax.management.remote.JMXConnector;
import javax.management.remote.JMXConnectorFactory;
import javax.management.remote.JMXServiceURL;
import org.consulkv.faults.node.Node;

/// Measures the heap that an agent retains. It asks the virtual machine, because the agent's own
/// figures lack exactly the memory that it forgets to count.
final class LiveHeap implements AutoCloseable {
  /// Lets a collection also free what is only softly reachable.
  static final String JAVA_OPTION = "-XX:SoftRefLRUPolicyMSPerMB=0";

  private final JMXConnector connection;
  private final MemoryMXBean memory;

  @SuppressWarnings("BanJNDI") // the address is that of our own child process
  LiveHeap(Node agent) {
    try {
      VirtualMachine machine = VirtualMachine.attach(Long.toString(agent.pid()));
      try {
        connection =
            JMXConnectorFactory.connect(new JMXServiceURL(machine.startLocalManagementAgent()));
      } finally {
        machine.detach();
      }
      memory =
          ManagementFactory.getPlatformMXBean(
              connection.getMBeanServerConnection(), MemoryMXBean.class);
    } catch (IOException | AttachNotSupportedException e) {
      throw new AssertionError("cannot attach to " + agent.settings().name(), e);
    }
  }

  /// The bytes in use after a full collection.
  long bytes() {
    memory.gc();
    return memory.getHeapMemoryUsage().getUsed();
  }

  @Override
  public void close() {
    try {
      connection.close();
    } catch (IOException ended) {
      // The agent has ended, which the test reports.
    }
  }
}
