package org.consulkv.server.acl;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import org.consulkv.ports.Bytes;

/// BLAKE2b with a digest of 32 bytes and no key (RFC 7693), which the JDK does not have.
final class Blake2b {
  private static final int BLOCK_BYTES = 128;
  private static final int DIGEST_BYTES = 32;
  private static final int ROUNDS = 12;
  private static final long[] IV = {
    0x6a09e667f3bcc908L,
    0xbb67ae8584caa73bL,
    0x3c6ef372fe94f82bL,
    0xa54ff53a5f1d36f1L,
    0x510e527fade682d1L,
    0x9b05688c2b3e6c1fL,
    0x1f83d9abfb41bd6bL,
    0x5be0cd19137e2179L
  };

  /// The message schedule: one hexadecimal digit for each word.
  private static final long[] SIGMA = {
    0x0123456789abcdefL,
    0xea489fd61c02b753L,
    0xb8c052fdae367194L,
    0x7931dcbe265a40f8L,
    0x905724afe1bc683dL,
    0x2c6a0b834d75fe19L,
    0xc51fed4a0763928bL,
    0xdb7ec13950f4862aL,
    0x6fe9b308c2d714a5L,
    0xa2847615fb9e3cd0L
  };

  private Blake2b() {}

  static Bytes digest(Bytes message) {
    long[] state = IV.clone();
    state[0] ^= 0x01010000 | DIGEST_BYTES;
    long[] words = new long[16];
    int done = 0;
    do {
      ByteBuffer.wrap(Arrays.copyOfRange(message.shared(), done, done + BLOCK_BYTES))
          .order(ByteOrder.LITTLE_ENDIAN)
          .asLongBuffer()
          .get(words);
      done = Math.min(done + BLOCK_BYTES, message.length());
      compress(state, words, done, done == message.length());
    } while (done < message.length());
    byte[] digest = new byte[DIGEST_BYTES];
    ByteBuffer.wrap(digest).order(ByteOrder.LITTLE_ENDIAN).asLongBuffer().put(state, 0, 4);
    return Bytes.owning(digest);
  }

  private static void compress(long[] state, long[] words, long count, boolean last) {
    long[] v = Arrays.copyOf(state, 16);
    System.arraycopy(IV, 0, v, 8, 8);
    v[12] ^= count;
    v[14] ^= last ? -1 : 0;
    for (int round = 0; round < ROUNDS; round++) {
      for (int step = 0; step < 8; step++) {
        int pair = (int) (SIGMA[round % SIGMA.length] >>> (56 - 8 * step));
        int diagonal = step / 4;
        int a = step % 4;
        int b = 4 + (a + diagonal) % 4;
        int c = 8 + (a + 2 * diagonal) % 4;
        int d = 12 + (a + 3 * diagonal) % 4;
        v[a] += v[b] + words[(pair >> 4) & 15];
        v[d] = Long.rotateRight(v[d] ^ v[a], 32);
        v[c] += v[d];
        v[b] = Long.rotateRight(v[b] ^ v[c], 24);
        v[a] += v[b] + words[pair & 15];
        v[d] = Long.rotateRight(v[d] ^ v[a], 16);
        v[c] += v[d];
        v[b] = Long.rotateRight(v[b] ^ v[c], 63);
      }
    }
    for (int i = 0; i < 8; i++) {
      state[i] ^= v[i] ^ v[i + 8];
    }
  }
}
