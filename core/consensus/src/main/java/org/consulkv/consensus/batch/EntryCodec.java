package org.consulkv.consensus.batch;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.consulkv.base.binary.Bytes;
import org.consulkv.ports.Invariant;

/// Encoding of a log entry: a version byte, then each command preceded by its length as a varint.
/// Ratis adds a checksum to every entry.
public final class EntryCodec {
  private static final int VERSION = 1;

  private EntryCodec() {}

  public static byte[] encode(List<Bytes> commands) {
    int size = 1;
    for (Bytes command : commands) {
      size += lengthSize(command.length()) + command.length();
    }
    byte[] entry = new byte[size];
    entry[0] = VERSION;
    int position = 1;
    for (Bytes command : commands) {
      position = writeLength(entry, position, command.length());
      System.arraycopy(command.shared(), 0, entry, position, command.length());
      position += command.length();
    }
    return entry;
  }

  /// @throws Invariant.Broken if the entry is malformed: a server must not skip commands
  public static List<Bytes> decode(ByteBuffer entry) {
    Invariant.check(entry.hasRemaining(), "log entry is empty");
    int version = entry.get();
    Invariant.check(
        version == VERSION,
        "log entry has the unknown version %d: a later release wrote it; start that release again",
        version);
    var commands = new ArrayList<Bytes>();
    while (entry.hasRemaining()) {
      byte[] command = new byte[readLength(entry)];
      entry.get(command);
      commands.add(Bytes.owning(command));
    }
    return commands;
  }

  private static int lengthSize(int length) {
    return (38 - Integer.numberOfLeadingZeros(length | 1)) / 7;
  }

  private static int writeLength(byte[] entry, int start, int length) {
    int position = start;
    int rest = length;
    while (rest > 0x7f) {
      entry[position++] = (byte) (rest | 0x80);
      rest >>>= 7;
    }
    entry[position++] = (byte) rest;
    return position;
  }

  private static int readLength(ByteBuffer entry) {
    long length = 0;
    for (int shift = 0; shift < Integer.SIZE && entry.hasRemaining(); shift += 7) {
      byte next = entry.get();
      length |= (next & 0x7fL) << shift;
      if (length > entry.remaining()) {
        break;
      }
      if (next >= 0) {
        return (int) length;
      }
    }
    throw new Invariant.Broken("log entry has a command with an invalid length");
  }
}
