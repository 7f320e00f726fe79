package org.consulkv.telemetry.unix;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import org.consulkv.base.process.CLibrary;

/// Sends datagrams to Unix sockets.
public final class UnixDatagram {
  private static final short AF_UNIX = 1;
  private static final int SOCK_DGRAM = 2;
  private static final int SOCK_CLOEXEC = 0x80000;
  private static final int MSG_NOSIGNAL = 0x4000;
  private static final int PATH_BYTES = 108; // sockaddr_un, in unix(7)

  private static final MethodHandle SOCKET =
      CLibrary.function("socket", FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT));
  private static final MethodHandle SENDTO =
      CLibrary.function(
          "sendto",
          FunctionDescriptor.of(
              JAVA_LONG, JAVA_INT, ADDRESS, JAVA_LONG, JAVA_INT, ADDRESS, JAVA_INT));
  private static final MethodHandle CLOSE =
      CLibrary.function("close", FunctionDescriptor.of(JAVA_INT, JAVA_INT));

  private UnixDatagram() {}

  /// Sends one datagram. Blocks while the receiver's queue is full.
  ///
  /// @param name the socket's path, or `@` and an abstract name
  public static void send(String name, byte[] datagram) throws IOException {
    byte[] path = name.getBytes(UTF_8);
    if (path.length == 0 || path.length > PATH_BYTES) {
      throw new IOException("the name of a socket must have 1 to " + PATH_BYTES + " bytes");
    }
    if (path[0] == '@') {
      path[0] = 0;
    }
    try (Arena memory = Arena.ofConfined()) {
      MemoryLayout layout =
          MemoryLayout.structLayout(JAVA_SHORT, MemoryLayout.sequenceLayout(PATH_BYTES, JAVA_BYTE));
      MemorySegment address = memory.allocate(layout);
      address.set(JAVA_SHORT, 0, AF_UNIX);
      MemorySegment.copy(path, 0, address, JAVA_BYTE, JAVA_SHORT.byteSize(), path.length);
      int addressBytes = (int) JAVA_SHORT.byteSize() + path.length;
      MemorySegment data = memory.allocateFrom(JAVA_BYTE, datagram);
      int file = (int) CLibrary.call(SOCKET, (int) AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
      if (file < 0) {
        throw new IOException("no socket");
      }
      long sent =
          CLibrary.call(SENDTO, file, data, data.byteSize(), MSG_NOSIGNAL, address, addressBytes);
      if (CLibrary.call(CLOSE, file) != 0 || sent != datagram.length) {
        throw new IOException("cannot send to " + name);
      }
    }
  }
}
