package org.consulkv.base.tar;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import org.consulkv.net.BulkInputStream;

/// Reads and writes tar archives of regular files as streams. For each file: its header, its
/// content, and padding to a full block.
///
/// @see "POSIX.1, ustar interchange format"
public final class Tar {
  private static final int BLOCK = 512;
  private static final int NAME = 0;
  private static final int NAME_LENGTH = 100;
  private static final int MODE = 100;
  private static final int SIZE = 124;
  private static final int SIZE_LENGTH = 12;
  private static final int TIME = 136;
  private static final int CHECKSUM = 148;
  private static final int CHECKSUM_LENGTH = 8;
  private static final int TYPE = 156;
  private static final int MAGIC = 257;
  private static final long LARGEST_OCTAL = (1L << 33) - 1;

  private Tar() {}

  /// The header of a file.
  ///
  /// @param size of the content in bytes
  /// @param type the type flag; `0` or NUL for regular files
  public record Header(String name, long size, char type) {
    public boolean isFile() {
      return type == '0' || type == 0;
    }
  }

  public static void writeHeader(OutputStream out, String name, long size, long epochSeconds)
      throws IOException {
    byte[] encoded = name.getBytes(UTF_8);
    if (encoded.length > NAME_LENGTH) {
      throw new IOException("file name too long for a tar archive: " + name);
    }
    byte[] block = new byte[BLOCK];
    put(block, NAME, encoded);
    put(block, MODE, "0000600\0000000000\0000000000\0".getBytes(US_ASCII));
    if (size <= LARGEST_OCTAL) {
      put(block, SIZE, String.format(Locale.ROOT, "%011o ", size).getBytes(US_ASCII));
    } else { // base 256, like GNU tar and Go
      block[SIZE] = (byte) 0x80;
      for (int i = 0; i < 8; i++) {
        block[SIZE + SIZE_LENGTH - 1 - i] = (byte) (size >>> (8 * i));
      }
    }
    put(block, TIME, String.format(Locale.ROOT, "%011o ", epochSeconds).getBytes(US_ASCII));
    block[TYPE] = '0';
    put(block, MAGIC, "ustar\00000".getBytes(US_ASCII));
    String checksum = String.format(Locale.ROOT, "%06o\0 ", checksum(block));
    put(block, CHECKSUM, checksum.getBytes(US_ASCII));
    out.write(block);
  }

  public static void writePadding(OutputStream out, long size) throws IOException {
    out.write(new byte[padding(size)]);
  }

  public static void writeEnd(OutputStream out) throws IOException {
    out.write(new byte[2 * BLOCK]);
  }

  /// Reads the header of the next file. Empty at the end of the archive.
  public static Optional<Header> readHeader(InputStream in) throws IOException {
    byte[] block = in.readNBytes(BLOCK);
    if (block.length == 0 || (block.length == BLOCK && isZero(block))) {
      return Optional.empty();
    }
    if (block.length < BLOCK) {
      throw new EOFException("unexpected EOF");
    }
    if (octal(block, CHECKSUM, CHECKSUM_LENGTH) != checksum(block)) {
      throw new IOException("archive/tar: invalid tar header");
    }
    int nameEnd = 0;
    while (nameEnd < NAME_LENGTH && block[nameEnd] != 0) {
      nameEnd++;
    }
    String name = new String(block, NAME, nameEnd, UTF_8);
    return Optional.of(new Header(name, size(block), (char) block[TYPE]));
  }

  /// Returns the content of the file whose header was read. It must be read completely before
  /// [#skipPadding], and fails if the archive ends too early.
  public static InputStream content(InputStream in, long size) {
    return new Content(in, size);
  }

  public static void skipPadding(InputStream in, long size) throws IOException {
    in.skipNBytes(padding(size));
  }

  private static int padding(long size) {
    return (int) ((BLOCK - size % BLOCK) % BLOCK);
  }

  private static long size(byte[] block) throws IOException {
    if ((block[SIZE] & 0x80) == 0) {
      return octal(block, SIZE, SIZE_LENGTH);
    }
    long size = 0;
    for (int i = SIZE + SIZE_LENGTH - 8; i < SIZE + SIZE_LENGTH; i++) {
      size = size << 8 | (block[i] & 0xff);
    }
    if (size < 0) {
      throw new IOException("archive/tar: invalid tar header");
    }
    return size;
  }

  private static long octal(byte[] block, int from, int length) throws IOException {
    String digits = new String(block, from, length, US_ASCII).replace('\0', ' ').trim();
    try {
      return digits.isEmpty() ? 0 : Long.parseUnsignedLong(digits, 8);
    } catch (NumberFormatException malformed) {
      throw new IOException("archive/tar: invalid tar header", malformed);
    }
  }

  private static long checksum(byte[] block) {
    byte[] copy = block.clone();
    Arrays.fill(copy, CHECKSUM, CHECKSUM + CHECKSUM_LENGTH, (byte) ' ');
    long sum = 0;
    for (byte b : copy) {
      sum += b & 0xff;
    }
    return sum;
  }

  private static boolean isZero(byte[] block) {
    for (byte b : block) {
      if (b != 0) {
        return false;
      }
    }
    return true;
  }

  private static void put(byte[] block, int at, byte[] bytes) {
    System.arraycopy(bytes, 0, block, at, bytes.length);
  }

  private static final class Content extends BulkInputStream {
    private final InputStream in;
    private long left;

    Content(InputStream in, long size) {
      this.in = in;
      this.left = size;
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
      if (left == 0) {
        return -1;
      }
      int count = in.read(into, offset, (int) Math.min(length, left));
      if (count < 0) {
        throw new EOFException("unexpected EOF");
      }
      left -= count;
      return count;
    }
  }
}
