package org.consulkv.base.tar;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

class TarTest {
  @Test
  void readsTheFilesThatItWrote() throws IOException {
    InputStream tar = new ByteArrayInputStream(archive("a/empty", "", "a/é", "x".repeat(512)));

    assertThat(next(tar)).isEqualTo("a/empty: ");
    assertThat(next(tar)).isEqualTo("a/é: " + "x".repeat(512));
    assertThat(Tar.readHeader(tar)).isEmpty();
  }

  @Test
  void refusesATruncatedArchive() throws IOException {
    byte[] whole = archive("a", "content");

    for (int length : new int[] {1, 511, 512, 518}) {
      InputStream tar = new ByteArrayInputStream(Arrays.copyOf(whole, length));
      assertThatThrownBy(() -> next(tar)).isInstanceOf(EOFException.class);
    }
  }

  @Test
  void refusesADamagedHeader() throws IOException {
    byte[] damaged = archive("a", "content");
    damaged[0] = 'b';

    assertThatThrownBy(() -> Tar.readHeader(new ByteArrayInputStream(damaged)))
        .hasMessage("archive/tar: invalid tar header");
  }

  @Test
  void refusesANameThatIsTooLong() throws IOException {
    Tar.writeHeader(new ByteArrayOutputStream(), "n".repeat(100), 0, 0);
    assertThatThrownBy(() -> Tar.writeHeader(new ByteArrayOutputStream(), "n".repeat(101), 0, 0))
        .isInstanceOf(IOException.class);
  }

  private static byte[] archive(String... namesAndTexts) throws IOException {
    var out = new ByteArrayOutputStream();
    for (int i = 0; i < namesAndTexts.length; i += 2) {
      byte[] content = namesAndTexts[i + 1].getBytes(UTF_8);
      Tar.writeHeader(out, namesAndTexts[i], content.length, 1);
      out.writeBytes(content);
      Tar.writePadding(out, content.length);
    }
    Tar.writeEnd(out);
    return out.toByteArray();
  }

  private static String next(InputStream tar) throws IOException {
    Tar.Header header = Tar.readHeader(tar).orElseThrow();
    String text = new String(Tar.content(tar, header.size()).readAllBytes(), UTF_8);
    Tar.skipPadding(tar, header.size());
    return header.name() + ": " + text;
  }
}
